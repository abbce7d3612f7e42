"""What a local portal without demo accounts prints about logging in."""

import io
import os

from django.apps import apps
from django.conf import settings
from django.contrib.auth import get_user_model
from django.core.management import call_command

from cluster_portal.base.folders import COMMAND, command_for_folder, local_command
from cluster_portal.local_services.environment import DEFAULT_PORT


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
    command = local_command(settings.DATA_DIR, "create_coordinator you@example.org")
    return f"To log in, run this in another terminal, with your own email address:\n  {command}\n"
