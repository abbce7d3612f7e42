"""Verbs with which the coordinator rejects, closes or reopens an application."""

from datetime import timedelta
from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications import emails
from applications.exceptions import AlreadyKnown, Refused
from applications.models import Application, Ballot, ClosingReason, Status
from applications.terms import Progress
from applications.workflow.admission import already_member_message, refuse_duplicate
from applications.workflow.balloting import why_cannot_decide
from applications.workflow.joining import (
    DAYS_TO_ANSWER,
    end_without_admission,
    has_no_sent_rejection,
    set_status_unless_duplicate,
)
from applications.workflow.transitions import Actor, HistoryLine, require_non_blank_text, verb
from cluster_portal.base.database import lock_table
from members.models import Member, User


@verb(
    Actor.COORDINATOR,
    sources=(Status.LAPSED, Status.REJECTED),
    targets=(Status.REJECTED,),
    history_line=HistoryLine(gettext_lazy("The applicant was told of the rejection"), text="rejection_reason"),
    holds=has_no_sent_rejection,
)
def reject(application: Application, by: User, reason: str) -> Application:
    """Make the application's rejection final and email it to the applicant with the reason.

    This also rejects an application whose ballot ended without a decision (status "lapsed").
    """
    now = timezone.now()
    reason = require_non_blank_text(reason, _("Write the reason; the applicant will read it."))
    decided_at = application.decided_at or now
    end_without_admission(
        application, Status.REJECTED, rejection_reason=reason, decided_at=decided_at, applicant_told_at=now
    )
    emails.email_applicant(application, "application_rejected")
    return application


def why_cannot_close(application: Application) -> str:
    """Return an error message if the application cannot be closed, or an empty string.

    Closing must not replace a vote or a meeting's decision, unless the organisation has become a member in another way.
    """
    if application.is_put_to_decision and not already_member_message(application):
        return _("This application has been put up for a decision, so it cannot be closed without one.")
    return ""


@verb(
    Actor.COORDINATOR,
    sources=(Status.SUBMITTED, Status.INFORMATION_REQUESTED, Status.APPROVED, Status.LAPSED),
    targets=(Status.CLOSED,),
    history_line=HistoryLine(gettext_lazy("Closed without a decision"), text="closing_words", choice="closing_reason"),
    obstacle=why_cannot_close,
)
def close(application: Application, by: User, reason: str, words: str = "") -> Application:
    """Close the application without a decision, so that the organisation can apply again.

    The applicant is emailed the `reason` (a `ClosingReason` value) and the explanation in `words`. No email is sent for
    spam.
    """
    if reason not in reasons_to_close(application):
        raise Refused(_("Choose why the application is closed."))
    _close_and_email_applicant(application, reason, words)
    return application


def _close_and_email_applicant(application: Application, reason: str, words: str) -> None:
    end_without_admission(
        application, Status.CLOSED, closing_reason=reason, closing_words=words.strip(), closed_at=timezone.now()
    )
    emails.cancel_unsent_emails(application, *emails.QUESTIONS, "application_entered")
    if reason != ClosingReason.SPAM:
        emails.email_applicant(application, "application_closed")


def why_not_overdue(application: Application) -> str:
    if application.is_overdue:
        return ""
    return _("The applicant is not overdue, so the application cannot be closed.")


@verb(
    Actor.COORDINATOR,
    sources=(Status.APPROVED,),
    targets=(Status.CLOSED,),
    history_line=HistoryLine(gettext_lazy("Closed because the applicant was overdue"), text="closing_words"),
    holds=lambda application: Progress(application).was_told,
    obstacle=why_not_overdue,
)
def close_overdue(application: Application, by: User, words: str = "") -> Application:
    """Close an approved application whose terms were not met in time. That undoes a decision, so voters are told."""
    _close_and_email_applicant(application, ClosingReason.UNMET, words)
    voters = emails.voter_recipients(Member.objects.founders())
    emails.queue_application_email(application, "terms_unmet", voters, {"by": by}, roles=emails.VOTERS)
    return application


def reasons_to_close(application: Application) -> list[ClosingReason]:
    """Return the reasons for which the coordinator may close this application without a decision.

    The only one is "already a member" once the application has a ballot or a meeting.
    """
    if application.is_put_to_decision:
        return [ClosingReason.MEMBER]
    return [reason for reason in ClosingReason if reason != ClosingReason.UNMET]


def why_cannot_reopen(application: Application) -> str:
    if timezone.localdate() > application.reopens_until:
        return _("It was closed more than 30 days ago. The organisation may apply again.")
    return ""


@verb(
    Actor.COORDINATOR,
    sources=(Status.CLOSED,),
    targets=(Status.SUBMITTED, Status.INFORMATION_REQUESTED, Status.APPROVED, Status.LAPSED),
    history_line=HistoryLine(gettext_lazy("Reopened")),
    obstacle=why_cannot_reopen,
)
def reopen(application: Application, by: User) -> Application:
    """Return a closed application to its previous status, and email the applicant.

    An unanswered question is sent again with a new deadline. Otherwise no email is sent if it was closed as spam. Raise
    Refused if the applicant's account is closed, the organisation is a member, or the application would be a duplicate.
    """
    # Another application of the organisation may be put to the vote at the same moment.
    lock_table(Ballot)
    check_may_reopen(application)
    was_spam = application.closing_reason == ClosingReason.SPAM
    status = status_before_closing(application)
    values: dict[str, Any] = {"closing_reason": "", "closing_words": "", "closed_at": None}
    if status == Status.INFORMATION_REQUESTED:
        values["answer_by"] = timezone.localdate() + timedelta(days=DAYS_TO_ANSWER)
        values["reminded_at"] = timezone.now()
    elif Progress(application).was_told:
        # The money may have come late, so the applicant stays overdue and is not asked again.
        values["answer_by"] = application.history.exclude(status=Status.CLOSED).latest("pgh_id").answer_by
    set_status_unless_duplicate(application, status, **values)
    emails.cancel_unsent_emails(application, "application_closed", "terms_unmet")
    if status == Status.INFORMATION_REQUESTED:
        emails.email_applicant(application, "information_requested")
    elif not was_spam:  # Closing as spam sends no email, so reopening sends none either.
        emails.email_applicant(application, "application_reopened")
    return application


def check_may_reopen(application: Application) -> None:
    """Raise Refused if the closed application must not be reopened.

    That is so if the applicant's account is closed, the organisation has become a member, or the application would
    duplicate another open one. The admin also calls this for its confirmation page.
    """
    if not application.applicant.is_active:
        raise Refused(_("The applicant’s account is closed, so nobody could answer for the organisation."))
    refuse_duplicate(application)
    if application.is_put_to_decision:
        message = why_cannot_decide(application)
        if message:
            raise AlreadyKnown(message)


def status_before_closing(application: Application) -> Status:
    return Status(application.history.exclude(status=Status.CLOSED).latest("pgh_id").status)
