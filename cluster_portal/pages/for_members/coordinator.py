"""The card “Your coordinator”, which says whom a member's person can ask."""

from dataclasses import dataclass

from phonenumber_field.phonenumber import PhoneNumber

from cluster_portal.identity.current import identity
from members.models import Member


@dataclass(frozen=True)
class CoordinatorCard:
    """The coordinating member, if the cluster has one, and the ways to reach the coordinator."""

    member: Member | None
    email: str
    phone: PhoneNumber | str  # A missing number is an empty string.


def coordinator_card() -> CoordinatorCard | None:
    """Return the card, or None if it would be empty. The cluster's contacts come before the coordinating member's."""
    member = Member.objects.public().filter(is_coordinator=True).first()
    email = identity().contact_email
    phone = identity().contact_phone
    if member:
        return CoordinatorCard(member, email or member.email, phone or member.phone)
    if email or phone:
        return CoordinatorCard(None, email, phone)
    return None
