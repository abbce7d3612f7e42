"""The kinds of email that ask for yearly figures."""

from django.utils.translation import gettext_lazy as _

from cluster_portal.mail.kinds import GAVE_ADDRESS
from cluster_portal.mail.placeholders import main_link_placeholder, text_placeholder
from members.figures.views import answer_url
from members.models import MemberInvitation
from members.people.mail_kinds import CONTACT_INVITATION, MEMBER, TO_MEMBERS, define_email_kind

YEAR = text_placeholder("year", _("the year of the figures"), "2026", "year")
PLACEHOLDERS = (
    MEMBER,
    YEAR,
    main_link_placeholder(
        _("link: the form for the figures"), lambda context: answer_url(context["member"], context["year"])
    ),
)
KINDS = [
    define_email_kind(
        "members/emails/figures_asked",
        _("To a member’s main representative: a request for yearly figures"),
        *PLACEHOLDERS,
        reason=TO_MEMBERS,
    ),
    define_email_kind(
        "members/emails/figures_reminder",
        _("To a member’s main representative: a reminder of the yearly figures"),
        *PLACEHOLDERS,
        reason=TO_MEMBERS,
    ),
    define_email_kind(
        "members/emails/figures_invitation",
        _("To a member’s contact person: a request for yearly figures, with an invitation"),
        *CONTACT_INVITATION,
        YEAR,
        reason=GAVE_ADDRESS,
        valid_for=MemberInvitation.VALID_FOR_CONTACT,
    ),
]
