"""Which account an email address belongs to.

An additional email address counts only once it is verified, so nobody gains anything by adding someone else's address
to their own account.
"""

from collections.abc import Callable

from allauth.account.models import EmailAddress
from django.db import transaction
from django.db.models import Q, QuerySet
from django.db.models.functions import Lower
from django.utils import timezone

from cluster_portal.base.database import lock_table
from cluster_portal.base.text.cleaning import canonical_email_address
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, MemberInvitation, Representative, User
from members.people.names import names_somebody_else

# Hooks that move data stored by email address to a user's new address. Each is called with the old and the new address.
# `contents.py` fills the list.
MOVED_ALONG: list[Callable[[str, str], None]] = []
# The emails of these topics prove that somebody reads a mailbox, or warn its reader, so they never go to another.
MAILBOX_TOPICS = ("", "account", "subscription", "registration")


def move_data_to_new_address(old: str, new: str) -> None:
    """Move data stored under the email address `old`, such as subscriptions, to the address `new`."""
    for move in MOVED_ALONG:
        move(old, new)


@transaction.atomic
def move_contact_entries(old: str, new: str, *, under_any_name: bool = False) -> None:
    """Let contact entries and their invitations follow a representative, so that the old mailbox loses its access.

    Only the coordinator changes the entry of a person without a role, because it would give the new address access.
    """
    lock_table(Member)
    roles = Representative.objects.filter(user__email__in=[old.lower(), new.lower()])
    listed = roles.filter(member__contact_email__iexact=old).select_related("member", "user")
    member_pks = [
        role.member_id
        for role in listed
        if under_any_name or not names_somebody_else(role.member.contact_name, role.user)
    ]
    members = Member.objects.filter(pk__in=member_pks)
    unanswered = MemberInvitation.objects.filter(organisation__in=members, accepted_at=None, revoked_at=None)
    mailbox = canonical_email_address(new)
    already_invited = unanswered.filter(mailbox=mailbox).exclude(email__iexact=old).values("organisation")
    theirs = unanswered.filter(email__iexact=old)
    theirs.filter(organisation__in=already_invited).update(revoked_at=timezone.now())
    theirs.update(email=new, mailbox=mailbox)
    members.update(contact_email=new)


def readdress_queued_emails(old: str, new: str) -> None:
    """Send the queued emails of a person who has changed their own address to the new one.

    A mailbox that remains a member's contact address keeps them, because they may be meant for another of its readers.
    """
    if Member.objects.filter(contact_email__iexact=old).exists():
        return
    queued = OutgoingMail.objects.filter(to__iexact=old, status=OutgoingMail.Status.QUEUED)
    pks = [pk for pk, topic in queued.values_list("pk", "topic") if topic.partition(":")[0] not in MAILBOX_TOPICS]
    queued.filter(pk__in=pks).update(to=new)


def users_with_address(address: str) -> QuerySet[User]:
    """Return the users who have this email address as their primary or as another verified address."""
    confirmed = EmailAddress.objects.filter(email__iexact=address, verified=True)
    return User.objects.filter(Q(email__iexact=address) | Q(pk__in=confirmed.values("user")))


def current_and_past_addresses(user: User) -> set[str]:
    """Return the user's primary, verified and earlier email addresses, in lower case.

    An earlier address is left out if it has passed to another representative, contact person or desk colleague.
    """
    confirmed = EmailAddress.objects.filter(user=user, verified=True).values_list("email", flat=True)
    in_use = User.objects.filter(Q(representations__isnull=False) | Q(is_staff=True)).exclude(pk=user.pk)
    changes = user.account_changes.exclude(old_address__in=in_use.values("email"))
    earlier = set(changes.values_list(Lower("old_address"), flat=True)) - {user.email.lower()}
    contacts = Member.objects.annotate(contact=Lower("contact_email")).filter(contact__in=earlier)
    for address, name in contacts.values_list("contact", "contact_name"):
        if names_somebody_else(name, user):
            earlier.discard(address)
    return {address.lower() for address in (user.email, *confirmed, *earlier)}


def delete_unverified_address(address: str) -> None:
    """Remove an email address from the accounts that added it as an extra address but never verified it.

    The person who is entering the address now may be its real owner.
    """
    EmailAddress.objects.filter(email=address.lower(), verified=False).exclude(user__email=address.lower()).delete()


def may_staff_correct_address(user: User) -> bool:
    """Return whether staff may replace the user's email address in the admin, for example to fix a typo.

    Return False if the user has ever logged in, has verified an address, is staff, or is a founder's voter. A voter's
    address must stay because the emails that announced the appointment identified the voter by it.
    """
    if user.last_login or EmailAddress.objects.filter(user=user, verified=True).exists():
        return False
    if user.is_staff:
        return False
    return not user.representations.filter(role=Representative.Role.VOTER).exists()
