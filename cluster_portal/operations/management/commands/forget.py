"""Erases the email address of a person who has no account."""

from argparse import ArgumentParser
from typing import Any

from allauth.account.models import EmailAddress
from django.conf import settings
from django.contrib.auth import get_user_model
from django.core.management import CommandError
from django.urls import reverse

from cluster_portal.base.erased import FORGOTTEN
from cluster_portal.desk.models import Note
from cluster_portal.mail import outbox
from cluster_portal.operations.command import ServerCommand
from cluster_portal.operations.retention import FORGET_ADDRESS


class Command(ServerCommand):
    help = (
        "Wipes the address of somebody without an account, such as a subscriber or a guest of an event, from emails,"
        " subscriptions, registrations, members' contact and billing details, applications, invitations and the"
        " results of imports, and deletes the prospect that has it. It lists the other notes that hold the address,"
        " but does not change them. People with an account are erased at the desk."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("address")

    def handle(self, *args: Any, address: str, **options: Any) -> None:
        """Erase an email address from stored emails, subscriptions and registrations.

        Raise CommandError if it belongs to an account, because such a person is erased in the admin.
        """
        if not address:
            # It would match every record that has no address.
            raise CommandError("The address is empty.")
        users = get_user_model().objects.filter(email__iexact=address)
        if users.exists() or EmailAddress.objects.filter(email__iexact=address).exists():
            raise CommandError(
                f"{address} has an account: erase the person at the desk, on their page, “Erase personal data”."
            )
        for forget in FORGET_ADDRESS:
            forget(address)
        outbox.erase_email_address(address, FORGOTTEN)
        self.stdout.write(f"Emails, subscriptions, registrations and contact details no longer name {address}.")
        for note in Note.objects.mentioning(address):
            url = settings.SITE_URL + reverse("admin:desk_note_change", args=[note.pk])
            self.stdout.write(
                f"A note on {note.record} still names it. Ask the coordinator to edit or remove it: {url}"
            )
