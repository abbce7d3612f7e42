"""The email that invites a member's people to a survey."""

from django.utils.translation import gettext_lazy as _

from cluster_portal.mail.kinds import EmailKind
from cluster_portal.mail.models import Announcement
from cluster_portal.mail.placeholders import main_link_placeholder, text_placeholder
from members.people.mail_kinds import TO_MEMBERS
from news.calls.mail_kinds import DAY
from news.mail.mail_kinds import LINK, WHOLE_TEXT

KINDS = [
    EmailKind(
        "news/emails/survey",
        _("Survey: the invitation"),
        (
            text_placeholder("title", _("the survey’s title"), _("Training needs"), "post.title"),
            WHOLE_TEXT,
            DAY,
            main_link_placeholder(_("link: to answer"), LINK),
        ),
        reason=TO_MEMBERS,
        announcement=Announcement.MAILINGS,
        deadline=lambda context: context["post"].closes_at,
    )
]
