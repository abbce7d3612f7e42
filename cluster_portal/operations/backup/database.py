"""The database as a backup sees it: what belongs to it, and PostgreSQL's programs that write and read it."""

import os
import shutil
import subprocess

from django.core.management import CommandError
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.recorder import MigrationRecorder
from psycopg2.extensions import make_dsn

from cluster_portal.identity.models import Identity


def row_counts() -> dict[str, int]:
    """How many rows each table has."""
    counts = {}
    with connection.cursor() as cursor:
        for table in sorted(connection.introspection.table_names(cursor)):
            cursor.execute(f"SELECT count(*) FROM {connection.ops.quote_name(table)}")
            counts[table] = cursor.fetchone()[0]
    return counts


def known_migrations() -> set[str]:
    """Those of this version's code."""
    return {f"{app}.{name}" for app, name in MigrationLoader(None).disk_migrations}


def migrations() -> list[str]:
    """Which of ours the database has been migrated to. Since a rollback it may have those of a newer version too,
    beside which our code works, and so it does on what is restored.
    """
    applied = {f"{app}.{name}" for app, name in MigrationRecorder(connection).applied_migrations()}
    return sorted(known_migrations() & applied)


def cluster_name() -> str:
    """Whose portal it is; empty before a cluster was set up."""
    if Identity._meta.db_table not in connection.introspection.table_names():
        return ""
    return Identity.objects.values_list("name_lt", flat=True).first() or ""


def postgres_major() -> int:
    """The server's major version."""
    connection.ensure_connection()
    return connection.connection.server_version // 10_000


def postgres_command(name: str, *arguments: str) -> tuple[list[str], dict[str, str]]:
    """One of PostgreSQL's programs on the database that we are connected to, as the role that we are: command and
    environment.

    It must be of the server's major version: an older one refuses the server, a newer one writes what the server's own
    cannot read.
    """
    major, where = postgres_major(), connection.get_connection_params()
    del where["cursor_factory"]
    environment = {**os.environ, "PGPASSWORD": where.pop("password", "")}  # everybody may see a command
    for folder in (f"/usr/lib/postgresql/{major}/bin", *os.get_exec_path()):
        path = shutil.which(name, path=folder)
        if path and f" {major}." in subprocess.run([path, "--version"], capture_output=True, text=True).stdout:
            return [path, *arguments, f"--dbname={make_dsn(**where)}"], environment
    raise CommandError(
        f"There is no {name} of PostgreSQL {major}, the server’s version: apt-get install postgresql-client-{major}."
    )
