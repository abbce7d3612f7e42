"""The emails about calls: what each is called at the desk, and what its words may name."""

from dataclasses import replace

from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.mail.kinds import SUBSCRIBED, Context, EmailKind, Placeholder
from cluster_portal.mail.models import Announcement
from members.mail_kinds import given
from news.mail_kinds import EXAMPLE, LINK, SUMMARY, page

ANSWERED = _("You received this email because your organisation responded to this partner search.")


def offers(context: Context) -> str:
    names = ", ".join(map(str, context["post"].tags()))
    return names and " ".join([gettext("Wanted:"), names])


def whole_call(context: Context) -> str:
    """The person's own page has the text of a public call, so whoever reads first can still answer without a log-in."""
    return page(context) if context["post"].members_only else LINK(context)


TITLE = given("title", _("the call’s title"), _("A joint stand at the fair"), "post.title")
DAY = given("day", _("its last day"), _("10 May 2027"), "post.answer_by")
PAGE = Placeholder("post", _("link: the call’s page"), EXAMPLE, page, is_link=True)

KINDS = [
    EmailKind(
        "news/emails/call",
        _("Call for partners: who is interested?"),
        (
            TITLE,
            SUMMARY,
            DAY,
            replace(PAGE, value=whole_call),
            Placeholder(
                "offers", _("the offers that it concerns, where it names any"), _("Wanted: laser cutting"), offers
            ),
            given(
                "readers",
                _("who sees the answers"),
                _("The coordinator and the other members will see your answer."),
                "post.who_reads",
            ),
            Placeholder("link", _("link: to answer"), EXAMPLE, LINK, is_link=True, required=True),
        ),
        reason=SUBSCRIBED,
        announcement=Announcement.NEWS,
    ),
    EmailKind(
        "news/emails/call_message",
        _("Call for partners: the coordinator writes to those who answered"),
        (TITLE, PAGE, given("text", _("what the coordinator wrote"), _("We meet on Monday."), "text", required=True)),
        reason=ANSWERED,
    ),
    EmailKind(
        "news/emails/call_closes",
        _("To the coordinator: a call closes soon"),
        (
            TITLE,
            DAY,
            given("count", _("how many members are interested"), "3", "count"),
            Placeholder("link", _("link: the call at the desk"), EXAMPLE, LINK, is_link=True),
        ),
    ),
]
