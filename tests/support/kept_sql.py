"""The check that no kept SQL statement is stale."""

import traceback
from contextlib import contextmanager
from functools import partial

from django.core.signals import setting_changed
from django.db import connection

from cluster_portal.base import kept_sql
from cluster_portal.base.database import as_statement
from cluster_portal.base.requests import memo
from cluster_portal.identity import current
from cluster_portal.page_cache import parts

CACHES = {memo.__file__, current.__file__, parts.__file__}


def check_kept_sql() -> None:
    """From now on, build every kept statement again when it is reused, and fail if it differs."""
    reuse_or_build = kept_sql._reuse_or_build

    def checking(place, build):
        if place:
            with _forbidding_data():
                fresh = as_statement(build())
            assert _comparable(fresh) == _comparable(place[0]), "A kept statement depends on more than its key."
        with connection.execute_wrapper(partial(_refuse_cached_read, [])):
            return reuse_or_build(place, build)

    kept_sql._reuse_or_build = checking
    # Every test changes a setting, so it also starts without the statements of the others.
    setting_changed.connect(lambda **_signal: kept_sql._place_for.cache_clear(), weak=False)


def _refuse_cached_read(earlier_queries, execute, sql, *more):
    """Fail if a build's first query fills a cache. Once that is full, the build may make none, and its SQL is kept."""
    for frame, _line in traceback.walk_stack(None):
        if earlier_queries or frame.f_code.co_name == "_reuse_or_build":
            break
        assert frame.f_code.co_filename not in CACHES, f"A kept statement depends on this cached query: {sql}"
    earlier_queries.append(sql)
    return execute(sql, *more)


def _comparable(statement):
    """Take JSON values out of the driver's wrappers, which are never equal."""
    sql, values = statement
    return sql, [getattr(value, "adapted", value) for value in values]


@contextmanager
def _forbidding_data():
    """Fail if the block reads the database, even through one of the caches."""

    def refuse(_execute, sql, *_more):
        raise AssertionError(f"A kept statement depends on this query: {sql}")

    without_identity = current._cached.set(None)
    without_memo = memo._results.set(None)
    with without_identity, without_memo, parts.use_cached_parts(None), connection.execute_wrapper(refuse):
        yield
