"""A production-like portal for backup and restore tests, in a separate database whose owner is not a superuser."""

import hashlib
import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from django.contrib.contenttypes.models import ContentType
from django.core.files.base import ContentFile
from django.core.management import call_command
from django.db import connection
from django.test import override_settings

from applications.models import Attachment
from cluster_portal.base.database import override_connection_settings
from cluster_portal.local_services.postgres import RUNTIME_ROLE
from cluster_portal.local_services.programs import find_server_binary
from cluster_portal.operations import seals
from cluster_portal.operations.backup.files import referenced_file_paths, upload_storages
from members.vocabulary.loading import load_vocabulary
from tests.support import factories
from tests.support.applications import questions
from tests.support.applications.guarded_tables import create_records
from tests.support.fees import factories as fees
from tests.support.storages import storages_in

# Backup and restore write to these tables themselves, so comparisons skip them.
OF_OPERATIONS = {
    "operations_backup",
    "operations_heartbeat",
    "operations_offsitecopy",
    "base_restoredcopy",
    "base_numberfloor",
    "public_mark",
}


def state() -> dict[str, str]:
    """Return a checksum of each table and each file."""
    found = {}
    with connection.cursor() as cursor:
        for table in set(connection.introspection.table_names(cursor)) - OF_OPERATIONS:
            cursor.execute(f"SELECT md5(coalesce(string_agg(t::text, '|' ORDER BY t::text), '')) FROM {table} t")
            found[table] = cursor.fetchone()[0]
    return found | {
        name: hashlib.md5(upload_storages().read(name) or b"").hexdigest() for name in referenced_file_paths()
    }


def on_server(*statements: str) -> list[str]:
    """Run the statements as the PostgreSQL superuser and return the first column of the last result."""
    with (
        override_connection_settings(NAME=None, USER=urlsplit(os.environ["DATABASE_URL"]).username),
        connection.cursor() as cursor,
    ):
        for statement in statements:
            cursor.execute(statement)
        return [row[0] for row in cursor.fetchall()] if cursor.description else []


@dataclass
class Portal:
    """A portal under test. `archive` is its backup, and `state` has its checksums at the time of that backup."""

    database: str
    folder: Path
    storages: dict[str, dict]
    archive: Path = Path()
    state: dict[str, str] = field(default_factory=dict)

    def back_up(self) -> Path:
        """Make a new backup and return its path."""
        before = set(self.folder.glob("backups/*"))
        call_command("backup", self.folder / "backups")
        [archive] = set(self.folder.glob("backups/*")) - before
        return archive

    def databases(self) -> list[str]:
        """Return the names of the portal's database and of the other databases whose names start with it."""
        return on_server(f"SELECT datname FROM pg_database WHERE starts_with(datname, '{self.database}') ORDER BY 1")


def fill(portal: Portal) -> None:
    """Create ballots of both kinds, minutes, seals, the vocabulary, a logo, files and a paid fee, and back them up."""
    load_vocabulary()
    application = create_records().application
    factories.member("Su ženklu", offers=["varpų tekinimas"]).logo.save("logo.png", ContentFile(b"logo" * 1000))
    Attachment(application=application, name="a.pdf", size=1).file.save("a.pdf", ContentFile(b"pdf" * 1000))
    coordinator = factories.person(is_staff=True)
    questions.closed(questions.opened(coordinator))
    questions.opened(coordinator, files=[questions.pdf()])
    fees.fee_settings()
    fee = fees.fee()
    fees.notice(fee)
    fees.payment(fee)
    seals.make_seal()
    portal.archive = portal.back_up()
    portal.state = state()


@contextmanager
def restorable(folder: Path, archive: Path | None = None) -> Iterator[Portal]:
    """Connect to a production-like portal for the duration of the block.

    The database owner has restored it once, from `archive` if given and otherwise from the portal's own backup.
    """
    usual = connection.settings_dict
    name = f"{usual['NAME']}_copy"
    owner = f"{name}_owner"
    copy = Portal(name, folder, storages_in(folder))
    # The owner's connection inherits the folder of a Unix socket from the options.
    server = "" if "host" in usual["OPTIONS"] else usual["HOST"]
    if usual["PORT"] and not server.startswith("/"):
        server += f":{usual['PORT']}"
    settings = {
        "DATABASE_OWNER_URL": f"postgres://{owner}@{server}/{name}",
        "STORAGES": copy.storages,
    }
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", f"{os.environ['PATH']}{os.pathsep}{find_server_binary('pg_dump').parent}")
        on_server(
            f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{usual['NAME']}' AND usesysid IS"
            " NOT NULL",
            f'CREATE ROLE "{owner}" LOGIN CREATEDB IN ROLE pg_signal_backend',
            f'CREATE DATABASE "{name}" TEMPLATE "{usual["NAME"]}" OWNER "{owner}"',
        )
        try:
            with override_settings(STORAGES=settings["STORAGES"]), override_connection_settings(NAME=name):
                with connection.cursor() as cursor:
                    cursor.execute("DROP SCHEMA IF EXISTS as_migrated CASCADE")  # Only the test suite uses this schema.
                    # The owner role needs this until it owns the tables.
                    cursor.execute(f'GRANT SELECT ON ALL TABLES IN SCHEMA public TO "{owner}"')
                if archive:
                    copy.archive = archive
                else:
                    fill(copy)
            patch.setitem(usual, "USER", RUNTIME_ROLE)
            with override_settings(**settings), override_connection_settings(NAME=name):
                call_command("restore", copy.archive, "--replace")
                ContentType.objects.clear_cache()  # The archive's content types have different primary keys.
                yield copy
        finally:
            patch.undo()
            ContentType.objects.clear_cache()
            on_server(*(f'DROP DATABASE "{each}" WITH (FORCE)' for each in copy.databases()), f'DROP ROLE "{owner}"')
