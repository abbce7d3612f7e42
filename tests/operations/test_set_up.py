"""Tests of the database roles in docs/operations.md: a non-superuser owner, and a runtime role that owns nothing."""

import os
import subprocess
import sys
from urllib.parse import urlsplit, urlunsplit

import pytest
from django.conf import settings
from django.core.management import CommandError, call_command
from django.db import connection

from cluster_portal.base.database import connected_with
from cluster_portal.local_services.postgres import RUNTIME_ROLE
from cluster_portal.operations.checks import database, record
from cluster_portal.operations.checks.finding import State


@pytest.fixture
def two_roles(django_db_setup, django_db_blocker):
    """Create a new database with both roles, and provide the environment variables for it."""
    if connection.settings_dict["PASSWORD"]:
        pytest.skip("this server asks for passwords")
    name = f"{connection.settings_dict['NAME']}_roles"
    parts = urlsplit(os.environ["DATABASE_URL"])

    def url(role: str) -> str:
        return urlunsplit(parts._replace(netloc=f"{role}@{parts.netloc.rpartition('@')[2]}", path=f"/{name}"))

    with django_db_blocker.unblock(), connection._nodb_cursor() as cursor:
        cursor.execute(f'CREATE ROLE "{name}-owner" LOGIN')
        cursor.execute(f'CREATE DATABASE {name} OWNER "{name}-owner"')
        yield {"DATABASE_URL": url(RUNTIME_ROLE), "DATABASE_OWNER_URL": url(f"{name}-owner")}
        cursor.execute(f"DROP DATABASE {name} WITH (FORCE)")
        cursor.execute(f'DROP ROLE "{name}-owner"')


# This migrates twice, as an upgrade would. The runtime role must be able to use later tables too.
MIGRATE = """
import django
django.setup()
from django.core.management import call_command
from django.db import connection
from cluster_portal.base.database import as_owner
call_command("migrate", verbosity=0)
with as_owner(), connection.cursor() as cursor:
    cursor.execute("CREATE TABLE of_a_later_version (id int)")
call_command("migrate", verbosity=0)
"""


def test_migrate_is_the_owner_and_all_else_is_not(two_roles):
    """Migrations run in a subprocess, as on a server, because the test process would add a cluster after them."""
    environment = {**os.environ, "DEMO": "0", "DJANGO_SETTINGS_MODULE": "cluster_portal.settings", **two_roles}
    migrated = subprocess.run(
        [sys.executable, "-c", MIGRATE], env=environment, cwd=settings.BASE_DIR, capture_output=True, text=True
    )
    assert (migrated.returncode, migrated.stdout, migrated.stderr) == (0, "", "")

    name = urlsplit(two_roles["DATABASE_URL"]).path.removeprefix("/")
    with connected_with(NAME=name, USER=RUNTIME_ROLE):
        call_command("seed_cluster")
        with connection.cursor() as cursor:
            cursor.execute("INSERT INTO of_a_later_version VALUES (1)")
            cursor.execute("SELECT make_seal()")
        # The runtime role can run all checks of the history without the owner's credentials.
        checks = record.roles, record.guards, record.record, record.erasing, database.migrations
        assert {check().state for check in checks} == {State.OK}
        with pytest.raises(CommandError, match="set DATABASE_OWNER_URL to their owner"):
            call_command("migrate", verbosity=0)
