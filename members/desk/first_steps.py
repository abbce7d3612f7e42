"""The items about members and people in “First steps”, the checklist of a new portal."""

from allauth.mfa.models import Authenticator
from django.contrib.auth.hashers import UNUSABLE_PASSWORD_PREFIX
from django.db.models import Exists, OuterRef, Q
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.start_page import Item
from members.accounts.second_factor import FACTORS
from members.models import Member, MemberInvitation, MemberRole


def _has_other_members() -> Q:
    """Return the condition that the cluster has members besides its founders."""
    return Q(Exists(Member.objects.filter(is_founder=False)))


def _founders_have_codes() -> Q:
    """Return the condition that every founder has its company code."""
    return Q(~Exists(Member.objects.founders().filter(company_code="")))


IMPORT_THE_LIST = Item(
    title=_("Import the members’ list"),
    why=_("Upload your Excel workbook as it is, with the founders in it."),
    # A cluster may consist of its founders alone.
    is_done=lambda: _has_other_members() | _founders_have_codes(),
    page="admin:members_transfer_import",
    area=DeskArea.MEMBERS,
)
ENTER_FOUNDERS_CODES = Item(
    title=_("Enter the founders’ company codes"),
    why=_("The portal uses the code to recognise applicants that are already members."),
    # The list usually brings the codes, so this appears only if they are still missing after the import.
    is_done=lambda: ~_has_other_members() | _founders_have_codes(),
    page="admin:members_member_changelist?is_founder__exact=1",
    area=DeskArea.MEMBERS,
)
APPOINT_VOTERS = Item(
    title=_("Appoint a voter for each founder"),
    why=_("Founders decide on every application; one without a voter cannot vote."),
    is_done=lambda: ~Exists(Member.objects.founders().lacking("voter")),
    page="admin:members_member_voters",
    area=DeskArea.MEMBERS,
)
INVITE_MEMBERS = Item(
    title=_("Invite the members"),
    why=_("Their contact persons can then keep their pages up to date."),
    is_done=lambda: Exists(MemberInvitation.objects.filter(role=MemberRole.OWNER)),
    page="admin:members_member_invite",
    area=DeskArea.MEMBERS,
)
LOG_IN_CHECKLIST = [
    Item(
        title=_("Set up two-factor authentication"),
        why=_("A stolen password is then not enough to log in."),
        is_done=lambda: Exists(Authenticator.objects.filter(user=OuterRef("pk"), type__in=FACTORS)),
        page="mfa_index",
        is_for_servers=True,
    ),
    Item(
        title=_("Set a password or a passkey"),
        why=_("You can then log in even if no email arrives."),
        is_done=lambda: (
            ~Q(password__startswith=UNUSABLE_PASSWORD_PREFIX)
            | Exists(Authenticator.objects.filter(user=OuterRef("pk"), type=Authenticator.Type.WEBAUTHN))
        ),
        page="account_set_password",
        is_for_servers=True,
    ),
]
