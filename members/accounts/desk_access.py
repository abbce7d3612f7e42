"""Giving access to the desk on the word of whoever controls the portal's machine, without an email."""

from allauth.account.models import EmailAddress
from django.core.exceptions import PermissionDenied
from django.db import transaction

from cluster_portal.base.database import lock_table
from cluster_portal.desk.permissions import DeskArea, is_coordinator
from members.accounts.attempts import find_user_by_email
from members.accounts.log_in_by_code import get_or_create_verified_user
from members.models import Representative, User
from members.people.email_addresses import delete_unverified_address


@transaction.atomic
def grant_desk_access(address: str, *, as_administrator: bool) -> User:
    """Find or create the account with this email address, mark the address as verified, and give it staff access.

    An account that is not yet staff gets permanent access to all work areas. It also becomes a superuser if
    `as_administrator` is true or there is no active superuser yet. Raise PermissionDenied if it is closed.
    """
    # All code that changes permissions locks the table of roles before any account, to avoid deadlocks.
    lock_table(Representative)
    delete_unverified_address(address)
    account = find_user_by_email(address) or get_or_create_verified_user(address)
    person = User.objects.select_for_update().get(pk=account.pk)
    if not person.is_active:
        raise PermissionDenied(f"The account of {address} is closed: open it at the desk, or choose another address.")
    EmailAddress.objects.filter(user=person, email=address).update(verified=True)
    if as_administrator or not User.objects.filter(is_superuser=True, is_active=True).exists():
        person.is_superuser = True
    if person.is_superuser or not is_coordinator(person):
        person.is_staff = True
        person.desk_areas = DeskArea.values
        person.desk_until = None
    person.save(update_fields=["is_superuser", "is_staff", "desk_areas", "desk_until"])
    return person
