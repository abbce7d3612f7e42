"""Everybody who has access for a member, and why, as the member's People page and the desk show it."""

from typing import NamedTuple

from django.utils.translation import gettext as _

from members.models import Member
from members.people.represented import listed_address
from members.people.roles import people_of
from members.people.shutting_out import Loss, loss_of_membership, preview


class AccessHolder(NamedTuple):
    name: str
    address: str
    why: str


def listed_access(member: Member) -> AccessHolder | None:
    """The address that has access without being a representative's, if there is one."""
    address = listed_address(member)
    if not address or member.representatives.filter(user__email__iexact=address).exists():
        return None
    if address == member.contact_email:
        return AccessHolder(member.contact_name, address, _("contact address"))
    return AccessHolder("", address, _("public email, used while there is no representative and no contact address"))


def everybody_with_access(member: Member) -> list[AccessHolder]:
    if member.status != Member.Status.ACTIVE:
        return []
    found = []
    for one in people_of(member):
        person = one["person"]
        if person.is_active:
            roles = ", ".join(role.get_role_display() for role in one["roles"])
            found.append(AccessHolder(person.get_full_name(), person.email, roles))
    if listed := listed_access(member):
        found.append(listed)
    return found


def losses_on_removal(member: Member, holders: list[AccessHolder]) -> list[tuple[AccessHolder, list[str]]]:
    """Say what each person would lose with their access. The desk's form has no preview, so its page shows this."""
    if not preview(loss_of_membership(member)):
        return []  # Usually nobody has anything to lose, and asking once saves several queries for each person.
    losses = [(one, preview(Loss(member, {one.address.lower()}, one.name))) for one in holders]
    return [(one, sentences) for one, sentences in losses if sentences]


def why_without_access(member: Member) -> list[str]:
    """Explain to the coordinator why the record's addresses have no access, where that is a surprise."""
    if member.status != Member.Status.ACTIVE:
        return [_("Nobody has access, because the membership is not active.")]
    sentences = []
    listed = listed_address(member)
    if member.contact_email and listed != member.contact_email:
        sentences.append(
            _(
                "The contact address has no access: that person was removed as a representative, or their account is "
                "closed. Enter another address, or make the person a representative again."
            )
        )
    if not listed and not member.representatives.filter(user__is_active=True).exists():
        sentences.append(_("Nobody has access. Add a representative, or enter a contact address."))
        if member.email:
            sentences.append(
                _("The public email is not used: a representative typed it in, or it belongs to somebody who is out.")
            )
    return sentences
