"""The base class of the management commands for the server administrator."""

import os
import re
from pathlib import Path
from typing import Any

from botocore.exceptions import BotoCoreError, ClientError
from django.core.management import BaseCommand, CommandError
from django.db import DatabaseError

from cluster_portal.base.uploads.files import NoStorage


class ServerCommand(BaseCommand):
    """A command that reports a failure of the database, disk or bucket in one sentence instead of a traceback."""

    def execute(self, *args: Any, **options: Any) -> str | None:
        try:
            return super().execute(*args, **options)
        except (DatabaseError, OSError, NoStorage, BotoCoreError, ClientError) as error:
            reason = describe_failure(error)
            raise CommandError(f"It failed, and nothing is lost: {reason}. Try again once that is solved.") from error


def describe_failure(error: Exception) -> str:
    """Return the cause in one line, without a full stop."""
    first_line = str(error.__cause__ or error).strip().partition("\n")[0] or repr(error)
    return re.sub(r"^\[Errno \d+\] ", "", first_line).removesuffix(".")


def check_readable(file: Path, own_folder: Path) -> None:
    """Raise CommandError with advice if this process may not read the file.

    That happens easily, because root starts a command but it runs as one of the portal's system users.
    """
    try:
        file.open("rb").close()
    except PermissionError as error:
        user = os.environ.get("USER", os.geteuid())
        copying = f"install --owner={user} --mode=600 {file} {own_folder}/"
        raise CommandError(
            f"{file} may not be read by “{user}”, who runs this command. Copy it, and name the copy: {copying}"
        ) from error
