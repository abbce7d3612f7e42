"""Making a backup, which is one archive with the database and the uploaded files, and deleting old backups.

The archive is written under a temporary name, read back and verified, and only then renamed.
"""

import fcntl
import os
import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from datetime import date, datetime, timedelta
from io import BytesIO
from pathlib import Path
from subprocess import PIPE
from tempfile import TemporaryFile
from typing import IO

from django.conf import settings
from django.core.management import CommandError
from django.db import connection, transaction
from django.utils import timezone

from cluster_portal import __version__
from cluster_portal.base.required import require_not_none
from cluster_portal.operations.backup import database
from cluster_portal.operations.backup.archive import (
    DUMP,
    KEYS,
    TRIAL_MARKER,
    ArchiveWriter,
    open_archive_for_reading,
    open_archive_for_writing,
    running_subprocess,
    verify_archive,
)
from cluster_portal.operations.backup.files import referenced_file_paths, upload_storages
from cluster_portal.operations.models import Backup

NAME = "portal-%Y-%m-%d-%H%M%S.tar"
NAME_PATTERN = re.compile(r"portal-\d{4}-\d\d-\d\d-\d{6}\.tar(?:\.age)?")
# The newest backup of a day or week is kept for this many of the most recent days and weeks that have one.
DAILY_BACKUPS_KEPT = 7
WEEKLY_BACKUPS_KEPT = 4


def make_backup_and_prune(folder: Path, recipient: str = "") -> tuple[Backup, set[str]]:
    """Make a backup in the folder, then delete the backups that have become too old.

    If `recipient` (a public key of `age`) is given, the archive is encrypted for it. Return the new `Backup`, and the
    paths of files that rows refer to but that are missing from the storage. If writing the archive fails, nothing of it
    remains and earlier backups are untouched.
    """
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    with folder_lock(folder):
        # These are left over from backups that were killed.
        for leftover in folder.glob("portal-*.part"):
            leftover.unlink()

        now = timezone.localtime()
        suffix = ".age" if recipient else ""
        # A backup must not overwrite another one from the same second.
        while (path := folder / f"{now.strftime(NAME)}{suffix}").exists():
            now += timedelta(seconds=1)

        partial_path = path.with_name(f"{path.name}.part")
        try:
            partial_path.touch(mode=0o600)
            with partial_path.open("wb") as file, TemporaryFile() as key:
                if recipient:
                    lost = write_encrypted_archive(file, recipient, key)
                else:
                    lost = write_archive(file, temporary_folder=folder)
                file.flush()
                os.fsync(file.fileno())
                key.seek(0)
                with open_archive_for_reading(partial_path, identity="-", key=key) as written:
                    verify_archive(written)
            partial_path.rename(path)
        finally:
            partial_path.unlink(missing_ok=True)

        is_apart = folder.stat().st_dev != settings.DATA_DIR.stat().st_dev
        backup = Backup.objects.create(made_at=now, path=str(path), size=path.stat().st_size, is_apart=is_apart)
        for old in expired_backups(os.listdir(folder), now):
            (folder / old).unlink()
            Backup.objects.filter(path=str(folder / old)).delete()
    return backup, lost


@contextmanager
def folder_lock(folder: Path) -> Iterator[None]:
    """Lock the folder during the `with` block. Raise CommandError if another backup or restore has locked it."""
    lock = os.open(folder, os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        yield
    except BlockingIOError:
        raise CommandError(f"Another backup or restore is under way in {folder}: wait until it has ended.") from None
    finally:
        os.close(lock)


def write_encrypted_archive(file: IO[bytes], recipient: str, key: IO[bytes], secret_keys: str = "") -> set[str]:
    """Write a backup to `file`, encrypted with the `age` program, and return the paths of missing uploads.

    `recipient` is the public key to encrypt for. Its private key is not on this machine. So the backup is also
    encrypted for a throwaway key, which is written to `key`, and with which the caller can verify the backup.
    """
    with running_subprocess(["age-keygen"], stdout=key):
        pass
    key.seek(0)
    throwaway_recipient = re.findall(r"age1\w+", key.read().decode())[0]
    command = ["age", "--recipient", recipient, "--recipient", throwaway_recipient]
    with running_subprocess(command, stdin=PIPE, stdout=file) as age:
        # The unencrypted dump must not touch the backup folder, which may be on another machine.
        return write_archive(require_not_none(age.stdin), settings.DATA_DIR, secret_keys)


def write_archive(target: IO[bytes], temporary_folder: Path, secret_keys: str = "") -> set[str]:
    """Write the uploads, the database dump and the manifest, and return the paths of the uploads that are missing.

    The portal keeps running meanwhile, so this works in rounds. Each round takes a new database snapshot and adds the
    files that are not in the archive yet. A missing file may just have been deleted together with its row, so it counts
    as lost only if the next round still refers to it. The dump uses the snapshot of the last round.
    """
    lost: set[str] = set()
    with open_archive_for_writing(target) as archive:
        if secret_keys:
            archive.add(KEYS, BytesIO(secret_keys.encode()))
        while True:
            with transaction.atomic(), connection.cursor() as cursor:
                # All queries of this round see the same snapshot, whatever others write.
                cursor.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")
                # A restore loses what happens from now on, however long the copying takes.
                made_at = timezone.localtime()
                missing = set()
                for path in sorted(referenced_file_paths() - archive.parts.keys()):
                    content = upload_storages().read(path)
                    if content is None:
                        missing.add(path)
                    else:
                        archive.add(path, BytesIO(content))
                if missing == lost:
                    cursor.execute("SELECT pg_export_snapshot()")
                    snapshot = cursor.fetchone()[0]
                    add_database(archive, snapshot, made_at, temporary_folder)
                    return lost
                lost = missing


def add_database(archive: ArchiveWriter, snapshot: str, made_at: datetime, temporary_folder: Path) -> None:
    """Add a pg_dump of the database to the backup, and then the manifest, the last file, which describes it.

    `snapshot` is the ID from `pg_export_snapshot()`. Call this in the transaction that exported it, so that the
    manifest's row counts match the dump.
    """
    # The dump goes into a temporary file first, because tar needs a part's size before its content.
    with TemporaryFile(dir=temporary_folder) as dump:
        command, environment = database.postgres_command("pg_dump", "--format=custom", f"--snapshot={snapshot}")
        with running_subprocess(command, stdout=dump, env=environment):
            pass
        archive.add(DUMP, dump)
    if settings.TRIAL:
        archive.add(TRIAL_MARKER, BytesIO())
    archive.write_manifest(
        version=__version__,
        made_at=made_at.isoformat(),
        cluster=database.cluster_name(),
        postgres=database.postgres_major(),
        migrations=database.applied_migrations(),
        rows=database.row_counts(),
        admitting_body=database.admitting_body_from_setting(),
    )


def time_in_name(name: str) -> datetime:
    return timezone.make_aware(datetime.strptime(name.removesuffix(".age"), NAME))


def expired_backups(names: Iterable[str], now: datetime) -> list[str]:
    """Return those of the file names that belong to backups which are old enough to be deleted.

    The newest backup of each of the last DAILY_BACKUPS_KEPT days and WEEKLY_BACKUPS_KEPT weeks that have a backup
    stays. So do all backups of the last 24 hours, because a failed upgrade may have to go back to one of them.
    """
    names_by_time = {time_in_name(name): name for name in names if NAME_PATTERN.fullmatch(name)}

    newest_of_day: dict[date, datetime] = {}
    newest_of_week: dict[tuple[int, int], datetime] = {}
    for made_at in sorted(names_by_time, reverse=True):
        newest_of_day.setdefault(made_at.date(), made_at)
        newest_of_week.setdefault((made_at.isocalendar().year, made_at.isocalendar().week), made_at)
    daily = list(newest_of_day.values())[:DAILY_BACKUPS_KEPT]
    weekly = list(newest_of_week.values())[:WEEKLY_BACKUPS_KEPT]

    to_keep = {*daily, *weekly}
    return [
        name for made_at, name in names_by_time.items() if made_at not in to_keep and now - made_at > timedelta(days=1)
    ]
