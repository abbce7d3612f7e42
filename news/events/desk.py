"""An event at the desk: the list of participants on the post's page, attendance, and the downloads."""

from typing import Any

from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import URLPattern, path
from django.utils import timezone
from django.utils.http import content_disposition_header
from django.utils.translation import gettext, gettext_noop, pgettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.country.lt.sorting import sort_key
from cluster_portal.desk.admin import DeskAdmin, parse_pk
from cluster_portal.reports.documents import of_cluster
from cluster_portal.reports.pages import FILES
from members.files.downloads import title, workbook
from news.events import registering
from news.events.checks import warnings_after_change
from news.events.steps import recipients, unreachable
from news.models import Post, Registration
from news.models.registration import RegistrationQuerySet

# The sign-in sheet has this many empty lines for people who come without registering.
BLANK_LINES = 5


def by_name(rows: RegistrationQuerySet) -> list[Registration]:
    """Return the registrations sorted by name in Lithuanian order."""
    return sorted(rows.select_related("member"), key=lambda row: sort_key(row.name))


def takes_attendance(post: Post) -> bool:
    """Return whether staff can mark who attended: the event is not cancelled, and its first day has come.

    The start time does not matter, because people arrive early.
    """
    return not post.cancelled_at and timezone.localdate(post.starts_at) <= timezone.localdate()


def attendees(post: Post) -> dict[str, Any] | None:
    """Return the admin page's context for an event's participants, waiting list, cancellations and attendance.

    The result is None if the post is not an event, or is a draft or scheduled post without registrations.
    """
    rows = post.registrations
    if not post.is_event or (post.is_hidden and not rows.exists()):
        return None
    participants = by_name(rows.participants())
    waiting = rows.waiting().filter(attended=False).select_related("member")
    return {
        "groups": [(_("Participants"), participants), (_("Waiting list"), list(waiting))],
        "has_people": bool(participants or waiting),
        "cancelled": by_name(rows.filter(status=Registration.State.CANCELLED)),
        "takes_attendance": takes_attendance(post),
        "ticked": " ".join(str(row.pk) for row in participants if row.attended),
        "present": sum(row.attended for row in participants),
        "is_expected": post.is_ahead and rows.active().exists(),
        "coming": rows.coming().count(),
    }


def as_announced(post: Post) -> str:
    """Return the publishing page's note on an event: its time, its venue, and who may register until when.

    If registration is closed, a warning replaces the last part.
    """
    if post.is_open:
        terms = post.terms
    else:
        terms = gettext("The event or its last day to register has passed, so nobody can register. Check the dates.")
    return f"{post.when}. {post.where}. {terms}"


def attendance_list(post: Post) -> bytes:
    """Return the sign-in sheet as a PDF. Funders ask for the participants' signatures."""
    people = [[str(row), row.comes_from] for row in by_name(post.registrations.participants())]
    texts = {
        "title": gettext("List of participants"),
        "event": post.title,
        "facts": [post.when, post.where],
        "columns": [gettext("No."), gettext("First and last name"), gettext("Organisation"), gettext("Signature")],
        "rows": people + [["", ""]] * BLANK_LINES,
        "signed": gettext("Organiser’s name and signature"),
    }
    return of_cluster("attendance.typ", texts)


def as_workbook(post: Post) -> bytes:
    """Return an XLSX file with all registrations, including cancelled ones, in the order in which they were made."""
    columns = ("name", "member", "organisation", "email", "status", "attended", "created_at")
    rows = [
        [
            str(row),
            row.member.name if row.member else "",
            row.organisation,
            row.email,
            row.get_status_display(),
            _attendance_label(row, post),
            f"{timezone.localtime(row.created_at):%Y-%m-%d %H:%M}",
        ]
        for row in post.registrations.select_related("member")
    ]
    return workbook([[title(Registration._meta.get_field(name)) for name in columns], *rows])


def _attendance_label(row: Registration, post: Post) -> str:
    """Return "yes" if the person attended, "no" if not, or an empty string if that is not known before the start."""
    if row.attended:
        return gettext("yes")
    if post.has_begun:
        return gettext("no")
    return ""


def _keys(values: list[str]) -> set[int]:
    """Return the valid registration primary keys in posted values. A value may hold several, separated by spaces."""
    keys = [parse_pk(Registration, word) for word in " ".join(values).split()]
    return {key for key in keys if key is not None}


def notify_of_change(request: HttpRequest, post: Post, before: Post) -> None:
    """Email the registered people whom a saved edit of the event affects, and report the result to the coordinator.

    Places that the edit added are given to the waiting list. `before` is the post as it was before the edit.
    """
    concerned, moved_up = registering.changed(post, before)
    if count := len(recipients(concerned)):
        messages.success(request, gettext("Emails about the change being sent: %(count)d.") % {"count": count})
    if moved_up:
        messages.success(request, gettext("Given a place: %(names)s.") % {"names": ", ".join(map(str, moved_up))})
    for sentence in unreachable(concerned or moved_up):
        messages.warning(request, sentence)
    if before.is_event:
        for sentence in warnings_after_change(post, before):
            messages.warning(request, sentence)


def warn_of_remaining_guests(request: HttpRequest, post: Post) -> None:
    """Warn the coordinator that guests stay registered for a coming event that has become members-only."""
    guests = post.registrations.active().filter(member=None)
    if post.is_ahead and guests:
        message = gettext("These guests stay registered, and are still emailed about the event: %(names)s.")
        messages.warning(request, message % {"names": ", ".join(map(str, guests))})


class EventPages(DeskAdmin):
    """The views that events add to the admin of posts."""

    def get_urls(self) -> list[URLPattern]:
        """Add the URLs that download an event's participants and that save who attended."""
        wrap = self.admin_site.admin_view
        downloads = [
            path(f"<int:pk>/participants.{kind}", wrap(self.file_view), kwargs={"kind": kind}, name=f"news_post_{kind}")
            for kind in FILES
        ]
        return [
            *downloads,
            path("<int:pk>/attendance/", wrap(self.attendance_view), name="news_post_attendance"),
            *super().get_urls(),
        ]

    def get_event_or_404(self, request: HttpRequest, pk: int) -> Post:
        """Return the post with this primary key if the user may edit it. Raise Http404 if it is not an event."""
        post: Post = self.get_editable_or_404(request, pk)
        if not post.is_event:
            raise Http404
        return post

    def file_view(self, request: HttpRequest, pk: int, kind: str) -> HttpResponse:
        """Download the participants as a sign-in sheet if `kind` is "pdf", and otherwise as a workbook."""
        post = self.get_event_or_404(request, pk)
        name = pgettext("file name", "participants") + f"-{timezone.localdate(post.starts_at)}-{post.slug}.{kind}"
        if kind == "pdf":
            content = attendance_list(post)
        else:
            content = as_workbook(post)
        disposition = content_disposition_header(as_attachment=True, filename=name)
        return HttpResponse(content, content_type=FILES[kind], headers={"Content-Disposition": disposition})

    def attendance_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Save who attended the event.

        Only the checkboxes that differ from what the page showed are saved, so that two people at the door do not undo
        each other's work.
        """
        if request.method == "POST":
            self.lock(str(pk))
        post = self.get_event_or_404(request, pk)
        if request.method == "POST" and takes_attendance(post):
            ticked = _keys(request.POST.getlist("present"))
            shown = _keys(request.POST.getlist("shown"))
            rows = post.registrations.listed()
            rows.filter(pk__in=ticked - shown).update(attended=True)
            rows.filter(pk__in=shown - ticked).update(attended=False)
            if "all" in request.POST:
                rows.coming().update(attended=True)
            self.log_done(request, post, gettext_noop("Attendance was marked."))
            present = rows.filter(attended=True).count()
            messages.success(request, gettext("Saved. Present: %(count)d.") % {"count": present})
        elif request.method == "POST":
            messages.error(request, gettext("Nothing was saved: the event was cancelled or moved to a later day."))
        return redirect("admin:news_post_change", pk)
