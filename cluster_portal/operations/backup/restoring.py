"""Restoring a backup in place of the current portal.

The backup is loaded into a new database next to the current one, and its files are added to the current files. Then the
two databases are swapped by renaming them in one transaction. If a restore is interrupted, the portal has either its
old data or the backup's, and the restore can be repeated.
"""

import re
import shutil
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from subprocess import PIPE
from typing import IO

from django.conf import settings
from django.contrib.auth import get_user_model
from django.core.management import CommandError, call_command
from django.db import DatabaseError, OperationalError, connection, transaction
from django.db.models.functions import Now
from django.utils import timezone

from cluster_portal import __version__
from cluster_portal.base.database import override_connection_settings
from cluster_portal.base.required import require_not_none
from cluster_portal.base.restored import mark_database_as_restored
from cluster_portal.identity.models import Identity
from cluster_portal.operations.backup import database, skipping
from cluster_portal.operations.backup.archive import (
    DUMP,
    TRIAL_MARKER,
    Manifest,
    iter_archive_files,
    open_archive_for_reading,
    running_subprocess,
    verify_archive,
)
from cluster_portal.operations.backup.files import referenced_file_paths, upload_storages
from cluster_portal.operations.backup.making import folder_lock
from cluster_portal.operations.models import Heartbeat, OffsiteCopy

# The database that a restore has replaced is kept for this long.
KEEP_REPLACED_FOR = timedelta(days=30)
SWAP_ATTEMPTS = 5
# PostgreSQL raises this error code when a database to be renamed still has connections.
OBJECT_IN_USE = "55006"


def restore(
    path: Path,
    identity: str,
    *,
    replace: bool,
    drill: bool,
    stood_still: bool,
    from_trial: bool,
    report: Callable[[str], None],
) -> str:
    """Replace the database with the one in a backup archive, and restore the uploaded files.

    The previous database is not dropped but renamed. Return its new name.

    `identity` is the path of the private key for an encrypted archive. `replace` allows overwriting an existing portal.
    `from_trial` allows a trial's backup outside a trial. `report` receives progress messages.

    The restored portal runs no tasks until `manage.py resume`. With `drill` (a practice restore) it can never be
    resumed. With `stood_still` (nothing has happened since the backup) it skips no numbers and runs tasks at once.
    """
    with folder_lock(settings.DATA_DIR):
        report("Reading the archive …")
        with open_archive_for_reading(path, identity) as archive:
            manifest = verify_archive(archive)
        if TRIAL_MARKER in manifest.parts and not settings.TRIAL and not from_trial:
            raise CommandError(
                "This is a trial’s backup. Unless the trial had EMAIL_URL, its emails were never sent, but its"
                " invitations, payment notices and votes would count as real. Use the file from the trial’s Settings →"
                " “Move to a server” instead. To restore the backup all the same, add --from-trial."
            )
        _check_backup_restorable(manifest, replace)
        check_database_privileges()
        known_keys = skipping.read_known_keys()
        known_numbers = skipping.read_known_numbers()
        known_copies = _read_record_of_copies()
        current_name = connection.settings_dict["NAME"]
        new_name = f"{current_name}_restoring"
        replaced_name = f"{current_name}_replaced_{timezone.now():%Y%m%d_%H%M%S_%f}"
        try:
            report(f"Restoring the database of {manifest.backup_time:%Y-%m-%d %H:%M} beside the present one …")
            create_empty_database(new_name)
            with override_connection_settings(NAME=new_name):
                with open_archive_for_reading(path, identity) as archive:
                    load_database_dump(archive, manifest)
                report("Bringing it to this version …")
                call_command("migrate", verbosity=0)
                if manifest.admitting_body:
                    Identity.objects.update(admitting_body=manifest.admitting_body)
                # The restored heartbeats are as old as the backup and would raise a false alarm. Running processes
                # renew theirs within half a minute.
                Heartbeat.objects.update(seen_at=Now())
                # Whether copies leave is a fact of this server, and not of the one that made the backup.
                OffsiteCopy.objects.all().delete()
                OffsiteCopy.objects.bulk_create(known_copies)
                if not stood_still:
                    mark_database_as_restored(manifest.backup_time, drill)
                    backup_age = max(timezone.now() - manifest.backup_time, timedelta())
                    skipping.skip_lost_primary_keys(backup_age, known_keys)
                    skipping.skip_lost_numbers(backup_age, known_numbers)
                    skipping.skip_lost_calendar_versions(backup_age)
                needed_files = referenced_file_paths() & manifest.parts.keys()
            report(f"Putting the files in their place: {len(needed_files)} …")
            restore_files(path, identity, needed_files)

            def restore_deleted_files() -> None:
                """Restore again the files that users of the old database deleted before they were disconnected."""
                restore_files(path, identity, {name for name in needed_files if not upload_storages().exists(name)})

            report("Changing the databases …")
            swap_databases(
                current_name=current_name,
                new_name=new_name,
                replaced_name=replaced_name,
                before_commit=restore_deleted_files,
            )
        finally:
            # After a successful swap, no database has this name.
            drop_database(new_name)
    return replaced_name


def _read_record_of_copies() -> list[OffsiteCopy]:
    try:
        return list(OffsiteCopy.objects.all())
    except DatabaseError:
        # The database is empty or damaged.
        return []


def _check_backup_restorable(manifest: Manifest, replace: bool) -> None:
    """Raise CommandError if the backup that `manifest` describes must not be restored here.

    That is so if it comes from a newer version of the portal or of PostgreSQL. It is also so if the database already
    contains a portal and `replace` is false.
    """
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
    if replace:
        # The current tables are not queried in this case, because they may belong to another version.
        return
    cluster = database.cluster_name()
    if cluster or has_users():
        present = f", “{cluster}”" if cluster else ""
        other = ""
        if cluster != manifest.cluster:
            other = f" of another cluster, “{manifest.cluster}”,"
        raise CommandError(
            f"There is a portal here already{present}: to put this backup{other} in its place, add --replace."
            " The present database is kept then."
        )


def has_users() -> bool:
    user_model = get_user_model()
    return user_model._meta.db_table in connection.introspection.table_names() and user_model.objects.exists()


def check_database_privileges() -> None:
    """Raise CommandError unless the database role may create a database and end the connections to this one.

    A restore needs both privileges. PostgreSQL's own errors would not say how to fix this, and the one about
    connections would appear only at the very end of the restore.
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


def create_empty_database(name: str) -> None:
    """Create an empty database with the same encoding, collation and other options as the current one.

    An existing database called `name` is dropped first.
    """
    command, environment = database.postgres_command("pg_dump", "--create", "--schema-only", "--exclude-schema=*")
    with running_subprocess(command, stdout=PIPE, env=environment) as pg_dump:
        script = require_not_none(pg_dump.stdout).read().decode()
    options = re.findall(r"^CREATE DATABASE .+? WITH (TEMPLATE .+);$", script, re.M)[0]
    with override_connection_settings(NAME=None), connection.cursor() as cursor:
        # PostgreSQL finishes the statements of a restore that was killed. The lock waits for them, and then their
        # database can be dropped.
        cursor.execute("SELECT pg_advisory_lock(hashtext(%s))", [name])
        cursor.execute(f"DROP DATABASE IF EXISTS {connection.ops.quote_name(name)} WITH (FORCE)")
        cursor.execute(f"CREATE DATABASE {connection.ops.quote_name(name)} WITH {options}")


def drop_database(name: str) -> None:
    """Drop the named PostgreSQL database if it exists, terminating all connections to it."""
    with override_connection_settings(NAME=None), connection.cursor() as cursor:
        cursor.execute(f"DROP DATABASE IF EXISTS {connection.ops.quote_name(name)} WITH (FORCE)")


def load_database_dump(archive: IO[bytes], manifest: Manifest) -> None:
    """Load the backup's database dump into the current, empty database.

    Raise CommandError if a table's row count then differs from the one recorded in the backup's `manifest`.
    """
    command, environment = database.postgres_command("pg_restore", "--no-owner", "--no-acl", "--exit-on-error")
    for part, content in iter_archive_files(archive):
        if part.name == DUMP:
            with running_subprocess(command, stdin=PIPE, env=environment) as pg_restore:
                shutil.copyfileobj(content, require_not_none(pg_restore.stdin))
    differences = database.row_counts().items() ^ manifest.rows.items()
    if differences:
        tables = sorted({table for table, _count in differences})
        raise CommandError(f"Not as many rows came out as went in, in {', '.join(tables)}: nothing was changed.")
    with connection.cursor() as cursor:
        cursor.execute("ANALYZE")


def restore_files(path: Path, identity: str, wanted: set[str]) -> None:
    """Copy the uploaded files whose paths are in `wanted` from the backup at `path` into the portal's storages.

    `identity` is the path of the private key for an encrypted backup.
    """
    if not wanted:
        return
    files = upload_storages()
    with open_archive_for_reading(path, identity) as archive:
        for part, content in iter_archive_files(archive):
            if part.name in wanted:
                files.put(part.name, content.read())


def swap_databases(*, current_name: str, new_name: str, replaced_name: str, before_commit: Callable[[], None]) -> None:
    """Rename the current database to `replaced_name`, and the new one to `current_name`, in one transaction.

    All connections to the current database are terminated. From the first rename until the commit, new connections
    wait, and `before_commit` runs during that time. A client that connects just before the first rename makes it fail,
    so the swap is tried several times.
    """
    current = connection.ops.quote_name(current_name)
    new = connection.ops.quote_name(new_name)
    replaced = connection.ops.quote_name(replaced_name)
    with override_connection_settings(NAME=None):
        for attempt in range(1, SWAP_ATTEMPTS + 1):
            try:
                with transaction.atomic(), connection.cursor() as cursor:
                    cursor.execute(
                        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                        " WHERE datname = %s AND usesysid IS NOT NULL",
                        [current_name],
                    )
                    cursor.execute(f"ALTER DATABASE {current} RENAME TO {replaced}")
                    before_commit()
                    cursor.execute(f"ALTER DATABASE {new} RENAME TO {current}")
                return
            except OperationalError as error:
                is_in_use = getattr(error.__cause__, "pgcode", "") == OBJECT_IN_USE
                if not is_in_use or attempt == SWAP_ATTEMPTS:
                    raise


def drop_old_replaced_databases() -> None:
    """Drop the old databases that restores have set aside, once they have been stored for KEEP_REPLACED_FOR."""
    current_name = connection.settings_dict["NAME"]
    # The names end with a timestamp, so they sort by age.
    cutoff_name = f"{current_name}_replaced_{timezone.now() - KEEP_REPLACED_FOR:%Y%m%d_%H%M%S}"
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT datname FROM pg_database WHERE starts_with(datname, %s) AND datname < %s",
            [f"{current_name}_replaced_", cutoff_name],
        )
        expired = [name for (name,) in cursor.fetchall()]
    for name in expired:
        drop_database(name)
