"""Putting a backup in the place of the portal that is there.

The backup becomes a database beside the present one, and its files come beside the present files; then the two
databases change their names in one transaction. Whenever this is interrupted, the portal is either what it was or what
the backup has, and it can be done again.
"""

import re
import shutil
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from subprocess import PIPE
from typing import IO, Any

from django.conf import settings
from django.contrib.auth import get_user_model
from django.core.management import CommandError, call_command
from django.db import OperationalError, connection, transaction
from django.db.models.functions import Now
from django.utils import timezone

from cluster_portal import __version__
from cluster_portal.base.database import connected_with
from cluster_portal.base.restored import mark_as_copy
from cluster_portal.operations.backup import database
from cluster_portal.operations.backup.archive import DUMP, Manifest, checked, opened, parts, running
from cluster_portal.operations.backup.files import named_files, uploads
from cluster_portal.operations.backup.making import alone_in
from cluster_portal.operations.models import Heartbeat

KEPT = timedelta(days=30)  # what a restore has replaced
TRIES = 5
OBJECT_IN_USE = "55006"


def restore(
    path: Path, identity: str, *, replace: bool, drill: bool, stood_still: bool, say: Callable[[str], Any]
) -> str:
    """Restore the archive; returns the name under which the database that was there is kept."""
    with alone_in(settings.DATA_DIR):
        say("Reading the archive …")
        with opened(path, identity) as archive:
            manifest = checked(archive)
        refuse_unfit(manifest, replace)
        refuse_without_rights()
        present = connection.settings_dict["NAME"]
        beside, kept = f"{present}_restoring", f"{present}_replaced_{timezone.now():%Y%m%d_%H%M%S_%f}"
        try:
            say(f"Restoring the database of {manifest.moment:%Y-%m-%d %H:%M} beside the present one …")
            create_beside(beside)
            with connected_with(NAME=beside):
                with opened(path, identity) as archive:
                    load(archive, manifest)
                say("Bringing it to this version …")
                call_command("migrate", verbosity=0)
                # They are of the backup's time; whoever is at work says so again within half a minute.
                Heartbeat.objects.update(seen_at=Now())
                if not stood_still:
                    mark_as_copy(manifest.moment, drill)
                named = named_files() & manifest.parts.keys()
            say(f"Putting the files in their place: {len(named)} …")
            put_files(path, identity, named)
            say("Changing the databases …")
            # People may have deleted files until they were cut off.
            change_places(
                present,
                kept,
                beside,
                lambda: put_files(path, identity, {name for name in named if not uploads().exists(name)}),
            )
        finally:
            drop(beside)
    return kept


def refuse_unfit(manifest: Manifest, replaces: bool) -> None:
    """Raises CommandError where this backup cannot, or should not, take the place of the portal that is there."""
    if unknown := set(manifest.migrations) - database.known_migrations():
        raise CommandError(
            f"The backup is of a newer version, {manifest.version}, and this is {__version__}: install that one first"
            f" (unknown here: {min(unknown)})."
        )
    if manifest.postgres > database.postgres_major():
        raise CommandError(
            f"The backup is of PostgreSQL {manifest.postgres}, and this server is {database.postgres_major()}: restore"
            " it on a newer one."
        )
    if replaces:  # then nothing is asked of the present tables, which may be those of another version
        return
    cluster, accounts = database.cluster_name(), get_user_model()
    if cluster or (accounts._meta.db_table in connection.introspection.table_names() and accounts.objects.exists()):
        other = f" of another cluster, “{manifest.cluster}”" if cluster != manifest.cluster else ""
        raise CommandError(
            f"There is a portal here already, “{cluster}”: to put this backup{other} in its place, add --replace."
            " The present database is kept then."
        )


def refuse_without_rights() -> None:
    """Raises CommandError where we may not make a database, or end the connections of those who use the present one:
    what to do PostgreSQL does not say, and of the second it would tell only when all else is done.
    """
    with connection.cursor() as cursor:
        cursor.execute("SELECT rolname, rolcreatedb OR rolsuper FROM pg_roles WHERE rolname = current_user")
        role, may_create = cursor.fetchone()
        if not may_create:
            raise CommandError(
                f'“{role}” may make no database. As PostgreSQL’s superuser, once: ALTER ROLE "{role}" CREATEDB'
            )
        cursor.execute(
            "SELECT usename FROM pg_stat_activity JOIN pg_roles ON pg_roles.oid = usesysid"
            " WHERE datname = current_database() AND NOT pg_has_role(usesysid, 'USAGE')"
            " AND (rolsuper OR NOT pg_has_role('pg_signal_backend', 'USAGE')) ORDER BY rolsuper DESC"
        )
        if other := cursor.fetchone():
            raise CommandError(
                f"“{role}” may not end the connections of “{other[0]}”. End them for the restore, as by stopping the"
                " portal’s services;"
                " or let it end those of all but superusers, as PostgreSQL’s superuser, once: GRANT pg_signal_backend"
                f' TO "{role}"'
            )


def create_beside(name: str) -> None:
    """An empty database with the options of the one that we are connected to: it sorts letters, and changes their case,
    alike.
    """
    command, environment = database.postgres_command("pg_dump", "--create", "--schema-only", "--exclude-schema=*")
    with running(command, stdout=PIPE, env=environment) as pg_dump:
        said: Any = pg_dump.stdout
        script = said.read().decode()
    options = re.findall(r"^CREATE DATABASE .+? WITH (TEMPLATE .+);$", script, re.M)[0]
    with connected_with(NAME=None), connection.cursor() as cursor:
        # What a killed restore has asked for PostgreSQL does to its end: wait for that, and drop it.
        cursor.execute("SELECT pg_advisory_lock(hashtext(%s))", [name])
        cursor.execute(f"DROP DATABASE IF EXISTS {connection.ops.quote_name(name)} WITH (FORCE)")
        cursor.execute(f"CREATE DATABASE {connection.ops.quote_name(name)} WITH {options}")


def drop(name: str) -> None:
    with connected_with(NAME=None), connection.cursor() as cursor:
        cursor.execute(f"DROP DATABASE IF EXISTS {connection.ops.quote_name(name)} WITH (FORCE)")


def load(archive: IO[bytes], manifest: Manifest) -> None:
    """Fill the empty database that we are connected to, and compare how much there is with what there was."""
    command, environment = database.postgres_command("pg_restore", "--no-owner", "--no-acl", "--exit-on-error")
    for part, content in parts(archive):
        if part.name == DUMP:
            with running(command, stdin=PIPE, env=environment) as pg_restore:
                entrance: Any = pg_restore.stdin
                shutil.copyfileobj(content, entrance)
    if differing := dict(database.row_counts().items() ^ manifest.rows.items()):
        raise CommandError(
            f"Not as many rows came out as went in, in {', '.join(sorted(differing))}: nothing was changed."
        )
    with connection.cursor() as cursor:
        cursor.execute("ANALYZE")


def put_files(path: Path, identity: str, wanted: set[str]) -> None:
    """Have those files of the archive where the portal keeps its own."""
    if not wanted:
        return
    files = uploads()
    with opened(path, identity) as archive:
        for part, content in parts(archive):
            if part.name in wanted:
                files.put(part.name, content.read())


def change_places(present: str, kept: str, beside: str, before_commit: Callable[[], None]) -> None:
    """Let the database beside be the portal's, and keep the present one under another name.

    Whoever is connected is cut off. From the first renaming to the commit everybody else waits for us; somebody who has
    connected just before it makes it fail, and then it is done again.
    """
    old, new, put_aside = map(connection.ops.quote_name, (present, beside, kept))
    with connected_with(NAME=None):
        for left in reversed(range(TRIES)):
            try:
                with transaction.atomic(), connection.cursor() as cursor:
                    cursor.execute(
                        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = %s AND usesysid IS NOT"
                        " NULL",
                        [present],
                    )
                    cursor.execute(f"ALTER DATABASE {old} RENAME TO {put_aside}")
                    before_commit()
                    cursor.execute(f"ALTER DATABASE {new} RENAME TO {old}")
                return
            except OperationalError as error:
                if getattr(error.__cause__, "pgcode", "") != OBJECT_IN_USE or not left:
                    raise


def drop_replaced() -> None:
    """Delete the databases that restores have put aside and that are no longer kept."""
    present = connection.settings_dict["NAME"]
    last = f"{present}_replaced_{timezone.now() - KEPT:%Y%m%d_%H%M%S}"
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT datname FROM pg_database WHERE starts_with(datname, %s) AND datname < %s",
            [f"{present}_replaced_", last],
        )
        old = [name for (name,) in cursor.fetchall()]
    for name in old:
        drop(name)
