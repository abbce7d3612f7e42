"""What the portal asks of PostgreSQL beside Django's ORM: another role, locks, names of broken constraints."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django.conf import settings
from django.db import IntegrityError, connection, models, transaction
from environ import Env


@contextmanager
def as_owner() -> Iterator[None]:
    """Be the owner of the tables in the database, as DATABASE_OWNER_URL says, and not the role that the portal runs as.

    Without that variable there is one role for both.
    """
    if not settings.DATABASE_OWNER_URL:
        yield
        return
    owner = Env.db_url_config(settings.DATABASE_OWNER_URL)
    address = {name: owner[name] for name in ("USER", "PASSWORD", "HOST", "PORT")}
    options = {**connection.settings_dict["OPTIONS"], **owner.get("OPTIONS", {})}  # a socket's folder is one
    with connected_with(**address, OPTIONS=options):
        yield


@contextmanager
def connected_with(**changes: Any) -> Iterator[None]:
    """Connect with these settings of Django's instead; `NAME=None` is the database `postgres`, which every
    server has.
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
    """Let nobody else write into the model's table until the transaction ends; reading goes on.

    For what is worked out from all rows: the next number, a free address. Whoever may need it takes it before any lock
    of a row: to write, a row's holder waits for the table's, who may be waiting for the row.
    """
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(f"LOCK TABLE {connection.ops.quote_name(model._meta.db_table)} IN SHARE ROW EXCLUSIVE MODE")


def lock_for_share(rows: models.QuerySet[Any]) -> bool:
    """Whether there are such rows now; until the transaction ends nobody deletes them, nor changes them after
    `select_for_update`. Others may hold them as well, and refer to them.
    """
    statement, values = rows.order_by().values("pk").query.sql_with_params()
    with connection.cursor() as cursor:
        cursor.execute(f"{statement} FOR KEY SHARE", values)
        return cursor.fetchone() is not None


def violated_constraint(error: IntegrityError) -> str:
    """The name of the constraint or unique index that the statement would have broken; empty where there is none.

    Whoever catches an IntegrityError asks for the one that it has words for, and raises any other again.
    """
    return getattr(getattr(error.__cause__, "diag", None), "constraint_name", None) or ""
