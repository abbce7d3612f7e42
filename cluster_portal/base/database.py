"""PostgreSQL helpers that the ORM lacks: switching roles, locks, keys, counting subqueries and constraints' names."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime
from typing import Any

from django.conf import settings
from django.db import IntegrityError, connection, models, transaction
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.models.sql.compiler import SQLCompiler
from django.utils import timezone
from environ import Env


@contextmanager
def as_owner() -> Iterator[None]:
    """Connect as the role that owns the tables (DATABASE_OWNER_URL) for the duration of the `with` block.

    If that setting is empty, the portal's usual role is the owner and nothing changes.
    """
    if not settings.DATABASE_OWNER_URL:
        yield
        return
    owner = Env.db_url_config(settings.DATABASE_OWNER_URL)
    credentials = {name: owner[name] for name in ("USER", "PASSWORD", "HOST", "PORT")}
    # The directory of a Unix socket is given among the options.
    options = {**connection.settings_dict["OPTIONS"], **owner.get("OPTIONS", {})}
    with connected_with(**credentials, OPTIONS=options):
        yield


@contextmanager
def connected_with(**changes: Any) -> Iterator[None]:
    """Reconnect with these changes to the database settings for the duration of the `with` block.

    `NAME=None` selects the database `postgres`, which every server has.
    """
    usual = connection.settings_dict
    connection.close()
    connection.settings_dict = {**usual, **changes}
    try:
        yield
    finally:
        connection.close()
        connection.settings_dict = usual


def lock_table(model: type[models.Model]) -> None:
    """Lock the model's table against writes by others until the transaction ends. Reads are not blocked.

    Use it for values that depend on all rows, such as the next number or an unused slug. Take it before any row lock.
    Otherwise it can deadlock: the holder of the row lock needs the table in order to write, while the holder of the
    table lock waits for the row.
    """
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(f"LOCK TABLE {connection.ops.quote_name(model._meta.db_table)} IN SHARE ROW EXCLUSIVE MODE")


def lock_for_share(rows: models.QuerySet[Any]) -> bool:
    """Lock the rows with FOR KEY SHARE and return whether there are any.

    Until the transaction ends, others cannot delete the rows or lock them with `select_for_update`. They can still take
    the same lock and add foreign keys to the rows.
    """
    statement, values = rows.order_by().values("pk").query.sql_with_params()
    with connection.cursor() as cursor:
        cursor.execute(f"{statement} FOR KEY SHARE", values)
        return cursor.fetchone() is not None


def reserve_keys(model: type[models.Model], count: int) -> list[int]:
    """Return `count` primary keys for new rows of the model, so that other rows can refer to them before they exist."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT nextval(pg_get_serial_sequence(%s, 'id')) FROM generate_series(1, %s)",
            [model._meta.db_table, count],
        )
        return [key for (key,) in cursor.fetchall()]


def violated_constraint(error: IntegrityError) -> str:
    """Return the name of the constraint or unique index that caused the error, or "" if there is none.

    Code that catches an IntegrityError should handle only the constraints that it expects, and re-raise any other.
    """
    diagnostics = getattr(error.__cause__, "diag", None)
    return getattr(diagnostics, "constraint_name", None) or ""


def filled_relations(record: models.Model, names: Sequence[str]) -> set[str]:
    """Return those of the record's reverse foreign keys that have any rows, such as "photos", using one query.

    A page on which most of them are empty saves building and running a query for each.
    """
    model = type(record)
    conditions = []
    for name in names:
        foreign_key = getattr(model, name).field
        conditions.append(models.Exists(foreign_key.model._base_manager.filter(**{foreign_key.name: record.pk})))
    answers = model._base_manager.values_list(*conditions).get(pk=record.pk)
    return {name for name, has_rows in zip(names, answers, strict=True) if has_rows}


def count_of(rows: models.QuerySet[Any]) -> models.Subquery:
    """Return a query expression for the number of `rows`, which may refer to the outer query with `OuterRef`."""
    # Django's `Count` would add a GROUP BY, and then give no row where there is nothing to count.
    count = models.Func("pk", function="COUNT", output_field=models.IntegerField())
    return models.Subquery(rows.order_by().values(count=count))


class CurrentTime(models.Expression):
    """The value of `timezone.now()` when the query runs, so that a query can be built once and used many times.

    Django's `Now` would read the database server's clock instead.
    """

    output_field = models.DateTimeField()

    # Django's type stubs allow only strings and integers as parameters.
    def as_sql(self, compiler: SQLCompiler, connection: BaseDatabaseWrapper) -> tuple[str, tuple[datetime]]:  # type: ignore[override]
        """Return a placeholder with the current time as its parameter."""
        return "%s", (timezone.now(),)
