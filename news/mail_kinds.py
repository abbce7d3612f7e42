"""The emails about the news: what each is called at the desk, and what its words may name."""

from django.template import Variable
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.mail.kinds import GAVE_ADDRESS, SUBSCRIBED, Context, EmailKind, Placeholder
from cluster_portal.mail.models import Announcement
from cluster_portal.mail.topics import Topics
from news.models import Post

EXAMPLE = "https://example.org/"
LINK = Variable("link").resolve


def summary(context: Context) -> str:
    """Of a post for members it says why its link asks for a log-in."""
    post = context["post"]
    note = [gettext("For members only. To read it all, log in with this email address.")] if post.members_only else []
    return "\n\n".join([post.summary or post.beginning, *note])


SUMMARY = Placeholder(
    "summary",
    _("the news post’s summary, or how its text begins"),
    _("Makes precision metal parts."),
    summary,
)


def page(context: Context) -> str:
    """The post's, unless a test leads to its preview."""
    return context.get("page") or context["post"].emailed_link()


KINDS = [
    EmailKind(
        "news/emails/confirm_subscription",
        _("News: confirm the subscription"),
        (Placeholder("link", _("link: confirms the subscription"), EXAMPLE, LINK, is_link=True, required=True),),
        reason=GAVE_ADDRESS,
        urgent=True,
    ),
    EmailKind(
        "news/emails/news_post",
        _("News: a new post, to subscribers"),
        (
            Placeholder(
                "title", _("the news post’s title"), _("Example joins the cluster"), Variable("post.title").resolve
            ),
            SUMMARY,
            Placeholder("post", _("link: the news post"), EXAMPLE, LINK, is_link=True),
        ),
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
