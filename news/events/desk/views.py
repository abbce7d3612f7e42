"""An event at the desk: saving attendance, adding a person, the downloads, and the messages after an edit."""

from dataclasses import asdict
from http import HTTPStatus

from django.contrib import messages
from django.contrib.admin.models import LogEntry
from django.contrib.contenttypes.models import ContentType
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect
from django.urls import URLPattern, path
from django.utils import timezone
from django.utils.http import content_disposition_header
from django.utils.translation import gettext, gettext_noop, pgettext

from cluster_portal.desk.admin import submitted_data
from cluster_portal.desk.navigation import Subject
from cluster_portal.reports.desk.views import FILES
from cluster_portal.reports.documents import of_cluster
from members.import_export.downloads import title, workbook
from news.desk.overview import OverviewPage
from news.events import registering
from news.events.desk import door, overview
from news.events.desk.steps import AddAttendee, recipients, unreachable
from news.events.desk.validation import warnings_after_change
from news.models import Post, Registration

# The sign-in sheet has this many empty lines for people who come without registering.
BLANK_LINES = 5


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
    people = [[str(row), row.comes_from] for row in door.by_name(post.registrations.participants())]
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


def _door_state(post: Post, counts: door.Counts) -> dict[str, object]:
    """Return what `static/js/door.js` shows after a tick: who is present, the counts, and the figures by label."""
    return {
        "present": list(post.registrations.listed().filter(attended=True).values_list("pk", flat=True)),
        "counts": asdict(counts),
        "figures": {str(figure.label): figure.number for figure in overview.figures(post, counts)},
    }


class EventPages(OverviewPage):
    """The views that events add to the admin of posts."""

    def get_urls(self) -> list[URLPattern]:
        """Add the URLs that download an event's participants, add a participant and save who attended."""
        wrap = self.admin_site.admin_view
        downloads = [
            path(f"<int:pk>/participants.{kind}", wrap(self.file_view), kwargs={"kind": kind}, name=f"news_post_{kind}")
            for kind in FILES
        ]
        return [
            *downloads,
            path("<int:pk>/add-person/", wrap(self.add_person_view), name="news_post_add-person"),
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

    def add_person_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Put the posted person on the event's list, or else show the overview with the form for that open."""
        if not request.user.is_authenticated:
            raise PermissionDenied
        if request.method == "POST":
            self.lock(str(pk))
        post = self.get_editable_or_404(request, pk)
        step = AddAttendee(submitted_data(request), record=post)
        obstacle = step.obstacle(post)
        # A refusal keeps what was typed in the form, which only an event's overview has.
        if obstacle and not (step.is_bound and post.is_event):
            messages.error(request, obstacle)
            return self.overview(request, post)
        if obstacle:
            step.add_error(None, obstacle)
        if step.is_valid():
            try:
                messages.success(request, step.take(request.user))
            except registering.RegistrationRefused as refusal:
                step.add_error(None, str(refusal))
            else:
                self.log_done(request, post, gettext_noop("Add a participant"))
                return redirect(step.success_url())
        return self.overview(request, post, tab="participants", adding=step, is_adding=True)

    def attendance_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Save the posted attendance, and return to the row that was ticked. The page's script is answered in JSON."""
        if request.method != "POST":
            post = self.get_event_or_404(request, pk)
            # The log-in page leads here if the session had ended before a tick.
            messages.warning(request, gettext("The last tick was not saved. Press the name again."))
            return redirect(Subject(Post, post.pk).address)

        self.lock(str(pk))
        post = self.get_event_or_404(request, pk)
        wants_json = request.get_preferred_type(["text/html", "application/json"]) == "application/json"
        url = Subject(Post, pk).address
        present, absent = door.posted_ticks(post, request.POST)
        try:
            changed = door.mark(post, present, absent)
        except registering.RegistrationRefused as refusal:
            if wants_json:
                return JsonResponse({"error": str(refusal)}, status=HTTPStatus.CONFLICT)
            messages.error(request, str(refusal))
            return redirect(url)
        if changed:
            self.log_attendance(request, post)

        counts = door.counts(post)
        message = gettext("Saved. Present: %(count)d.") % {"count": counts.present}
        if wants_json:
            return JsonResponse({"message": message, **_door_state(post, counts)})
        messages.success(request, message)
        named = present | absent
        if len(named) == 1:
            url += door.Selection(request.POST).leading_to(named.pop())
        return redirect(url)

    def log_attendance(self, request: HttpRequest, post: Post) -> None:
        """Log that the user marked attendance, once a day, because an entry for each tick would flood the log."""
        what = gettext_noop("Attendance was marked.")
        entries = LogEntry.objects.filter(content_type=ContentType.objects.get_for_model(Post), object_id=str(post.pk))
        if not entries.filter(user=request.user.pk, change_message=what, action_time__date=timezone.localdate()):
            self.log_done(request, post, what)
