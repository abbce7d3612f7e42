"""Reads the databases that restores have set aside, because they show what happened after the backup."""

from contextlib import closing
from datetime import UTC, datetime

import psycopg2
from django.contrib.auth import get_user_model
from django.db import connection

from cluster_portal.base.erased import is_erased_address


class ReplacedDatabase:
    """It may be of any version or portal, or damaged, so it is read only with plain SQL.

    It can show that something happened, but not that it did not, because the portal may have run elsewhere since.
    """

    def __init__(self, name: str) -> None:
        self.name = name
        # Another portal uses the same keys, so an account is the same only if it was also made at the same moment.
        own = set(get_user_model().objects.values_list("pk", "date_joined"))
        rows = self.fetch(f"SELECT id, date_joined, email, is_staff FROM {get_user_model()._meta.db_table}")
        accounts = [(pk, address, is_staff) for pk, joined_at, address, is_staff in rows if (pk, joined_at) in own]
        self.is_of_this_portal = bool(accounts)
        self.erased_pks = [pk for pk, address, _is_staff in accounts if is_erased_address(address)]
        self.non_staff_pks = [pk for pk, _address, is_staff in accounts if not is_staff]

    def fetch(self, statement: str, *values: str) -> list[tuple]:
        """Return the statement's rows, or none if they cannot be read."""
        params = connection.get_connection_params() | {"dbname": self.name}
        try:
            with closing(psycopg2.connect(**params)) as other, other.cursor() as cursor:
                cursor.execute(statement, values)
                return cursor.fetchall()
        except psycopg2.Error:
            return []


def find_replaced_databases(since: datetime) -> list[ReplacedDatabase]:
    """Return this portal's readable databases that were replaced since that moment, the oldest first."""
    prefix = f"{connection.settings_dict['NAME']}_replaced_"
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT datname FROM pg_database WHERE starts_with(datname, %s) AND datname >= %s ORDER BY datname",
            [prefix, f"{prefix}{since.astimezone(UTC):%Y%m%d_%H%M%S_%f}"],
        )
        databases = [ReplacedDatabase(name) for (name,) in cursor.fetchall()]
    return [database for database in databases if database.is_of_this_portal]
