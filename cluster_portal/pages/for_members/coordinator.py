"""The card “Your coordinator”, which says whom a member's person can ask."""

from dataclasses import dataclass

from django.template.loader import render_to_string
from django.utils.safestring import SafeString
from phonenumber_field.phonenumber import PhoneNumber

from cluster_portal.identity.current import identity
from cluster_portal.page_cache.parts import cached_part
from members.models import Member


@dataclass(frozen=True)
class Coordinator:
    """The coordinating member, if the cluster has one, and the ways to reach the coordinator."""

    member: Member | None
    email: str
    phone: PhoneNumber | str  # A missing number is an empty string.


@cached_part
def coordinator_card() -> SafeString:
    """Render the card, which is the same for every reader."""
    context = {"coordinator": _coordinator_contact(), "cluster": identity()}
    return render_to_string("pages/for_members/coordinator.html", context)


def _coordinator_contact() -> Coordinator | None:
    """Return whom to ask, or None if that is unknown. The cluster's contacts come before the coordinating member's."""
    member = Member.objects.public().filter(is_coordinator=True).first()
    email = identity().contact_email
    phone = identity().contact_phone
    if member:
        return Coordinator(member, email or member.email, phone or member.phone)
    if email or phone:
        return Coordinator(None, email, phone)
    return None
