"""Lets a restored portal send emails and run tasks again."""

import sys
from argparse import ArgumentParser
from typing import Any

from django.core.management import CommandError

from cluster_portal.base.restored import restored_copy
from cluster_portal.operations.backup.replaced import find_replaced_databases
from cluster_portal.operations.backup.resuming import PLANNERS, Evidence, describe_backlog, resume
from cluster_portal.operations.command import ServerCommand


class Command(ServerCommand):
    help = "Lets a restored portal email people and act by the clock again; says first what will happen, and asks."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--yes", action="store_true", help="do not ask, and fail if a vote may have ended")
        parser.add_argument(
            "--discard-mail",
            action="store_true",
            help="discard the emails that waited when the backup was made, for they were probably sent",
        )

    def handle(self, *args: Any, yes: bool, discard_mail: bool, **options: Any) -> None:
        """List the emails and work waiting in a restored portal, ask for confirmation, and let its tasks run again.

        `yes` skips the confirmation. `discard_mail` discards the emails that were queued before the backup. Raise
        CommandError if the user declines, or if the restore was only for practice (--drill).
        """
        copy = restored_copy()
        if copy is None:
            self.stdout.write("This portal is not quiet: there is nothing to resume.")
            return
        if copy.is_drill:
            raise CommandError(
                "This copy was restored for a drill and never resumes: restore the backup without --drill."
            )
        databases = find_replaced_databases(copy.backed_up_at)
        evidence = Evidence(databases, _refuse_to_guess if yes else _ask)
        repairs = [repair for plan in PLANNERS for repair in plan(evidence)]
        for database in databases:
            self.stdout.write(f"The replaced database “{database.name}” was read.")
        self.stdout.write("When the portal resumes, these go out or are done:")
        for line in describe_backlog(copy, repairs):
            self.stdout.write(f"  {line}")
        self.stdout.write(
            "Anybody else who was removed or erased after the backup is back, with their access and emails: remove them"
            " again first. The coordinator gets tasks at the desk that say what else to repeat."
        )
        if not yes:
            print("Resume? [y/N] ", end="", flush=True)
            yes = sys.stdin.readline().strip().lower() in ("y", "yes")
        if not yes:
            raise CommandError("The portal stays quiet. To resume without being asked: --yes.")
        for warning in resume(copy, repairs, discard_backed_up_emails=discard_mail):
            self.stdout.write(f"Warning: {warning}")
        self.stdout.write("The portal has resumed.")


def _ask(question: str) -> bool:
    print(f"{question} [y/n] ", end="", flush=True)
    answer = sys.stdin.readline().strip().lower()
    if answer not in ("y", "yes", "n", "no"):
        raise CommandError("The portal stays quiet. Ask the coordinator, run this command again, and answer y or n.")
    return answer in ("y", "yes")


def _refuse_to_guess(question: str) -> bool:
    raise CommandError(f"{question} Ask the coordinator, and run this command without --yes. The portal stays quiet.")
