"""Who comes, at the desk: the list on the post's page with its ticks and files."""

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

BLANK_LINES = 5  # of the attendance list, for those who come without registering


def by_name(rows: RegistrationQuerySet) -> list[Registration]:
    return sorted(rows.select_related("member"), key=lambda row: sort_key(row.name))


def takes_attendance(post: Post) -> bool:
    """From its first day on, since people come before the start."""
    return not post.cancelled_at and timezone.localdate(post.starts_at) <= timezone.localdate()


def attendees(post: Post) -> dict[str, Any] | None:
    """What the post's page shows of them; nothing before the event is published."""
    rows = post.registrations
    if not post.is_event or (post.is_hidden and not rows.exists()):
        return None
    participants, waiting = by_name(rows.participants()), rows.waiting().filter(attended=False).select_related("member")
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
    """For a last look before it is published."""
    closed = gettext("The event or its last day to register has passed, so nobody can register. Check the dates.")
    return f"{post.when}. {post.where}. {post.terms if post.is_open else closed}"


def attendance_list(post: Post) -> bytes:
    """To sign, as funders ask for it."""
    people = [[str(row), row.comes_from] for row in by_name(post.registrations.participants())]
    words = {
        "title": gettext("List of participants"),
        "event": post.title,
        "facts": [post.when, post.where],
        "columns": [gettext("No."), gettext("First and last name"), gettext("Organisation"), gettext("Signature")],
        "rows": people + [["", ""]] * BLANK_LINES,
        "signed": gettext("Organiser’s name and signature"),
    }
    return of_cluster("attendance.typ", words)


def as_workbook(post: Post) -> bytes:
    """Everybody in the order in which they registered, cancelled or not."""
    columns = ("name", "member", "organisation", "email", "status", "attended", "created_at")
    rows = [
        [
            str(row),
            row.member.name if row.member else "",
            row.organisation,
            row.email,
            row.get_status_display(),
            gettext("yes") if row.attended else gettext("no") if post.has_begun else "",
            f"{timezone.localtime(row.created_at):%Y-%m-%d %H:%M}",
        ]
        for row in post.registrations.select_related("member")
    ]
    return workbook([[title(Registration._meta.get_field(name)) for name in columns], *rows])


def _keys(values: list[str]) -> set[int]:
    """Read primary keys from a form. One field may hold several, separated by spaces."""
    keys = [parse_pk(Registration, word) for word in " ".join(values).split()]
    return {key for key in keys if key is not None}


def notify_of_change(request: HttpRequest, post: Post, before: Post) -> None:
    """Email the registered people whom a saved edit affects, and report the result to the coordinator."""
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
    """The part of the posts' pages that is about those who come."""

    def get_urls(self) -> list[URLPattern]:
        wrap = self.admin_site.admin_view
        return [
            *(
                path(f"<int:pk>/participants.{kind}", wrap(self.file_view), {"kind": kind}, f"news_post_{kind}")
                for kind in FILES
            ),
            path("<int:pk>/attendance/", wrap(self.attendance_view), name="news_post_attendance"),
            *super().get_urls(),
        ]

    def event(self, request: HttpRequest, pk: int) -> Post:
        post: Post = self.get_editable_or_404(request, pk)
        if not post.is_event:
            raise Http404
        return post

    def file_view(self, request: HttpRequest, pk: int, kind: str) -> HttpResponse:
        post = self.event(request, pk)
        name = pgettext("file name", "participants") + f"-{timezone.localdate(post.starts_at)}-{post.slug}.{kind}"
        return HttpResponse(
            attendance_list(post) if kind == "pdf" else as_workbook(post),
            content_type=FILES[kind],
            headers={"Content-Disposition": content_disposition_header(True, name)},
        )

    def attendance_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Saves the ticks that differ from what the page showed, so that two at the door do not undo each other's."""
        if request.method == "POST":
            self.lock(str(pk))
        post = self.event(request, pk)
        if request.method == "POST" and takes_attendance(post):
            now = _keys(request.POST.getlist("present"))
            shown = _keys(request.POST.getlist("shown"))
            rows = post.registrations.listed()
            rows.filter(pk__in=now - shown).update(attended=True)
            rows.filter(pk__in=shown - now).update(attended=False)
            if "all" in request.POST:
                rows.coming().update(attended=True)
            self.log_done(request, post, gettext_noop("Attendance was marked."))
            messages.success(
                request, gettext("Saved. Present: %(count)d.") % {"count": rows.filter(attended=True).count()}
            )
        elif request.method == "POST":
            messages.error(request, gettext("Nothing was saved: the event was cancelled or moved to a later day."))
        return redirect("admin:news_post_change", pk)
