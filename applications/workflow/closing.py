"""The coordinator’s ways to end an application, and back."""

from datetime import timedelta
from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications import emails
from applications.exceptions import AlreadyKnown, Refused
from applications.models import Application, Ballot, ClosingReason, Status
from applications.workflow.admission import already_member, refuse_duplicate
from applications.workflow.balloting import decided_already
from applications.workflow.joining import DAYS_TO_ANSWER, is_not_told_of_a_rejection, set_status_unless_duplicate
from applications.workflow.transitions import Actor, HistoryLine, required_text, set_status, verb
from cluster_portal.base.database import lock_table
from members.models import User


@verb(
    Actor.COORDINATOR,
    sources=(Status.LAPSED, Status.REJECTED),
    targets=(Status.REJECTED,),
    history_line=HistoryLine(gettext_lazy("The applicant was told of the rejection"), text="rejection_reason"),
    holds=is_not_told_of_a_rejection,
)
def reject(application: Application, by: User, reason: str) -> Application:
    """Tell the applicant of the decision against it, with its reason; closes a lapsed application as rejected."""
    now = timezone.now()
    reason = required_text(reason, _("Write the reason; the applicant will read it."))
    decided_at = application.decided_at or now
    set_status(application, Status.REJECTED, rejection_reason=reason, decided_at=decided_at, applicant_told_at=now)
    emails.tell_applicant(application, "application_rejected")
    return application


def left_to_the_founders(application: Application) -> str:
    """Closing never replaces a vote, unless the organisation has become a member in another way."""
    if hasattr(application, "ballot") and not already_member(application):
        return _("The founders decide on this application: it cannot be closed in place of their decision.")
    return ""


@verb(
    Actor.COORDINATOR,
    sources=(Status.SUBMITTED, Status.INFORMATION_REQUESTED, Status.APPROVED, Status.LAPSED),
    targets=(Status.CLOSED,),
    history_line=HistoryLine(gettext_lazy("Closed without a decision"), text="closing_words", choice="closing_reason"),
    obstacle=left_to_the_founders,
)
def close(application: Application, by: User, reason: str, words: str = "") -> Application:
    """End it without a decision; its codes are free again. The applicant reads the reason and `words`; spam gets no
    email.
    """
    if reason not in reasons_to_close(application):
        raise Refused(_("Choose why the application is closed."))
    closed = {"closing_reason": reason, "closing_words": words.strip(), "closed_at": timezone.now()}
    set_status(application, Status.CLOSED, answer_by=None, **closed)
    emails.discard(application, *emails.QUESTIONS)
    if reason != ClosingReason.SPAM:
        emails.tell_applicant(application, "application_closed")
    return application


def reasons_to_close(application: Application) -> list[ClosingReason]:
    return [ClosingReason.MEMBER] if hasattr(application, "ballot") else list(ClosingReason)


def too_late(application: Application) -> str:
    if timezone.localdate() > application.reopens_until:
        return _("It was closed more than 30 days ago. The organisation may apply again.")
    return ""


@verb(
    Actor.COORDINATOR,
    sources=(Status.CLOSED,),
    targets=(Status.SUBMITTED, Status.INFORMATION_REQUESTED, Status.APPROVED, Status.LAPSED),
    history_line=HistoryLine(gettext_lazy("Reopened")),
    obstacle=too_late,
)
def reopen(application: Application, by: User) -> Application:
    """Back to where it stood; a question that was not answered gets a new day. Raises as `refuse_reopening` does."""
    lock_table(Ballot)  # another application of the organisation may be put to the vote at this moment
    refuse_reopening(application)
    news = "" if application.closing_reason == ClosingReason.SPAM else "application_reopened"  # of spam none was told
    status = status_before(application)
    values: dict[str, Any] = {"closing_reason": "", "closing_words": "", "closed_at": None}
    if status == Status.INFORMATION_REQUESTED:
        news = "information_requested"
        values |= {"answer_by": timezone.localdate() + timedelta(days=DAYS_TO_ANSWER), "reminded_at": timezone.now()}
    set_status_unless_duplicate(application, status, **values)
    emails.discard(application, "application_closed")
    if news:
        emails.tell_applicant(application, news)
    return application


def refuse_reopening(application: Application) -> None:
    """Raises what `reopen` raises; also asked before it."""
    if not application.applicant.is_active:
        raise Refused(_("The applicant’s account is closed, so nobody could answer for the organisation."))
    refuse_duplicate(application)
    if hasattr(application, "ballot") and (words := decided_already(application)):
        raise AlreadyKnown(words)


def status_before(application: Application) -> Status:
    """Where a closed application stood."""
    return Status(application.history.exclude(status=Status.CLOSED).latest("pgh_id").status)
