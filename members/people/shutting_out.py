"""What follows when somebody loses access for a member (see `represented.py`).

That happens when a membership stops being active, a representative is removed, or the contact address is replaced.
The apps above free what these people held, through the two lists that `contents.py` fills. Whoever calls a function
here that changes something has locked the table of members.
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
from members.people.represented import represented_by


@dataclass(frozen=True)
class Loss:
    """These addresses, in lower case, lose their access for the member.

    They belong to one person, who is called `name`, unless the whole membership stops being active. If that person
    keeps their access under a `new_address`, their places follow them there.
    """

    member: Member
    addresses: set[str]
    name: str = ""
    is_whole_membership: bool = False
    new_address: str = ""


# Each describes in sentences what a loss will do. It changes nothing.
PREVIEWS: list[Callable[[Loss], list[str]]] = []
# Each carries a loss out, in the transaction that causes it.
CONSEQUENCES: list[Callable[[Loss], None]] = []


def loss_of_membership(member: Member) -> Loss:
    named = [member.contact_email, member.email, *member.representatives.values_list("user__email", flat=True)]
    return Loss(member, {address.lower() for address in named if address}, is_whole_membership=True)


def loss_of_person(member: Member, person: User) -> Loss:
    return Loss(member, addresses_ever(person), person.get_full_name())


def preview(loss: Loss) -> list[str]:
    return [sentence for describe in PREVIEWS for sentence in describe(loss)]


def preview_of_removal(member: Member, person: User) -> list[str]:
    loss = loss_of_person(member, person)
    sentences = preview(loss)
    if member.contact_email.lower() in loss.addresses:
        sentences.insert(0, contact_cleared(member))
    return sentences


def contact_cleared(member: Member) -> str:
    words = _("This person’s name, email address and phone are cleared from the contact entry of “%(member)s”.")
    return words % {"member": member}


def shut_out(loss: Loss) -> None:
    # A registration that is under way holds this row. Waiting for it lets the consequences see that registration.
    Member.objects.select_for_update().get(pk=loss.member.pk)
    for carry_out in CONSEQUENCES:
        carry_out(loss)


def _person_removed(member: Member, person: User) -> list[str]:
    """Clear the contact entry of a person who no longer acts for the member, and shut them out. Returns
    what was done.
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
    """Shut out those whom the block leaves without any of these roles. The list then says what was done."""
    done: list[str] = []
    before = {(role.member, role.user) for role in roles.select_related("member", "user")}
    yield done
    remaining = set(roles.values_list("member", "user"))
    for member, person in before:
        if (member.pk, person.pk) not in remaining:
            done += _person_removed(member, person)


def account_closed(person: User) -> list[str]:
    """Shut the person out of every member that they represent or are the contact person of. Returns what was done."""
    members = Member.objects.filter(pk__in=person.representations.values("member")) | with_contact_person(person)
    return [sentence for member in members for sentence in _person_removed(member, person)]


def contact_replaced(member: Member, address: str, name: str) -> list[str]:
    """Shut out the member's earlier contact person, unless their address still has access. Returns what was done."""
    if not address or represented_by(address).filter(pk=member.pk).exists():
        return []
    if name and member.contact_email and bare_words(name) == bare_words(member.contact_name):
        shut_out(Loss(member, {address.lower()}, name, new_address=member.contact_email.lower()))
        return []
    loss = Loss(member, {address.lower()}, name)
    sentences = preview(loss)
    shut_out(loss)
    return sentences


def with_contact_person(person: User) -> QuerySet[Member]:
    """The members whose contact address is, or once was, this person's."""
    named = Member.objects.alias(contact=Lower("contact_email")).filter(contact__in=addresses_ever(person))
    return Member.objects.filter(pk__in=named.values("pk"))


def clear_contact(members: QuerySet[Member]) -> None:
    members.update(contact_name="", contact_email="", contact_phone="")
