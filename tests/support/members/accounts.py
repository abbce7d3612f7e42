"""Logging in with a password, an emailed code or a one-time link."""

import re
from io import StringIO

from django.core.management import call_command
from django.test import Client
from django.urls import reverse

from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail
from tests.support import factories

ASK = "/paskyra/login/code/"
ENTER = "/paskyra/login/code/confirm/"
NEW = "nauja@example.org"
ONA = "ona@example.org"


def confirm_access(client, user, start="/paskyra"):
    """Log in and reauthenticate with the password, as every change to an account requires."""
    client.force_login(user)
    client.post(f"{start}/reauthenticate/", {"password": factories.PASSWORD})


def link(mail):
    """Return the path of the email's first link to an account page."""
    return require_not_none(re.search(r"https?://[^/\s]+(/\S*(?:paskyra|account)/\S+)", mail.text))[1]


def code_in(text: str) -> str:
    """Return the code that is on a line by itself in the text of an email."""
    return require_not_none(re.search(r"^([A-Z0-9]{3,}-?[A-Z0-9]+)\r?$", text, re.M))[1]


def code_for(address: str) -> str:
    """Return the code in the latest email to this email address."""
    return code_in(OutgoingMail.objects.filter(to=address).latest("pk").text)


def by_code(address: str, client: Client | None = None, after: str = "") -> Client:
    """Log in with an emailed code and return the client. `after` is the URL to go to next."""
    client = client or Client()
    client.post(ASK, {"email": address, "next": after})
    client.post(ENTER, {"code": code_for(address), "next": after})
    return client


def create_coordinator(address: str = ONA, **options) -> tuple[str, str]:
    """Run the command and return its message and the path of the link that it prints."""
    out = StringIO()
    call_command("create_coordinator", address, stdout=out, **options)
    *said, link = out.getvalue().splitlines()
    return " ".join(said), link.removeprefix("http://127.0.0.1:8000")


def is_logged_in(client: Client) -> bool:
    return client.get(reverse("my-details")).status_code == 200
