"""Puts a backup in the place of the portal."""

import os
from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.management import CommandError

from cluster_portal.base.database import as_owner
from cluster_portal.operations.backup.restoring import KEPT, restore
from cluster_portal.operations.command import ServerCommand


class Command(ServerCommand):
    help = (
        "Puts a backup in the place of the portal. The restored portal is quiet until “resume”: it emails nobody,"
        " closes no ballot and does nothing by the clock. The database that was there is kept under another name."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("file", type=Path)
        parser.add_argument("--replace", action="store_true", help="although there is a portal already")
        quiet = parser.add_mutually_exclusive_group()
        quiet.add_argument("--drill", action="store_true", help="to practise or to look: the copy stays quiet for ever")
        quiet.add_argument(
            "--stood-still",
            action="store_true",
            help="no worker has run since the backup, so nothing can be done twice: the portal goes on at once",
        )
        parser.add_argument(
            "--identity", type=Path, metavar="FILE", help="the key of an archive that `age` has encrypted"
        )

    def handle(self, *args: Any, file: Path, identity: Path | None, **options: Any) -> None:
        for given in filter(None, (file, identity)):
            refuse_closed(given)
        key = str(identity.absolute()) if identity else ""
        asked = {name: options[name] for name in ("replace", "drill", "stood_still")}
        with as_owner():
            kept = restore(file.absolute(), key, say=self.say, **asked)
        self.say(
            f"The portal is restored. What it had before is kept for {KEPT.days} days as the database “{kept}”; to"
            f" delete that now: runuser -u portal-owner -- dropdb {kept}"
        )
        if options["drill"]:
            self.say("This copy is for a drill: it emails nobody and does nothing by the clock, for ever.")
        elif not options["stood_still"]:
            self.say("It emails nobody and does nothing by the clock yet. Look at it, then: portal resume")

    def say(self, words: str) -> None:
        """At once, for it may take minutes."""
        self.stdout.write(words)
        self.stdout.flush()


def refuse_closed(file: Path) -> None:
    """Raises CommandError where we may not read it: root has called, and the tables' owner restores."""
    try:
        file.open("rb").close()
    except PermissionError as error:
        user = os.environ.get("USER", os.geteuid())
        copying = f"install --owner={user} --mode=600 {file} {settings.BACKUP_DIR}/"
        raise CommandError(
            f"{file} may not be read by “{user}”, who restores. Copy it, and name the copy: {copying}"
        ) from error
