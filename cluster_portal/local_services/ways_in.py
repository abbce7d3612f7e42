"""What a local portal without demo accounts prints about logging in."""

import shlex
import sys

from django.conf import settings
from django.urls import reverse

from cluster_portal.base.folders import COMMAND, IS_INSTALLED, ROOT
from cluster_portal.base.locality import has_mailbox
from cluster_portal.local_services.folder import command_for_folder
from members.accounts.one_time_link import issue_log_in_url
from members.accounts.set_up_link import is_unclaimed, issue_set_up_url
from members.models import User


def describe_trial() -> str:
    """Return the lines that lead into a trial. Their links are new, and those of the last start stop working."""
    restart = f"Next time, start it with: {command_for_folder(settings.DATA_DIR, f'{COMMAND} run')}\n"
    if is_unclaimed():
        return f"Set up your cluster: {issue_set_up_url()}\nThe link lasts 24 hours.\n{restart}"
    text = describe_first_log_in()
    for person in User.objects.filter(is_superuser=True, is_active=True).order_by("pk"):
        text += f"Log in as {person.email} (once, within 24 hours): {issue_log_in_url(person)}\n"
    text += (
        f"Anybody can log in with a code from an email: {settings.SITE_URL}{reverse('account_request_login_code')}\n"
    )
    if has_mailbox():
        text += f"No email leaves this computer. Read them here: {settings.SITE_URL}{reverse('demo-mail')}\n"
    return text + restart


def describe_first_log_in() -> str:
    """Return the lines with the command that lets the first person into the desk, or "" if somebody works there."""
    if User.objects.filter(is_staff=True, is_active=True, is_demo=False).exists():
        return ""
    manage = COMMAND
    if not IS_INSTALLED:
        manage = shlex.join([sys.executable, str(ROOT / "manage.py")])
    command = command_for_folder(settings.DATA_DIR, f"{manage} create_coordinator you@example.org")
    return f"To log in, run this in another terminal, with your own email address:\n  {command}\n"
