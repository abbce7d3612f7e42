"""The consequences when someone loses access for a member (see `represented.py`).

That happens when a membership stops being active, a representative is removed, or the contact email address is
replaced. Higher apps then free event places, delete proposed posts and recall emails, through the two lists of hooks
that `contents.py` fills.

Callers must lock the members table before they call a function here that changes data.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from django.db.models import QuerySet
from django.db.models.functions import Lower
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.text.cleaning import bare_words
from cluster_portal.mail.models import OutgoingMail
from members.emails import invitation_key
from members.models import Member, MemberInvitation, Representative, User
from members.people.addresses import addresses_ever
from members.people.represented import listed_address


@dataclass(frozen=True)
class Loss:
    """A loss of access: these email addresses, in lower case, lose their access for the member.

    The addresses belong to one person, called `name`, unless the whole membership stops being active. If that person
    keeps access under a `new_address`, their event places move to it. `member_leaves` tells the end of a membership
    from its suspension.
    """

    member: Member
    addresses: set[str]
    name: str = ""
    is_whole_membership: bool = False
    member_leaves: bool = False
    new_address: str = ""


# Hooks that return sentences about what a loss will do. They change nothing.
PREVIEWS: list[Callable[[Loss], list[str]]] = []
# Hooks that apply a loss, in the transaction that causes it.
CONSEQUENCES: list[Callable[[Loss], None]] = []


def loss_of_membership(member: Member, *, leaves: bool = False) -> Loss:
    """Return a `Loss` that lists the email addresses that lose access if this membership stops being active.

    They are the member's contact and public addresses and those of its representatives. Pass `leaves` if the membership
    ends and is not merely suspended. Nothing is changed.
    """
    named = [member.contact_email, member.email, *member.representatives.values_list("user__email", flat=True)]
    addresses = {address.lower() for address in named if address}
    return Loss(member, addresses, is_whole_membership=True, member_leaves=leaves)


def loss_of_person(member: Member, person: User) -> Loss:
    """Return a `Loss` that describes the person losing members-only access through this member.

    It lists all email addresses that the person has or had. Nothing is changed.
    """
    return Loss(member, addresses_ever(person), person.get_full_name())


def preview(loss: Loss) -> list[str]:
    """Return sentences that say what a loss of members-only access would cause, such as freed event places.

    Nothing is changed.
    """
    return [sentence for describe in PREVIEWS for sentence in describe(loss)]


def preview_of_removal(member: Member, person: User) -> list[str]:
    """Return sentences that describe what removing the person from the member will do."""
    loss = loss_of_person(member, person)
    sentences = preview(loss)
    if member.contact_email.lower() in loss.addresses:
        sentences.insert(0, contact_cleared(member))
    return sentences


def contact_cleared(member: Member) -> str:
    """Return the sentence for users that says a person's details are cleared from the member's contact fields.

    Nothing is changed.
    """
    message = _("This person’s name, email address and phone are cleared from the contact entry of “%(member)s”.")
    return message % {"member": member}


def shut_out(loss: Loss) -> None:
    """Free the event places and cancel the unsent members-only emails of people who have lost access.

    `loss` names the member and their email addresses. The hooks in CONSEQUENCES do the work.
    """
    # An event registration in progress has locked this row. Waiting for it lets the hooks see that registration.
    Member.objects.select_for_update().get(pk=loss.member.pk)
    for carry_out in CONSEQUENCES:
        carry_out(loss)


def _person_removed(member: Member, person: User) -> list[str]:
    """Clean up after a person's removal from a member, and return sentences that say what was done.

    This clears their details from the member's contact fields, revokes the pending invitations to them, frees their
    event places and cancels their unsent members-only emails.
    """
    sentences = preview_of_removal(member, person)
    clear_contact(with_contact_person(person).filter(pk=member.pk))
    loss = loss_of_person(member, person)
    # An invitation from before the removal would let the person back in.
    invitations = MemberInvitation.objects.filter(organisation=member, accepted_at=None, revoked_at=None)
    theirs = invitations.alias(address=Lower("email")).filter(address__in=loss.addresses)
    OutgoingMail.objects.filter(series__in=[invitation_key(invitation) for invitation in theirs]).recall()
    theirs.update(revoked_at=timezone.now())
    shut_out(loss)
    return sentences


@contextmanager
def removing(roles: QuerySet[Representative]) -> Iterator[list[str]]:
    """Wrap a `with` block that changes `roles`, and clean up after people who lose their last role in a member.

    Their contact details are cleared, their pending invitations are revoked and their event places are freed. The
    yielded list is filled on exit with sentences that say what was done.
    """
    done: list[str] = []
    before = {(role.member, role.user) for role in roles.select_related("member", "user")}
    yield done
    remaining = set(roles.values_list("member", "user"))
    for member, person in before:
        if (member.pk, person.pk) not in remaining:
            done += _person_removed(member, person)


def account_closed(person: User) -> list[str]:
    """Clean up after a closed account in every member that has it as a representative or contact person.

    The person's contact details are cleared, their pending invitations are revoked and their event places are freed.
    Return sentences that say what was done.
    """
    members = Member.objects.filter(pk__in=person.representations.values("member")) | with_contact_person(person)
    return [sentence for member in members for sentence in _person_removed(member, person)]


def contact_replaced(member: Member, address: str, name: str) -> list[str]:
    """Free the event places and cancel the unsent members-only emails of a member's previous contact person.

    `address` and `name` are the previous contact details. Return sentences that say what the person lost.

    The list is empty in two further cases. If `address` still has access through the member, nothing happens. If only
    the address has changed and the name is the same, the places move to the new address.
    """
    if not address or _still_belongs_to(member, address):
        return []
    is_same_person = name and member.contact_email and bare_words(name) == bare_words(member.contact_name)
    if is_same_person:
        shut_out(Loss(member, addresses={address.lower()}, name=name, new_address=member.contact_email.lower()))
        return []
    loss = Loss(member, addresses={address.lower()}, name=name)
    sentences = preview(loss)
    shut_out(loss)
    return sentences


def _still_belongs_to(member: Member, address: str) -> bool:
    """Return whether the email address has access through the member, or will have it again after a suspension."""
    if member.representatives.filter(user__email__iexact=address, user__is_active=True).exists():
        return True
    return listed_address(member).lower() == address.lower()


def with_contact_person(person: User) -> QuerySet[Member]:
    """Return the members whose contact email address is a current or earlier address of the person."""
    named = Member.objects.alias(contact=Lower("contact_email")).filter(contact__in=addresses_ever(person))
    return Member.objects.filter(pk__in=named.values("pk"))


def clear_contact(members: QuerySet[Member]) -> None:
    """Clear the contact person's name, email address and phone number in these members."""
    members.update(contact_name="", contact_email="", contact_phone="")
