"""Bulk invitations to the contact persons of members that have no main representative."""

from contextlib import suppress

from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import Exists, OuterRef, QuerySet
from django.utils import timezone

from cluster_portal.base.database import lock_table
from cluster_portal.desk.permissions import DeskArea, staff_with_access
from members.models import Member, MemberInvitation, MemberRole, Representative, User
from members.people.invitations import save_and_send_invitation
from members.people.represented import removed_or_closed_account_q

INVITATIONS_PER_REQUEST = 100  # The most invitations that one request sends, so that the response does not take long.


def open_invitations() -> QuerySet[MemberInvitation]:
    """Return the invitations that staff have sent and that are not accepted, revoked or expired."""
    return MemberInvitation.objects.filter(
        invited_by__in=staff_with_access(DeskArea.MEMBERS).order_by(),
        invited_at__gt=timezone.now() - MemberInvitation.VALID,
        accepted_at=None,
        revoked_at=None,
    )


def invitations_to_former_contacts(former: dict[int, str]) -> list[MemberInvitation]:
    """Return the pending invitations that staff sent to a member's contact email address before it was changed.

    `former` maps the primary key of each member to its previous contact email address.
    """
    invitations = []
    for invitation in open_invitations().filter(organisation__in=former).select_related("organisation"):
        address = invitation.email.lower()
        was_contact = address == former[invitation.organisation_id].lower()
        if was_contact and address != invitation.organisation.contact_email.lower():
            invitations.append(invitation)
    return invitations


def uninvited_members_without_owner() -> QuerySet[Member]:
    """Return the active members with no main representative and no open invitation to their contact person.

    Example members are left out.
    """
    invited = open_invitations().filter(organisation=OuterRef("pk"), email__iexact=OuterRef("contact_email"))
    return Member.objects.public().filter(is_example=False).lacking("owner").exclude(Exists(invited))


def with_invitable_contact(members: QuerySet[Member]) -> QuerySet[Member]:
    """Filter `members` to those whose contact person can be included in a bulk invitation.

    A member is left out if it has no contact email address, or if that address belongs to a removed representative or a
    closed account.
    """
    return members.exclude(contact_email="").filter(~removed_or_closed_account_q("contact_email"))


def bulk_invitation_context() -> dict[str, QuerySet[Member]]:
    """Return the template context of the page that invites members' contact persons in bulk.

    It covers the members that have no main representative and no pending invitation to their contact person.
    `with_address` has up to INVITATIONS_PER_REQUEST of them whose contact email address can be invited.
    `without_address` has those that lack a usable contact address.
    """
    members = uninvited_members_without_owner()
    with_address = with_invitable_contact(members)
    without_address = members.exclude(pk__in=with_address.values("pk"))
    return {"with_address": with_address[:INVITATIONS_PER_REQUEST], "without_address": without_address}


@transaction.atomic
def invite_contacts(members: QuerySet[Member], by: User) -> int:
    """Invite the contact persons of up to INVITATIONS_PER_REQUEST members as main representatives, and return how many.

    Members without a usable contact address are skipped, and so are invitations that fail validation. Raises
    PermissionDenied if `by` may not invite.
    """
    lock_table(Representative)
    count = 0
    for member in with_invitable_contact(members)[:INVITATIONS_PER_REQUEST]:
        # Skip a refused invitation, for example if the mailbox was already invited under another spelling.
        with suppress(ValidationError):
            save_and_send_invitation(
                MemberInvitation(organisation=member, email=member.contact_email, role=MemberRole.OWNER), by
            )
            count += 1
    return count
