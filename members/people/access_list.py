"""Who has access for a member besides its representatives, as shown on its People page and at the desk."""

from typing import NamedTuple

from django.utils.translation import gettext as _

from members.models import Member
from members.people.represented import listed_access_address, was_removed


class AccessHolder(NamedTuple):
    """An email address that has access for a member without a role. `why` gives the reason."""

    name: str
    address: str
    why: str


def listed_address_access_holder(member: Member) -> AccessHolder | None:
    """Return an `AccessHolder` for the member's contact or public email address, or None.

    Besides a member's representatives, one of these two addresses can have access to members-only pages. Return None if
    neither has, or if the one that has is also a representative's address.
    """
    address = listed_access_address(member)
    if not address or member.representatives.filter(user__email__iexact=address).exists():
        return None
    if address == member.contact_email:
        return AccessHolder(name=member.contact_name, address=address, why=_("contact address"))
    why = _("public email, used while there is no representative and no contact address")
    return AccessHolder(name="", address=address, why=why)


def describe_access_discrepancies(member: Member) -> list[str]:
    """Return messages for staff on how members-only access differs from what the member's people suggest.

    The list is empty in the usual case: its representatives and its contact address, if it has one, have access, and
    nobody else has. The caller should prefetch the representatives and their accounts.
    """
    if member.status != Member.Status.ACTIVE:
        return [_("The membership is not active, so its representatives cannot see what is for members only.")]
    has_representative = any(role.user.is_active for role in member.representatives.all())
    # The usual cases come first, because the query for the listed address is slow to build.
    if member.contact_email and not was_removed(member.contact_email, member):
        return []
    if not member.contact_email and has_representative:
        return []
    sentences = []
    listed = listed_access_address(member)
    if member.contact_email and listed != member.contact_email:
        sentences.append(
            _(
                "The contact address has no access: that person was removed as a representative, or their account is "
                "closed. Enter another address, or make the person a representative again."
            )
        )
    if listed and listed != member.contact_email:
        sentences.append(
            _("The public email has members’ access while there is no representative and no contact address.")
        )
    if not listed and not has_representative:
        sentences.append(_("Nobody has access. Add a representative, or enter a contact address."))
        if member.email:
            sentences.append(
                _("The public email is not used: a representative typed it in, or it belongs to somebody who is out.")
            )
    return sentences
