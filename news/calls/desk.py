"""Who is interested, at the desk: the list on the post's page, and its workbook."""

from collections.abc import Iterable
from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from django.urls import URLPattern, path
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.http import content_disposition_header
from django.utils.text import Truncator
from django.utils.translation import gettext, pgettext

from cluster_portal.base.required import required
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.reports.pages import FILES
from members.files.downloads import title, workbook
from members.models import Member
from news import emails
from news.models import CallAnswer, Post

TERMS = ("answer_by", "offers", "shares_answers")  # what its email says


def answers(post: Post) -> dict[str, Any] | None:
    """What the post's page shows of them; nothing before the call is published."""
    rows = list(post.answers.select_related("member")) if post.is_call else []
    if not post.is_call or (post.is_hidden and not rows):
        return None
    return {
        "standing": [row for row in rows if not row.is_withdrawn],
        "withdrawn": [row for row in rows if row.is_withdrawn],
        "emailed": emails.mails_about(post).exclude(status=OutgoingMail.Status.DISCARDED).count(),
    }


def as_called(post: Post) -> list[str]:
    """For a last look before it is published."""
    if not post.takes_answers:
        return [gettext("The call is closed, so nobody can answer. Check its last day.")]
    day = gettext("Members can answer until %(day)s.") % {"day": date_format(required(post.answer_by), "DATE_FORMAT")}
    matching = post.matching_members()
    offered = {name for member in matching for name in member.offers}
    lacking = ", ".join(str(tag) for tag in post.tags() if tag.name_lt not in offered)
    unknown = (
        [gettext("No member offers this, at least not in these words: %(names)s") % {"names": lacking}]
        if lacking
        else []
    )
    if not matching:
        return [day, *unknown]
    words = gettext("It is emailed to the members whose offers match (%(count)d): %(names)s")
    return [day, words % {"count": len(matching), "names": names(matching)}, *unknown]


def names(members: Iterable[Member]) -> str:
    return Truncator(", ".join(member.name for member in members)).chars(600)


def keep_emails_true(post: Post, before: Post) -> None:
    """Those that have not left say what the call says now, or do not leave."""
    if not post.takes_answers or post.answer_by != before.answer_by:
        OutgoingMail.objects.filter(topic=post.topic, kind="closes").recall()
    if before.takes_answers and not post.takes_answers:
        emails.recall(post)
    elif post.takes_answers and any(getattr(post, name) != getattr(before, name) for name in TERMS):
        emails.renew_invitations(post)


def as_workbook(post: Post) -> bytes:
    columns = ("member", "text", "name", "email", "changed_at")
    rows = [
        [row.member.name, row.text, row.name, row.email, f"{timezone.localtime(row.changed_at):%Y-%m-%d %H:%M}"]
        for row in post.answers.standing().select_related("member")
    ]
    return workbook([[title(CallAnswer._meta.get_field(name)) for name in columns], *rows])


class CallPages(DeskAdmin):
    """The part of the posts' pages that is about the answers to a call."""

    def get_urls(self) -> list[URLPattern]:
        wrap = self.admin_site.admin_view
        return [
            path("<int:pk>/answers.xlsx", wrap(self.answers_view), name="news_post_answers"),
            *super().get_urls(),
        ]

    def answers_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        post = self.get_editable_or_404(request, pk)
        if not post.is_call:
            raise Http404
        name = pgettext("file name", "answers") + f"-{post.slug}.xlsx"
        disposition = {"Content-Disposition": content_disposition_header(True, name)}
        return HttpResponse(as_workbook(post), content_type=FILES["xlsx"], headers=disposition)
