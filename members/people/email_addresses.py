"""Which account an email address belongs to.

An additional email address counts only once it is verified, so nobody gains anything by adding someone else's address
to their own account.
"""

from collections.abc import Callable
from datetime import timedelta

from allauth.account.models import EmailAddress
from django.contrib.admin.models import CHANGE, LogEntry
from django.db import transaction
from django.db.models import Q, QuerySet
from django.db.models.functions import Lower
from django.utils import timezone
from django.utils.translation import gettext_noop

from cluster_portal.base.database import lock_table
from cluster_portal.base.text.cleaning import canonical_email_address
from cluster_portal.mail.models import OutgoingMail, Subscription
from members.models import AccountChange, Member, MemberInvitation, Representative, User
from members.people.names import may_be_same_person, names_somebody_else

# Hooks that move data stored by email address to a user's new address. Each is called with the old and the new address.
# `contents.py` fills the list.
MOVED_ALONG: list[Callable[[str, str], None]] = []
# Hooks that move back what `MOVED_ALONG` finds only by the account's name, which an intruder may have changed too. Each
# is called with the change that is being undone and an address that the account has had since.
MOVED_BACK: list[Callable[[AccountChange, str], None]] = []
CONTACT_FOLLOWED = gettext_noop("The contact person changed their email address.")
# A change of an account is recorded just after it is made, so its effects can be slightly older than its record.
RECORDING_DELAY = timedelta(minutes=1)
# The emails of these topics prove that somebody reads a mailbox, or warn its reader, so they never go to another.
MAILBOX_TOPICS = ("", "account", "subscription", "registration")


def move_data_to_new_address(old: str, new: str) -> None:
    """Move data stored under the email address `old`, such as subscriptions, to the address `new`."""
    for move in MOVED_ALONG:
        move(old, new)


@transaction.atomic
def move_contact_entries(old: str, new: str) -> list[Representative]:
    """Let contact entries follow a representative, and return one of the person's roles in each of those members.

    Only the coordinator changes the entry of a person without a role, because it would give the new address access.
    """
    lock_table(Member)
    roles = Representative.objects.filter(user__email__in=[old.lower(), new.lower()])
    listed = roles.filter(member__contact_email__iexact=old).select_related("member", "user")
    own = {role.member_id: role for role in listed if not names_somebody_else(role.member.contact_name, role.user)}
    readdress_contact_entries(list(own), old, new)
    return list(own.values())


@transaction.atomic
def move_and_log_contact_entries(old: str, new: str) -> None:
    """Move the contact entries of a person who has changed their own address, and say so in the members' timelines."""
    for role in move_contact_entries(old, new):
        LogEntry.objects.log_actions(role.user_id, [role.member], CHANGE, CONTACT_FOLLOWED)


def restore_contact_entries(change: AccountChange, abandoned: str) -> None:
    """Move back the contact entries that the log says have followed the account, whatever its name is by now."""
    moves = LogEntry.objects.filter(
        user=change.user_id, change_message=CONTACT_FOLLOWED, action_time__gte=change.changed_at - RECORDING_DELAY
    )
    member_pks = [int(pk) for pk in moves.values_list("object_id", flat=True) if pk]
    readdress_contact_entries(member_pks, abandoned, change.old_address)


def readdress_contact_entries(member_pks: list[int], old: str, new: str) -> None:
    """Replace the address in these members' contact entries and invitations. The caller must lock the members."""
    members = Member.objects.filter(pk__in=member_pks, contact_email__iexact=old)
    unanswered = MemberInvitation.objects.filter(organisation__in=members, accepted_at=None, revoked_at=None)
    mailbox = canonical_email_address(new)
    already_invited = unanswered.filter(mailbox=mailbox).exclude(email__iexact=old).values("organisation")
    theirs = unanswered.filter(email__iexact=old)
    theirs.filter(organisation__in=already_invited).update(revoked_at=timezone.now())
    theirs.update(email=new, mailbox=mailbox)
    members.update(contact_email=new)


def stays_at_mailbox(name: str, old: str, new: str) -> bool:
    """Return whether the name may be that of another reader of the shared mailbox that an account is leaving."""
    if not _names_another_person(name, old, new):
        return False
    readers = _other_readers(old, new)
    if _is_undo(old):
        # The account has brought its colleagues' registrations along, and an intruder may have renamed it.
        return any(may_be_same_person(reader, name) for reader in readers)
    return bool(readers)


def move_subscriptions(old: str, new: str) -> None:
    """Give the new address the choices of emails. A shared mailbox keeps them too, as any reader may have made them."""
    choices = Subscription.objects.filter(address=old.lower())
    for refusal in choices.filter(wanted=False):
        # The new address's own choices take priority, but not over a later refusal.
        older = Subscription.objects.filter(announcement=refusal.announcement, changed_at__lt=refusal.changed_at)
        older.filter(address=new.lower(), wanted=True).delete()
    if not _other_readers(old, new):
        Subscription.objects.move(old, new)
        return
    for choice in choices:
        values = {"wanted": choice.wanted, "language": choice.language}
        Subscription.objects.get_or_create(address=new.lower(), announcement=choice.announcement, defaults=values)


def _is_undo(old: str) -> bool:
    # A change saves the account's new address before its data moves, and an undo saves it afterwards.
    return User.objects.filter(email=old.lower()).exists()


def _other_readers(old: str, new: str) -> list[str]:
    """Return the names of the contact persons who share the old mailbox with the account."""
    contacts = Member.objects.filter(contact_email__iexact=old).values_list("contact_name", flat=True)
    return [contact for contact in contacts if _names_another_person(contact, old, new)]


def _names_another_person(name: str, old: str, new: str) -> bool:
    return any(names_somebody_else(name, user) for user in User.objects.filter(email__in=[old.lower(), new.lower()]))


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
