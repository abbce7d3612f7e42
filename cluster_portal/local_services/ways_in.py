"""What a local portal prints about logging in without demo accounts, and about running its commands."""

import io
import os
import shlex
import sys

from django.apps import apps
from django.conf import settings
from django.contrib.auth import get_user_model
from django.core.management import call_command

from cluster_portal.base.folders import COMMAND, IS_INSTALLED, ROOT
from cluster_portal.local_services.environment import DEFAULT_PORT
from cluster_portal.local_services.folder import command_for_folder


def describe_trial() -> str:
    """Return the lines that lead into a trial. Their links are new, and those of the last start stop working."""
    output = io.StringIO()
    call_command("trial_links", stdout=output)
    restart = command_for_folder(settings.DATA_DIR, f"{COMMAND} run")
    # The links in the emails that the trial has written need the same port.
    port = os.environ.get("PORT")
    if port and port != DEFAULT_PORT:
        restart = f"PORT={port} {restart}"
    return f"{output.getvalue()}{describe_first_log_in()}Next time, start it with: {restart}\n"


def describe_first_log_in() -> str:
    """Return the lines with the command that lets the first person into the desk, or "" if none is needed."""
    if not apps.get_model("identity", "Identity").objects.exists():
        return ""
    if get_user_model().objects.filter(is_staff=True, is_active=True, is_demo=False).exists():
        return ""
    command = local_command("create_coordinator you@example.org")
    return f"To log in, run this in another terminal, with your own email address:\n  {command}\n"


def local_command(arguments: str) -> str:
    """Return the shell command that runs a management command on this local portal."""
    manage = COMMAND
    if not IS_INSTALLED:
        manage = shlex.join([sys.executable, str(ROOT / "manage.py")])
    return command_for_folder(settings.DATA_DIR, f"{manage} {arguments}")
