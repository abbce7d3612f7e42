"""Changing and checking who gets a member's pages and emails."""

from allauth.account.models import EmailAddress
from django.test import Client
from django.urls import reverse

from members.accounts.undoing_changes import undo_change_url
from members.mail.mailings import recipients_by_member
from members.models import Member, Representative, User
from members.people.represented import addresses_with_member_access, members_of_address, members_represented_by
from tests.support import factories


def represent(member: Member, who: str, role: str = "editor", **fields) -> User:
    address = f"{who}@example.org"
    person = User.objects.filter(email=address).first() or factories.person(address, **fields)
    Representative.objects.create(member=member, user=person, role=role)
    return person


def with_access(member: Member) -> set[str]:
    """Return the email addresses that get the member's emails, after checking that exactly those have page access."""
    [(member, recipients)] = recipients_by_member(Member.objects.filter(pk=member.pk)).items()
    emailed = {to.email.lower() for to in recipients}
    known = {member.email, member.contact_email, *EmailAddress.objects.values_list("email", flat=True)}
    assert {address.lower() for address in known if member in members_represented_by(address)} == emailed
    assert {address.lower() for address in known if member in members_of_address(address).active} == emailed
    assert addresses_with_member_access() == emailed
    return {address.partition("@")[0] for address in emailed}


def undo_move(person: User, index: int = 0) -> None:
    """Undo a change of the person's address, by default the first, through its emailed link."""
    client = Client()
    change = person.account_changes.filter(what="email_changed").order_by("pk")[index]
    assert client.post(client.get(undo_change_url(change))["Location"]).status_code == 302


def move_account(who: str, to: str, is_shared: str = "") -> None:
    """Replace the email address of `who`'s account, acting as that user. `is_shared` answers whether others read it."""
    client = Client()
    client.post(reverse("account_login"), {"login": f"{who}@example.org", "password": factories.PASSWORD})
    EmailAddress.objects.create(
        user=User.objects.get(email=f"{who}@example.org"), email=f"{to}@example.org", verified=True
    )
    answer = {"is_shared": is_shared} if is_shared else {}
    client.post(reverse("account_email"), {"action_primary": "", "email": f"{to}@example.org", **answer})
    assert not EmailAddress.objects.filter(email=f"{who}@example.org").exists()
