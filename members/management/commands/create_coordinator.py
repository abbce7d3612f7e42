"""Gives a person desk access and prints a one-time log-in link. It sends no email."""

from argparse import ArgumentParser
from datetime import timedelta
from typing import Any

from allauth.account.models import EmailAddress
from django.core.exceptions import ValidationError
from django.core.management.base import CommandError
from django.core.validators import validate_email
from django.db import transaction
from django.utils import timezone

from cluster_portal.base.database import lock_table
from cluster_portal.base.text.cleaning import clean_email_address
from cluster_portal.desk.permissions import DeskArea, is_coordinator
from cluster_portal.operations.command import ServerCommand
from members.accounts.attempts import find_user_by_email
from members.accounts.log_in_by_code import get_or_create_verified_user
from members.accounts.one_time_link import LINK_LIFETIME_SECONDS, issue_log_in_url
from members.models import Representative, User
from members.people.email_addresses import delete_unverified_address


class Command(ServerCommand):
    help = (
        "Makes an account that works at the coordinator's desk, or finds it, and prints a link that lets its person in"
        " once within 24 hours, without an email. The first account becomes the portal's administrator."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Add the email address argument and the `--administrator` flag."""
        parser.add_argument("address", help="the person's email address")
        parser.add_argument(
            "--administrator", action="store_true", help="make this one an administrator too, as the first one is"
        )

    def handle(self, *args: Any, address: str, administrator: bool, **options: Any) -> None:
        """Give the account with this email address staff access, creating it if needed, and print a log-in link."""
        address = clean_email_address(address).lower()
        try:
            validate_email(address)
        except ValidationError as error:
            raise CommandError(f"“{address}” is no email address: write it as in ona@example.org.") from error
        person, description = grant_desk_access(address, as_administrator=administrator)
        link = issue_log_in_url(person)
        until = timezone.localtime(timezone.now() + timedelta(seconds=LINK_LIFETIME_SECONDS))
        self.stdout.write(f"{person.email} {description}")
        self.stdout.write(f"This link lets them in once, until {until:%Y-%m-%d %H:%M}; earlier ones no longer work:")
        self.stdout.write(link)


@transaction.atomic
def grant_desk_access(address: str, *, as_administrator: bool) -> tuple[User, str]:
    """Find or create the account with this email address, mark the address as verified, and give it staff access.

    An account that is not yet staff gets permanent access to all work areas. It also becomes a superuser if
    `as_administrator` is true or there is no active superuser yet. Return the account and a sentence that describes its
    permissions. Raise CommandError if the account is closed.
    """
    # All code that changes permissions locks the table of roles before any account, to avoid deadlocks.
    lock_table(Representative)
    delete_unverified_address(address)
    account = find_user_by_email(address) or get_or_create_verified_user(address)
    person = User.objects.select_for_update().get(pk=account.pk)
    if not person.is_active:
        raise CommandError(f"The account of {address} is closed: open it at the desk, or choose another address.")
    EmailAddress.objects.filter(user=person, email=address).update(verified=True)
    if as_administrator or not User.objects.filter(is_superuser=True, is_active=True).exists():
        person.is_superuser = True
    if person.is_superuser or not is_coordinator(person):
        person.is_staff = True
        person.desk_areas = DeskArea.values
        person.desk_until = None
    person.save(update_fields=["is_superuser", "is_staff", "desk_areas", "desk_until"])
    if person.is_superuser:
        return person, "is an administrator of the portal: they may do everything, and let others in."
    areas = ", ".join(person.desk_areas) or "nothing yet"
    description = (
        f"works at the coordinator’s desk, on: {areas}. The lead coordinator changes that at the desk, under"
        " Settings, Colleagues."
    )
    return person, description
