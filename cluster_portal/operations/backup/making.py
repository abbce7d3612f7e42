"""Making a backup: one archive of the database and the uploaded files, written beside, read back, and then given its
name.
"""

import fcntl
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date, datetime, timedelta
from io import BytesIO
from pathlib import Path
from subprocess import PIPE
from tempfile import TemporaryFile
from typing import IO, Any

from django.conf import settings
from django.core.management import CommandError
from django.db import connection, transaction
from django.utils import timezone

from cluster_portal import __version__
from cluster_portal.operations.backup import database
from cluster_portal.operations.backup.archive import DUMP, ArchiveWriter, checked, opened, running, written_to
from cluster_portal.operations.backup.files import named_files, uploads
from cluster_portal.operations.models import Backup

NAME = "portal-%Y-%m-%d-%H%M%S.tar"
OURS = re.compile(r"portal-(\d{4}-\d\d-\d\d-\d{6})\.tar(?:\.age)?")
DAYS, WEEKS = 7, 4  # of each of the last so many that have a backup the newest is kept


def make(folder: Path, recipient: str = "") -> tuple[Backup, set[str]]:
    """Make a backup in the folder, encrypted for the `age` recipient if there is one; returns it with the files that
    rows name and that are nowhere. Where it fails nothing of it is left, and earlier backups are as they were.
    """
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    with alone_in(folder):
        for killed in folder.glob("portal-*.part"):
            killed.unlink()
        now = timezone.localtime()
        while (path := folder / f"{now:{NAME}}{'.age' if recipient else ''}").exists():
            now += timedelta(seconds=1)  # none takes the place of another one of the same second
        part = path.with_name(f"{path.name}.part")
        try:
            part.touch(0o600)
            with part.open("wb") as file, TemporaryFile() as key:
                lost = write_encrypted(file, recipient, key) if recipient else write(file, folder)
                file.flush()
                os.fsync(file.fileno())
                key.seek(0)
                with opened(part, "-", key) as written:
                    checked(written)
            part.rename(path)
        finally:
            part.unlink(missing_ok=True)
        is_apart = folder.stat().st_dev != settings.DATA_DIR.stat().st_dev
        backup = Backup.objects.create(made_at=now, path=str(path), size=path.stat().st_size, is_apart=is_apart)
        for old in superseded(folder, now):
            old.unlink()
            Backup.objects.filter(path=str(old)).delete()
    return backup, lost


@contextmanager
def alone_in(folder: Path) -> Iterator[None]:
    """Raises CommandError where another one of us is at work in the folder."""
    lock = os.open(folder, os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        yield
    except BlockingIOError:
        raise CommandError(f"Another backup or restore is under way in {folder}: wait until it has ended.") from None
    finally:
        os.close(lock)


def write_encrypted(file: IO[bytes], recipient: str, key: IO[bytes]) -> set[str]:
    """Write the archive through `age`: for its recipient, and for a key of the moment, with which it is
    read back here.
    """
    with running(["age-keygen"], stdout=key):
        pass
    key.seek(0)
    ours = re.findall(r"age1\w+", key.read().decode())[0]
    with running(["age", "--recipient", recipient, "--recipient", ours], stdin=PIPE, stdout=file) as age:
        plain: Any = age.stdin
        return write(plain, settings.DATA_DIR)  # the folder may be another machine's, for which we encrypt


def write(target: IO[bytes], folder: Path) -> set[str]:
    """Write the archive, with room for the dump in the folder; returns the files that are lost.

    People go on working meanwhile. So what was uploaded since the last look is added, and a file that is not found was
    deleted since, unless its row is still there at the next look. The dump is of the very state that was looked at
    last.
    """
    lost: set[str] = set()
    with written_to(target) as archive:
        while True:
            with transaction.atomic(), connection.cursor() as cursor:
                cursor.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")  # one state, whatever others write
                missing = set()
                for path in sorted(named_files() - archive.parts.keys()):
                    if (content := uploads().read(path)) is None:
                        missing.add(path)
                    else:
                        archive.add(path, BytesIO(content))
                if missing == lost:
                    cursor.execute("SELECT pg_export_snapshot()")  # by which pg_dump reads the same
                    add_database(archive, cursor.fetchone()[0], folder)
                    return lost
                lost = missing


def add_database(archive: ArchiveWriter, state: str, folder: Path) -> None:
    """End the archive with the dump of this state, and with what it is of."""
    with TemporaryFile(dir=folder) as dump:  # a tar wants to know its size first
        command, environment = database.postgres_command("pg_dump", "--format=custom", f"--snapshot={state}")
        with running(command, stdout=dump, env=environment):
            pass
        archive.add(DUMP, dump)
    archive.finish(
        version=__version__,
        made_at=timezone.localtime().isoformat(),
        cluster=database.cluster_name(),
        postgres=database.postgres_major(),
        migrations=database.migrations(),
        rows=database.row_counts(),
    )


def superseded(folder: Path, now: datetime) -> list[Path]:
    """The backups that are no longer kept. Those of the last day all stay: an upgrade may have to go back to one of
    them.
    """
    made = {
        datetime.strptime(match[1], "%Y-%m-%d-%H%M%S").replace(tzinfo=now.tzinfo): path
        for path in folder.iterdir()
        if (match := OURS.fullmatch(path.name))
    }
    days: dict[date, datetime] = {}
    weeks: dict[tuple[int, int], datetime] = {}
    for moment in sorted(made, reverse=True):
        days.setdefault(moment.date(), moment)
        weeks.setdefault((moment.isocalendar().year, moment.isocalendar().week), moment)
    kept = {*list(days.values())[:DAYS], *list(weeks.values())[:WEEKS]}
    return [path for moment, path in made.items() if moment not in kept and now - moment > timedelta(days=1)]
