"""Benchmark of backup and restore, compared with pg_dump and a plain copy of the files.

Run as a program, it creates the database and files to back up:
`python -m tests.benchmarks.backups FOUNDED MEMBERS FILES`.
"""

import os
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from subprocess import run

import django
from django.core.files.base import ContentFile

from cluster_portal.local_services.folder import ROOT
from cluster_portal.local_services.programs import find_server_binary
from tests.benchmarks.bench import Bench
from tests.benchmarks.figures import Figure

MEMBERS = ("founded",)
DATABASE = "backups"
EMAILS_OF_A_MEMBER = 3
FILE = 1_000_000  # This is the size of each file in bytes.


def prepare(bench: Bench) -> str:
    """Create the database and the files to back up."""
    effort = bench.effort
    return bench.run("tests.benchmarks.backups", str(effort.founded), str(effort.large), str(effort.files))


def measure(bench: Bench) -> Iterator[Figure]:
    """Time one backup and one restore, including Django's start-up and reading the archive back."""
    members, files = bench.effort.large, bench.effort.files
    dump = find_server_binary("pg_dump")
    environment = bench.environment(DATABASE, PATH=f"{os.environ['PATH']}{os.pathsep}{dump.parent}")

    def seconds(*command: str | Path) -> float:
        begun = time.perf_counter()
        if (done := run(command, cwd=ROOT, env=environment, capture_output=True, text=True)).returncode:
            sys.exit(f"{command} failed:\n{done.stderr[-3000:]}")
        return time.perf_counter() - begun

    by_hand = seconds(dump, "--format=custom", f"--file={bench.folder}/dump", environment["DATABASE_URL"])
    by_hand += seconds("cp", "--recursive", bench.folder / "data", bench.folder / "copy")
    backups = bench.folder / "backups"
    of = f"{members:,} members, {members * EMAILS_OF_A_MEMBER:,} emails, {files * FILE / 1e9:g} GB of files"
    portal = (sys.executable, "manage.py")
    reference = ("pg_dump and cp", by_hand)
    yield Figure(f"backup of {of}", seconds(*portal, "backup", backups), "s", *reference, at_most=60)
    [backup] = backups.iterdir()
    yield Figure("restore of it", seconds(*portal, "restore", backup, "--replace"), "s", *reference, at_most=60)


def create_records(founded: int, members: int, files: int) -> None:
    """Copy the database with `founded` members, grow the copy to `members`, and add emails and uploaded files."""
    from applications.models import Attachment
    from tests.benchmarks.mail_work import announce
    from tests.benchmarks.prepare import copy, grow, use
    from tests.support import factories

    copy(f"members_{founded}", DATABASE)
    use(DATABASE)
    grow(members)
    announce(members * EMAILS_OF_A_MEMBER, "backups")
    application = factories.application(factories.person())
    for _ in range(files):
        Attachment(application=application).keep("a.pdf", "application/pdf", ContentFile(os.urandom(FILE)))


if __name__ == "__main__":
    django.setup()
    create_records(*map(int, sys.argv[1:]))
