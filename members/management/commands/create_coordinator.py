"""Gives a person desk access and prints a one-time log-in link. It sends no email."""

from argparse import ArgumentParser
from datetime import timedelta
from typing import Any

from django.core.exceptions import PermissionDenied, ValidationError
from django.core.management.base import CommandError
from django.core.validators import validate_email
from django.utils import timezone

from cluster_portal.base.text.cleaning import clean_email_address
from cluster_portal.desk.permissions import staff_with_access
from cluster_portal.operations.command import ServerCommand
from members.accounts.desk_access import grant_desk_access
from members.accounts.one_time_link import LINK_LIFETIME_SECONDS, issue_log_in_url
from members.models import User


class Command(ServerCommand):
    help = (
        "Makes an account that works at the coordinator's desk, or finds it, and prints a link that lets its person in"
        " once within 24 hours, without an email. The first account becomes the portal's administrator."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("address", help="the person's email address")
        parser.add_argument(
            "--administrator", action="store_true", help="make this one an administrator too, as the first one is"
        )
        parser.add_argument("--if-no-staff", action="store_true", help="change nothing if anybody works at the desk")

    def handle(self, *args: Any, address: str, administrator: bool, if_no_staff: bool, **options: Any) -> None:
        """Give the account with this email address staff access, creating it if needed, and print a log-in link."""
        if if_no_staff and (staff := staff_with_access()):
            addresses = ", ".join(person.email for person in staff)
            self.stdout.write(f"Nobody was given access, because the portal already has staff: {addresses}.")
            self.stdout.write("For a one-time log-in link, run “portal create-coordinator ADDRESS” with one of these.")
            return
        address = clean_email_address(address).lower()
        try:
            validate_email(address)
        except ValidationError as error:
            raise CommandError(f"“{address}” is no email address: write it as in ona@example.org.") from error
        try:
            person = grant_desk_access(address, as_administrator=administrator)
        except PermissionDenied as refusal:
            raise CommandError(refusal) from None
        link = issue_log_in_url(person)
        until = timezone.localtime(timezone.now() + timedelta(seconds=LINK_LIFETIME_SECONDS))
        self.stdout.write(f"{person.email} {_describe_access(person)}")
        self.stdout.write(f"This link lets them in once, until {until:%Y-%m-%d %H:%M}; earlier ones no longer work:")
        self.stdout.write(link)


def _describe_access(person: User) -> str:
    """Say what the person may do, in words that follow their email address."""
    if person.is_superuser:
        return "is an administrator of the portal: they may do everything, and let others in."
    areas = ", ".join(person.desk_areas) or "nothing yet"
    return (
        f"works at the coordinator’s desk, on: {areas}. The lead coordinator changes that at the desk, under"
        " Settings, Colleagues."
    )
