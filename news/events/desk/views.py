"""The desk's views of an event that save attendance, add a participant and download the participants."""

from dataclasses import asdict
from http import HTTPStatus

from django.contrib import messages
from django.contrib.admin.models import LogEntry
from django.contrib.contenttypes.models import ContentType
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext, gettext_noop, pgettext

from cluster_portal.base.requests.downloads import download_response
from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.navigation import Subject
from news.desk.overview import post_overview
from news.events import registering
from news.events.desk import door, meeting, overview
from news.events.desk.downloads import members_sheet_pdf, registrations_workbook, sign_in_sheet_pdf
from news.events.desk.steps import AddAttendee
from news.models import Post


def _attendance_json_data(post: Post, counts: door.AttendanceCounts) -> dict[str, object]:
    """Return what `static/js/door.js` shows after a tick: who is present, the counts, and the figures by label."""
    return {
        "present": list(post.registrations.listed().filter(attended=True).values_list("pk", flat=True)),
        "counts": asdict(counts),
        "figures": {str(figure.label): figure.number for figure in overview.headline_figures(post, counts)},
    }


def _get_event_or_404(post_admin: DeskAdmin, request: HttpRequest, pk: int) -> Post:
    post: Post = post_admin.get_editable_or_404(request, pk)
    if not post.is_event:
        raise Http404
    return post


def download_participants(post_admin: DeskAdmin, request: HttpRequest, pk: int, kind: str) -> HttpResponse:
    """Download the participants as a sign-in sheet if `kind` is "pdf", and otherwise as a workbook.

    With `?list=members`, the sheet lists the members instead of the registered people.
    """
    post = _get_event_or_404(post_admin, request, pk)
    prefix = pgettext("file name", "participants")
    if kind == "pdf" and request.GET.get("list") == "members":
        prefix = pgettext("file name", "members")
        content = members_sheet_pdf(post)
    elif kind == "pdf":
        content = sign_in_sheet_pdf(post)
    else:
        content = registrations_workbook(post)
    return download_response(content, f"{prefix}-{timezone.localdate(post.starts_at)}-{post.slug}.{kind}")


def add_participant_view(post_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    """Put the posted person on the event's list, or else show the overview with the form for that open."""
    if not request.user.is_authenticated:
        raise PermissionDenied
    post_admin.lock_on_post(request, str(pk))
    post = post_admin.get_editable_or_404(request, pk)
    step = AddAttendee(submitted_data(request), record=post)
    obstacle = step.obstacle(post)
    # A refusal keeps what was typed in the form, which only an event's overview has.
    if obstacle and not (step.is_bound and post.is_event):
        messages.error(request, obstacle)
        return post_overview(post_admin, request, post)
    if obstacle:
        step.add_error(None, obstacle)
    if step.is_valid():
        try:
            messages.success(request, step.take(request.user))
        except registering.RegistrationRefused as refusal:
            step.add_error(None, str(refusal))
        else:
            post_admin.log_done(request, post, step.log_message)
            return redirect(step.success_url())
    return post_overview(post_admin, request, post, tab="participants", adding=step, is_adding=True)


def save_attendance_view(post_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    """Save the posted attendance, and return to the row that was ticked. The page's script is answered in JSON."""
    if request.method != "POST":
        post = _get_event_or_404(post_admin, request, pk)
        # The log-in page leads here if the session had ended before a tick.
        messages.warning(request, gettext("The last tick was not saved. Press the name again."))
        return redirect(Subject(Post, post.pk).url)

    post_admin.lock(str(pk))
    post = _get_event_or_404(post_admin, request, pk)
    wants_json = request.get_preferred_type(["text/html", "application/json"]) == "application/json"
    url = Subject(Post, pk).url
    present, absent = door.parse_posted_attendance(post, request.POST)
    try:
        changed = door.mark_attendance(post, present, absent)
    except registering.RegistrationRefused as refusal:
        if wants_json:
            return JsonResponse({"error": str(refusal)}, status=HTTPStatus.CONFLICT)
        messages.error(request, str(refusal))
        return redirect(url)
    if changed:
        _log_attendance(post_admin, request, post)

    counts = door.count_attendance(post)
    message = gettext("Saved. Present: %(count)d.") % {"count": counts.present}
    members_present = ""
    if turnout := meeting.count_members(post):
        members_present = turnout.sentence
        message = f"{message} {members_present}".strip()
    if wants_json:
        return JsonResponse({"message": message, "turnout": members_present, **_attendance_json_data(post, counts)})
    messages.success(request, message)
    named = present | absent
    if len(named) == 1:
        url += door.AttendeeFilter(request.POST).url_suffix_for_row(named.pop())
    return redirect(url)


def _log_attendance(post_admin: DeskAdmin, request: HttpRequest, post: Post) -> None:
    """Log that the user marked attendance, once a day, because an entry for each tick would flood the log."""
    what = gettext_noop("Attendance was marked.")
    entries = LogEntry.objects.filter(content_type=ContentType.objects.get_for_model(Post), object_id=str(post.pk))
    if not entries.filter(user=request.user.pk, change_message=what, action_time__date=timezone.localdate()):
        post_admin.log_done(request, post, what)
