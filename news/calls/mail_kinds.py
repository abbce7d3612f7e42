"""The kinds of email about calls for partners, with their titles at the desk and their placeholders."""

from urllib.parse import quote

from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.typed_lists import listed
from cluster_portal.mail.kinds import SUBSCRIBED, Context, EmailKind, Placeholder
from cluster_portal.mail.models import Announcement
from cluster_portal.mail.placeholders import link_placeholder, main_link_placeholder, text_placeholder
from cluster_portal.mail.topics import Topics
from news.mail.mail_kinds import LINK, WHOLE_TEXT, post_url

ANSWERED = _("You received this email because your organisation responded to this partner search.")


def describe_wanted_offers(context: Context) -> str:
    """Return an email's line "Wanted: …" with the products or services that a call seeks, or "" if it names none."""
    names = listed(context["post"].tags())
    if not names:
        return ""
    return gettext("Wanted:") + " " + names


def full_text_url(context: Context) -> object:
    """Return the URL at which the recipient can read the whole call.

    For a public call this is their personal link, so that they can read it and then answer without logging in.
    """
    if context["post"].members_only:
        return post_url(context)
    return LINK(context)


def _describe_proposing_member(context: Context) -> str:
    """Return the sentence that names the member that proposed the call, or "" for the cluster's own call."""
    source = context["post"].source
    if source is None:
        return ""
    return gettext("%(member)s, a member of the cluster, is looking for a partner.") % {"member": source.name}


def _respondent_name_and_address(context: Context) -> str:
    answer = context["answer"]
    if answer.name:
        return f"{answer.name} ({answer.email})"
    return answer.email


def _describe_new_or_changed_answer(context: Context) -> str:
    """Return the words that say which member has answered, or has changed an answer that the author already got."""
    message = gettext("%(member)s has answered your partner search")
    if context["is_known"]:
        message = gettext("%(member)s has changed its answer to your partner search")
    return message % {"member": context["answer"].member.name}


def _answers_url(context: Context) -> str:
    """Return the path of the answers on the call's page. It leads through the log-in, without which they are hidden."""
    return context["post"].url_by_log_in + quote("#answer")


TITLE = text_placeholder("title", _("the partner search’s title"), _("A joint stand at the fair"), "post.title")
DAY = text_placeholder("day", _("its last day"), _("10 May 2027"), "post.answer_by")
PAGE = link_placeholder("post", _("link: the partner search’s page"), post_url)

KINDS = [
    EmailKind(
        "news/emails/call",
        _("Partner search: who is interested?"),
        (
            TITLE,
            Placeholder(
                "source",
                _("the member that is looking for a partner, if a member proposed the partner search"),
                _("Alfa, a member of the cluster, is looking for a partner."),
                _describe_proposing_member,
            ),
            WHOLE_TEXT,
            DAY,
            link_placeholder("post", PAGE.meaning, full_text_url),
            Placeholder(
                "offers",
                _("the offers that it concerns, where it names any"),
                _("Wanted: transport services"),
                describe_wanted_offers,
            ),
            text_placeholder(
                "readers",
                _("who sees the answers"),
                _("The coordinator and the other members will see your answer."),
                "post.who_reads",
            ),
            main_link_placeholder(_("link: to answer"), LINK),
        ),
        reason=SUBSCRIBED,
        announcement=Announcement.NEWS,
        deadline=lambda context: context["post"].closes_at,
    ),
    EmailKind(
        "news/emails/call_answer",
        _("Partner search: an answer, to the person who proposed the partner search"),
        (
            TITLE,
            text_placeholder("member", _("the member that answered"), "Alfa", "answer.member.name"),
            Placeholder(
                "answered",
                _("who has answered, or has changed the answer"),
                _("Alfa has answered your partner search"),
                _describe_new_or_changed_answer,
            ),
            text_placeholder("text", _("the answer"), _("We can start in May."), "answer.text", required=True),
            Placeholder(
                "person",
                _("the name and email address of the person who answered"),
                "Ona Jonaitė (ona@example.org)",
                _respondent_name_and_address,
                required=True,
            ),
            main_link_placeholder(_("link: the answers on the partner search’s page"), _answers_url),
        ),
        reason=_("You received this email because you proposed this partner search."),
        is_typed=True,
    ),
    EmailKind(
        "news/emails/call_message",
        _("Partner search: the coordinator writes to those who answered"),
        (
            TITLE,
            PAGE,
            text_placeholder("text", _("what the coordinator wrote"), _("We meet on Monday."), "text", required=True),
        ),
        reason=ANSWERED,
        is_typed=True,
    ),
    EmailKind(
        "news/emails/call_closes",
        _("To the coordinator: a partner search closes soon"),
        (
            TITLE,
            DAY,
            text_placeholder("count", _("how many members are interested"), "3", "count"),
            link_placeholder("link", _("link: the partner search at the desk"), LINK),
        ),
        deadline=lambda context: context["post"].closes_at,
    ),
]
KEPT_ON_FAILURE = {"answer"}
TOPICS: Topics = {"answer": (_("Answer to a partner search"), None)}
