"""Makes a backup."""

from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.conf import settings

from cluster_portal.base.database import connect_as_table_owner
from cluster_portal.operations.backup import making
from cluster_portal.operations.backup.restoring import drop_old_replaced_databases
from cluster_portal.operations.command import ServerCommand


class Command(ServerCommand):
    help = (
        "Makes one archive of the database and all uploaded files, and reads it back. Of the backups in its folder it"
        f" keeps those of the last day, and one for each of {making.DAILY_BACKUPS_KEPT} days"
        f" and {making.WEEKLY_BACKUPS_KEPT} weeks."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument(
            "folder", nargs="?", type=Path, default=settings.BACKUP_DIR, help="default: BACKUP_DIR, or DATA_DIR/backups"
        )

    def handle(self, *args: Any, folder: Path, **options: Any) -> None:
        """Back up the database and the uploads into `folder`, and print the archive's path and any missing files.

        Also delete old backups, and drop the databases that a restore replaced long ago.
        """
        with connect_as_table_owner():
            backup, lost = making.make_backup_and_prune(folder.absolute(), settings.BACKUP_AGE_RECIPIENT)
            # This clean-up is here because the backup runs every night, and as the role that owns the databases.
            drop_old_replaced_databases()
        for name in sorted(lost):
            self.stderr.write(f"A file is lost, though a record names it: {name}")
        self.stdout.write(f"{backup.path}: {backup.size / 1_000_000:.1f} MB, read back and whole.")
