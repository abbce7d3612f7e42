"""Facts about the database for a backup's manifest, and the command lines of pg_dump and pg_restore."""

import os
import shutil
import subprocess

from django.conf import settings
from django.core.management import CommandError
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.recorder import MigrationRecorder
from psycopg2.extensions import make_dsn

from cluster_portal.identity.models import Identity


def row_counts() -> dict[str, int]:
    counts = {}
    with connection.cursor() as cursor:
        for table in sorted(connection.introspection.table_names(cursor)):
            cursor.execute(f"SELECT count(*) FROM {connection.ops.quote_name(table)}")
            counts[table] = cursor.fetchone()[0]
    return counts


def known_migrations() -> set[str]:
    """Return the migrations that exist in this version's code, as "app.name"."""
    return {f"{app}.{name}" for app, name in MigrationLoader(None).disk_migrations}


def applied_migrations() -> list[str]:
    """Return the migrations that the database has applied and that this version's code also has, as "app.name".

    After a rollback, the database may also have migrations of a newer version. They are left out, because this code
    works with them and must be allowed to restore the backup.
    """
    applied = {f"{app}.{name}" for app, name in MigrationRecorder(connection).applied_migrations()}
    return sorted(known_migrations() & applied)


def cluster_name() -> str:
    """Return the cluster's Lithuanian name, or "" if the database is empty or the portal has not been set up."""
    if Identity._meta.db_table not in connection.introspection.table_names():
        return ""
    return Identity.objects.values_list("name_lt", flat=True).first() or ""


def admitting_body_from_setting() -> str:
    """Return the ADMITTING_BODY on which the data relies, or "" if the database names the body."""
    # A backup is also made before an upgrade, when the column may not exist yet.
    if "identity.0006_admitting_body" in applied_migrations() and Identity.objects.exclude(admitting_body="").exists():
        return ""
    return settings.ADMITTING_BODY


def postgres_major() -> int:
    connection.ensure_connection()
    return connection.connection.server_version // 10_000


def postgres_command(name: str, *arguments: str) -> tuple[list[str], dict[str, str]]:
    """Return the command line and environment that run a PostgreSQL client program on the current database.

    The program connects as the same role as Django. It must have the server's major version: an older one refuses the
    server, and a newer one writes dumps that the server's version cannot read.
    """
    major = postgres_major()
    params = connection.get_connection_params()
    del params["cursor_factory"]
    # The password goes into the environment, because every user of the machine can see a command line.
    environment = {**os.environ, "PGPASSWORD": params.pop("password", "")}
    for folder in (f"/usr/lib/postgresql/{major}/bin", *os.get_exec_path()):
        path = shutil.which(name, path=folder)
        if not path:
            continue
        version = subprocess.run([path, "--version"], capture_output=True, text=True).stdout
        if f" {major}." in version:
            return [path, *arguments, f"--dbname={make_dsn(**params)}"], environment
    raise CommandError(
        f"There is no {name} of PostgreSQL {major}, the server’s version: apt-get install postgresql-client-{major}."
    )
