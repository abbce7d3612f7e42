"""A call at the desk: the notes for publishing it, its unsent emails after an edit, and its answers as a workbook."""

from collections.abc import Iterable
from typing import Any

from django import forms
from django.db import models
from django.http import Http404, HttpRequest, HttpResponse
from django.urls import URLPattern, path
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.http import content_disposition_header
from django.utils.translation import gettext, pgettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.required import required
from cluster_portal.base.text.shortening import shorten
from cluster_portal.base.text.typed_lists import listed
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.reports.desk.views import FILES
from members.import_export.downloads import title, workbook
from members.models import Member, Tag
from members.organisation.forms import TagsField
from news.calls import forwarding
from news.mail import emails
from news.models import CallAnswer, Post

# The attributes of a call that its invitation email mentions.
TERMS = ("answer_by", "offers", "who_reads")


def as_called(post: Post) -> list[str]:
    """Return the publishing page's notes on a call for partners, as a list of sentences.

    They give its deadline, the members who will be emailed, and what it seeks that no member offers. A closed call gets
    only a warning.
    """
    if not post.takes_answers:
        return [gettext("The partner search is closed, so nobody can answer. Check its last day.")]
    deadline = date_format(required(post.answer_by), "DATE_FORMAT")
    sentences = [gettext("Members can answer until %(day)s.") % {"day": deadline}]
    if post.acting_author():
        sentences.append(gettext("The answers will also go to the person who proposed the search."))

    matching = post.matching_members()
    if matching:
        message = gettext("Members whose offers match (%(count)d): %(names)s")
        sentences.append(message % {"count": len(matching), "names": _shortened_names(matching)})

    offered = {name for member in matching for name in member.offers}
    tags = post.tags()
    covering = Tag.covering(tag.name_lt for tag in tags)
    lacking = listed(tag for tag in tags if offered.isdisjoint(covering[tag.name_lt]))
    if lacking:
        sentences.append(gettext("No member offers this, at least not in these words: %(names)s") % {"names": lacking})
    return sentences


def _shortened_names(members: Iterable[Member]) -> str:
    """Return the members' names separated by commas, truncated to 600 characters."""
    return shorten(", ".join(member.name for member in members), 600)


def keep_emails_true(post: Post, before: Post) -> None:
    """Cancel or replace the unsent emails about a call for partners that an edit has made out of date.

    Closing the call cancels its invitations. Changing its text, deadline, offers or the readers of answers queues them
    again with the new details. A change of the member ends the authorship, so unsent answers are cancelled. `before`
    is the post as it was before the edit.
    """
    if post.member_id != before.member_id:
        forwarding.recall(post.answers.all())
    if not post.takes_answers or post.answer_by != before.answer_by:
        OutgoingMail.objects.filter(topic=post.topic, kind="closes").recall()
    has_other_terms = any(getattr(post, name) != getattr(before, name) for name in TERMS)
    if before.takes_answers and not post.takes_answers:
        emails.recall(post)
    elif post.takes_answers and has_other_terms:
        emails.renew_invitations(post)
    elif post.takes_answers:
        emails.renew_text_of_invitations(post, before)


def as_workbook(post: Post) -> bytes:
    """Return an XLSX file with the call's answers, leaving out withdrawn ones."""
    columns = ("member", "text", "name", "email", "changed_at")
    rows = [
        [row.member.name, row.text, row.name, row.email, f"{timezone.localtime(row.changed_at):%Y-%m-%d %H:%M}"]
        for row in post.answers.standing().select_related("member")
    ]
    return workbook([[title(CallAnswer._meta.get_field(name)) for name in columns], *rows])


class CallPages(DeskAdmin):
    """The views that calls add to the admin of posts."""

    def formfield_for_dbfield(self, db_field: models.Field, request: HttpRequest, **kwargs: Any) -> forms.Field | None:
        """Return a field of tags for a call's offers. Declaring it on the form would add it for every kind of post."""
        if db_field.name == "offers":
            return TagsField(
                label=_("Offers that it concerns"),
                required=False,
                help_text=_("One to a line. When you publish, the members that offer any of these are emailed."),
            )
        return super().formfield_for_dbfield(db_field, request, **kwargs)

    def get_urls(self) -> list[URLPattern]:
        """Add the URL that downloads a call's answers as an XLSX file."""
        wrap = self.admin_site.admin_view
        return [
            path("<int:pk>/answers.xlsx", wrap(self.answers_view), name="news_post_answers"),
            *super().get_urls(),
        ]

    def answers_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Download the answers to a call as an XLSX file."""
        post = self.get_editable_or_404(request, pk)
        if not post.is_call:
            raise Http404
        name = pgettext("file name", "answers") + f"-{post.slug}.xlsx"
        disposition = {"Content-Disposition": content_disposition_header(as_attachment=True, filename=name)}
        return HttpResponse(as_workbook(post), content_type=FILES["xlsx"], headers=disposition)
