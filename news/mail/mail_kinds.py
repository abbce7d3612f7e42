"""The kinds of email about news, with their titles at the desk and their placeholders."""

from datetime import timedelta
from functools import lru_cache

from django.utils.html import escape, format_html
from django.utils.safestring import mark_safe
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text import plain
from cluster_portal.mail.kinds import GAVE_ADDRESS, SUBSCRIBED, Context, EmailKind, Placeholder
from cluster_portal.mail.models import Announcement
from cluster_portal.mail.placeholders import (
    context_value_getter,
    link_placeholder,
    main_link_placeholder,
    text_placeholder,
)
from cluster_portal.mail.topics import Topics
from cluster_portal.mail.words import LongText
from members.people.mail_kinds import TEXT
from news import text
from news.mail import email_text
from news.mail.confirmations import LINK_LIFETIME_SECONDS
from news.models import Post

LINK = context_value_getter("link")


def _proposed_by_line(post: Post) -> str:
    """Return the line that names the member that proposed the post, or an empty string for the cluster's own post.

    The email comes from the cluster, so without this line a member's "we" would be read as the cluster's.
    """
    if post.source is None:
        return ""
    if post.is_call:
        return gettext("%(member)s writes:") % {"member": post.source.name}
    return gettext("From %(member)s") % {"member": post.source.name}


def post_summary(context: Context) -> str:
    """Return the post's summary for an email, or the beginning of its text if it has no summary.

    For a members-only post, a sentence is added that asks the reader to log in for the rest.
    """
    post = context["post"]
    summary = post.summary or post.beginning
    if source_line := _proposed_by_line(post):
        summary = f"{source_line}\n\n{summary}"
    if post.members_only:
        summary += "\n\n" + gettext("For members only. To read it all, log in with this email address.")
    return summary


SUMMARY = Placeholder(
    "summary",
    _("the news post’s summary, or how its text begins"),
    _("A family business from Kaunas."),
    post_summary,
)


def invitation_text(context: Context) -> LongText:
    """Return the post's summary for an invitation, together with its whole text as the long form."""
    post = context["post"]
    files_line = ""
    if context.get("has_files"):
        files_line = gettext("Files to download are on the portal")
    return _render_full_post_text(
        post.summary, post.lead, post.body, post.emailed_link(), files_line, _proposed_by_line(post)
    )


@lru_cache(maxsize=4)
def _render_full_post_text(
    summary: str, lead: str, body: str, page_url: str, files_line: str, source_line: str
) -> LongText:
    """Render a post's lead and its Markdown `body` for an email, and then any `files_line` as a link to its page.

    The result is cached, because every invitation is rendered separately for the sake of its personal link.
    """
    body_html = text.markdown_to_html(body)
    whole = f"<p>{escape(lead)}</p>{body_html}"
    if source_line:
        whole = f"<p>{escape(source_line)}</p>{whole}"
    if files_line:
        whole += format_html('<p><a href="{}">{}</a></p>', page_url, files_line)
    html = email_text.simplify_html_for_email(whole, page_url)
    return LongText(
        summary or plain.opening_excerpt(body_html), text=plain.html_to_email_text(html), html=mark_safe(html)
    )


# Texts that staff have saved use the name {summary}.
WHOLE_TEXT = Placeholder(
    "summary",
    _("the summary and the whole text; only the summary in the subject or within a sentence"),
    _("The whole text of the post stands here, without its pictures."),
    invitation_text,
)


NEWSLETTER_POSTS = Placeholder(
    "posts",
    _("the chosen news, events and partner searches"),
    _("The chosen posts stand here."),
    context_value_getter("posts"),
    required=True,
)


def post_url(context: Context) -> str:
    """Return the URL of the post. A test email links to the post's preview instead."""
    return context.get("page") or context["post"].emailed_link()


KINDS = [
    EmailKind(
        "news/emails/confirm_subscription",
        _("News: confirm the subscription"),
        (main_link_placeholder(_("link: confirms the subscription"), LINK),),
        reason=GAVE_ADDRESS,
        urgent=True,
        valid_for=timedelta(seconds=LINK_LIFETIME_SECONDS),
    ),
    EmailKind(
        "news/emails/news_post",
        _("News: a new post, to subscribers"),
        (
            text_placeholder("title", _("the news post’s title"), _("Example joins the cluster"), "post.title"),
            SUMMARY,
            link_placeholder("post", _("link: the news post"), LINK),
        ),
        reason=SUBSCRIBED,
        announcement=Announcement.NEWS,
    ),
    EmailKind(
        "news/emails/newsletter",
        _("Newsletter"),
        (TEXT, NEWSLETTER_POSTS),
        reason=SUBSCRIBED,
        announcement=Announcement.NEWS,
    ),
]
KEPT_ON_FAILURE = {"post", "registration"}
TOPICS: Topics = {
    "post": (_("News post"), Post),
    "subscription": (_("Subscription to the news"), None),
    "registration": (_("Registration for an event"), None),
}
