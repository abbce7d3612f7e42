"""The kinds of email about a proposal, with their titles at the desk and their placeholders."""

from django.utils.translation import gettext_lazy as _

from cluster_portal.mail.kinds import EmailKind
from cluster_portal.mail.placeholders import GET_IN_TOUCH, main_link_placeholder, text_placeholder
from cluster_portal.mail.topics import Topics
from news.mail.mail_kinds import LINK

PROPOSED = _("You received this email because you proposed a post in the cluster’s portal.")
# A required placeholder cannot stand in the subject, which the outbox keeps after the text has been erased.
TITLE = text_placeholder("title", _("the proposed post’s title"), _("Our new premises"), "title", required=True)

KINDS = [
    EmailKind(
        "news/emails/proposal_published",
        _("Proposed post: it is published"),
        (TITLE, main_link_placeholder(_("link: the news post"), LINK), GET_IN_TOUCH),
        reason=PROPOSED,
    ),
    EmailKind(
        "news/emails/proposal_returned",
        _("Proposed post: it is returned with a note"),
        (
            TITLE,
            text_placeholder("note", _("what the coordinator wrote"), _("Add the price."), "note", required=True),
            main_link_placeholder(_("link: to correct or withdraw the proposal"), LINK),
            GET_IN_TOUCH,
        ),
        reason=PROPOSED,
        is_typed=True,
    ),
    EmailKind(
        "news/emails/proposal_dropped", _("Proposed post: its draft is deleted"), (TITLE, GET_IN_TOUCH), reason=PROPOSED
    ),
    EmailKind(
        "news/emails/proposal_waiting",
        _("To the coordinator: a proposed post’s day is near"),
        (
            TITLE,
            text_placeholder("day", _("the event’s day, or the last day to answer"), _("10 May 2027"), "day"),
            main_link_placeholder(_("link: the proposed post at the desk"), LINK),
        ),
        deadline=lambda context: context["too_late_at"],
    ),
]
# The topic has no model, because a proposal is deleted when it is accepted.
TOPICS: Topics = {"proposal": (_("Proposed post"), None)}
