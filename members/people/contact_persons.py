"""Inviting the contact persons of members that have no main representative, many at once."""

from contextlib import suppress

from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import Exists, OuterRef, QuerySet
from django.utils import timezone

from cluster_portal.base.database import lock_table
from cluster_portal.desk.permissions import DeskArea, staff
from members.models import Member, MemberInvitation, MemberRole, Representative, User
from members.people.invitations import invite
from members.people.represented import is_out

AT_ONCE = 100  # invitations by one press, which nobody then waits for long


def open_invitations() -> QuerySet[MemberInvitation]:
    """Those that the desk has sent and that can still be accepted."""
    return MemberInvitation.objects.filter(
        invited_by__in=staff(DeskArea.MEMBERS).order_by(),
        invited_at__gt=timezone.now() - MemberInvitation.VALID,
        accepted_at=None,
        revoked_at=None,
    )


def outdated(former: dict[int, str]) -> list[MemberInvitation]:
    """Open invitations to what was the contact person's address, by the key of the member that now has another one."""
    return [
        invitation
        for invitation in open_invitations().filter(organisation__in=former).select_related("organisation")
        if invitation.email.lower() == former[invitation.organisation_id].lower()
        and invitation.email.lower() != invitation.organisation.contact_email.lower()
    ]


def unrepresented() -> QuerySet[Member]:
    """Active members, no examples, without a main representative whose contact person has not been invited, or too long
    ago.
    """
    invited = open_invitations().filter(organisation=OuterRef("pk"), email__iexact=OuterRef("contact_email"))
    return Member.objects.public().filter(is_example=False).lacking("owner").exclude(Exists(invited))


def with_contact(members: QuerySet[Member]) -> QuerySet[Member]:
    """Those that have a contact person to invite. Somebody who was removed is invited again only by name."""
    return members.exclude(contact_email="").filter(~is_out("contact_email"))


def to_invite() -> dict[str, QuerySet[Member]]:
    """What `templates/admin/members/member/invite.html` names."""
    members = unrepresented()
    with_address = with_contact(members)
    without_address = members.exclude(pk__in=with_address.values("pk"))
    return {"with_address": with_address[:AT_ONCE], "without_address": without_address}


@transaction.atomic
def invite_contacts(members: QuerySet[Member], by: User) -> int:
    """Invite the contact persons of up to `AT_ONCE` members as their main representatives; returns how many. Raises
    PermissionDenied.
    """
    lock_table(Representative)
    count = 0
    for member in with_contact(members)[:AT_ONCE]:
        with suppress(ValidationError):  # the mailbox has been invited under another spelling
            invite(MemberInvitation(organisation=member, email=member.contact_email, role=MemberRole.OWNER), by)
            count += 1
    return count
