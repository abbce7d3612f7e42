"""Recording what a meeting decided, and taking such a record back. The voters are told, but cannot block either."""

from collections.abc import Mapping
from datetime import date, datetime, time

from django.db import transaction
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications import emails
from applications.exceptions import Refused
from applications.models import Application, Ballot, DecisionRule, Meeting, MeetingScan, Status
from applications.workflow.balloting import why_cannot_decide
from applications.workflow.joining import has_no_sent_rejection
from applications.workflow.terms import cancel_terms
from applications.workflow.transitions import Actor, HistoryLine, validate_or_refuse, verb
from cluster_portal.base.database import lock_table
from cluster_portal.base.dates import day_until_now
from cluster_portal.base.required import require_not_none
from cluster_portal.base.saving import save_fields
from cluster_portal.base.uploads.attachments import CheckedFile
from members.models import User


def why_no_meetings() -> str:
    if DecisionRule.current().has_meetings:
        return ""
    return _("If your statutes let a meeting decide, first choose that under Settings → Joining rules.")


def why_day_is_too_early(application: Application, day: date) -> str:
    submitted_on = timezone.localdate(application.submitted_at)
    if day < submitted_on:
        return _("The application was submitted on %(day)s, after the meeting.") % {"day": date_format(submitted_on)}
    return ""


def find_or_build_meeting(day: date, number: str) -> Meeting:
    """Return the meeting of that day, with `number` if one is given. Nothing is saved.

    A forgotten or corrected decision thus joins the others, and the minutes are added once for them all.
    """
    rule = DecisionRule.current()
    meeting = Meeting.objects.filter(day=day, body_lt=rule.body_lt).first()
    if meeting is None:
        meeting = Meeting(day=day, body_lt=rule.body_lt, body_en=rule.body_en)
    meeting.number = number or meeting.number
    return meeting


@transaction.atomic
def save_with_scan(meeting: Meeting, scan: CheckedFile | None, *, remove_scan: bool = False) -> None:
    """Save the meeting. A new scan replaces the earlier one."""
    meeting.save()
    if scan or remove_scan:
        MeetingScan.objects.filter(meeting=meeting).delete()
    if scan:
        MeetingScan(meeting=meeting).keep(*scan)


@transaction.atomic
def record_meeting(
    outcomes: Mapping[Application, str], by: User, day: date, number: str = "", scan: CheckedFile | None = None
) -> Meeting:
    """Record all of a meeting's decisions or none, and send each voter one email about them."""
    validate_or_refuse(day_until_now, day)
    list(Application.objects.filter(pk__in=[one.pk for one in outcomes]).order_by("pk").select_for_update())
    # Another application of one of these organisations may be decided or put to the vote at the same moment.
    lock_table(Ballot)
    meeting = find_or_build_meeting(day, number)
    save_with_scan(meeting, scan)
    decided = []
    for application, outcome in outcomes.items():
        try:
            decided.append(record_decision(application, by, meeting, outcome))
        except Refused as refusal:
            raise Refused(f"{application}: {refusal.message}") from refusal
    emails.notify_of_meeting(meeting, "meeting_recorded", by, decided)
    return meeting


@verb(
    Actor.COORDINATOR,
    sources=(Status.SUBMITTED, Status.LAPSED),
    targets=(Status.APPROVED, Status.REJECTED),
    history_line=HistoryLine(gettext_lazy("A meeting’s decision was recorded"), text="meeting", choice="status"),
    obstacle=lambda application: why_no_meetings() or why_cannot_decide(application),
)
def record_decision(application: Application, by: User, meeting: Meeting, outcome: str) -> Application:
    """Approve or reject one application. Call it through `record_meeting`, which locks and sends the email."""
    if message := why_day_is_too_early(application, meeting.day):
        raise Refused(message)
    start_of_day = timezone.make_aware(datetime.combine(meeting.day, time.min))
    decided_at = max(start_of_day, require_not_none(application.submitted_at))
    # The applicant sees `updated_at`, so a new value would give a rejection away.
    save_fields(application, status=outcome, meeting=meeting, decided_at=decided_at)
    return application


@verb(
    Actor.COORDINATOR,
    sources=(Status.APPROVED, Status.REJECTED),
    targets=(Status.SUBMITTED, Status.LAPSED),
    history_line=HistoryLine(gettext_lazy("The record of the meeting’s decision was cancelled")),
    holds=lambda application: application.meeting_id is not None and has_no_sent_rejection(application),
)
def take_back_record(application: Application, by: User) -> Application:
    """Return the application to where it stood before the meeting, and email the voters."""
    emails.notify_of_meeting(require_not_none(application.meeting), "record_taken_back", by, [application])
    without_terms = cancel_terms(application)
    save_fields(application, status=application.status_before_decision, meeting=None, decided_at=None, **without_terms)
    return application
