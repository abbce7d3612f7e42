"""What voters read of an application, and the page on which they read it for a meeting."""

from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_safe

from applications.ballot.past import describe_past
from applications.double_roles import describe_double_roles, is_result_hidden
from applications.models import Application, MeetingScan
from applications.models.answers import Readers
from applications.models.revision import answered_questions
from applications.permissions import may_read_for_meetings, may_see_ballot, may_see_meeting_scan, readable_for_meetings
from applications.shown_answers import present_answers
from cluster_portal.base.uploads.kept import attachment_response
from cluster_portal.desk.entry_checks import staff_entry_checks_required


def reading_context(application: Application) -> dict[str, object]:
    """Return what a ballot and the page for a meeting both show."""
    in_heading = ("name", "summary_lt", "summary_en")
    return {
        "application": application,
        "notices": [*describe_double_roles(application), *describe_past(application)],
        "clarifications": answered_questions(application, Readers.VOTERS),
        "answers": present_answers(application, Readers.VOTERS, without=in_heading).values(),
    }


@require_safe
@staff_entry_checks_required
def read_application(request: HttpRequest, pk: int) -> HttpResponseBase:
    """Show the application to a voter, or to the coordinator, who may print it for a general meeting."""
    if not may_read_for_meetings(request.user):
        raise PermissionDenied
    application = get_object_or_404(Application, pk=pk, submitted_at__isnull=False)
    if is_result_hidden(request.user, application):
        return redirect(application)
    if not readable_for_meetings().contains(application):
        # The link in an agenda keeps working if the application is put to the vote after all.
        if may_see_ballot(request.user, application):
            return redirect("ballots:detail", pk)
        return render(request, "applications/ballot/off_agenda.html", status=404)
    context = reading_context(application)
    context["may_see_scan"] = application.meeting and may_see_meeting_scan(request.user, application.meeting)
    return render(request, "applications/ballot/reading.html", context)


@require_safe
@staff_entry_checks_required
def serve_meeting_scan(request: HttpRequest, meeting_pk: int) -> HttpResponseBase:
    scan = get_object_or_404(MeetingScan, meeting=meeting_pk)
    if not may_see_meeting_scan(request.user, scan.meeting):
        raise Http404
    return attachment_response(request, scan)
