"""Restores a backup in place of the current portal."""

from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.conf import settings

from cluster_portal.base.database import connect_as_table_owner
from cluster_portal.base.folders import is_running
from cluster_portal.base.restored import resume_command
from cluster_portal.operations.backup.restoring import KEEP_REPLACED_FOR, restore
from cluster_portal.operations.checks.finding import State
from cluster_portal.operations.checks.keys import encryption_keys
from cluster_portal.operations.command import ServerCommand, check_readable


def add_restore_options(parser: ArgumentParser) -> None:
    parser.add_argument("--replace", action="store_true", help="although there is a portal already")
    quiet = parser.add_mutually_exclusive_group()
    quiet.add_argument("--drill", action="store_true", help="to practise or to look: the copy stays quiet for ever")
    quiet.add_argument(
        "--stood-still",
        action="store_true",
        help="the portal has been stopped since the backup, so nothing is lost or done twice: it goes on at once",
    )


class Command(ServerCommand):
    help = (
        "Puts a backup in the place of the portal. The restored portal is quiet until “resume”: it emails nobody,"
        " closes no ballot and does nothing by the clock. The database that was there is kept under another name."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("file", type=Path)
        add_restore_options(parser)
        parser.add_argument("--from-trial", action="store_true", help="although a trial made the backup")
        parser.add_argument(
            "--identity", type=Path, metavar="FILE", help="the key of an archive that `age` has encrypted"
        )

    def handle(self, *args: Any, file: Path, identity: Path | None, **options: Any) -> None:
        """Replace the portal's data with the backup in `file`, and print what to do next.

        `identity` is the file with the private key for an encrypted backup.
        """
        check_readable(file, settings.BACKUP_DIR)
        key_path = ""
        if identity:
            check_readable(identity, settings.BACKUP_DIR)
            key_path = str(identity.absolute())
        with connect_as_table_owner():
            replaced_name = restore(
                file.absolute(),
                key_path,
                replace=options["replace"],
                drill=options["drill"],
                stood_still=options["stood_still"],
                from_trial=options["from_trial"],
                report=self.print_progress,
            )
            keys = encryption_keys()
        how_to_delete = f"; to delete it after resuming: runuser -u portal-owner -- dropdb {replaced_name}"
        if is_running(settings.DATA_DIR):
            # A portal on the user's own computer has no system users.
            how_to_delete = "."
        self.print_progress(
            f"The portal is restored. What it had before is kept for {KEEP_REPLACED_FOR.days} days as the database"
            f" “{replaced_name}”{how_to_delete}"
        )
        if keys.state != State.OK:
            self.print_progress(f"Warning: {keys.found}. To let them in again, {keys.remedy}.")
        if options["drill"]:
            self.print_progress("This copy is for a drill: it emails nobody and does nothing by the clock, for ever.")
        elif not options["stood_still"]:
            self.print_progress(
                f"It emails nobody and does nothing by the clock yet. Look at it, then: {resume_command()}"
            )

    def print_progress(self, message: str) -> None:
        """Print a progress message and flush it, because the next stage may take minutes."""
        self.stdout.write(message)
        self.stdout.flush()
