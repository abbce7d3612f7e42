"""Scheduled Celery tasks for applications, and the health check and metric that monitor them."""

import logging
from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Any

from celery import shared_task
from django.utils import timezone

from applications.exceptions import Refused
from applications.form.reminders import send_draft_reminders
from applications.models import Application, Question, Status, Subject
from applications.questions.turnout import email_turnout
from applications.workflow import balloting, joining
from applications.workflow.transitions import Verb
from cluster_portal.operations.checks.background_work import skip_in_restored_copy
from cluster_portal.operations.checks.finding import Finding, fault_finding, ok_finding
from cluster_portal.operations.metrics import Gauge

logger = logging.getLogger(__name__)


@shared_task
def close_due_ballots() -> int:
    """Close every ballot whose deadline or early closing time has passed, and return how many were closed."""
    return run_verb_on_each(balloting.close_voting, _subjects_with_ballot_over_at(timezone.now()))


@shared_task
def remind_voters() -> int:
    """Send the due reminders to voters and the turnout to staff. Return on how many ballots voters were reminded."""
    count = run_verb_on_each(balloting.remind_voters, subjects_in_voting())
    email_turnout()
    return count


@shared_task
def call_new_voters() -> int:
    """Email a request to vote to users who became able to vote for a founder after its ballot opened.

    Return the number of ballots for which such emails were queued.
    """
    return run_verb_on_each(balloting.call_new_voters, subjects_in_voting())


@shared_task
def remind_applicants() -> int:
    """Remind applicants whose answer, entry fee or signed papers are due soon, and return how many there were."""
    return run_verb_on_each(joining.remind_applicant, Application.objects.exclude(answer_by=None))


def subjects_in_voting() -> list[Subject]:
    return [*Application.objects.filter(status=Status.VOTING), *Question.objects.filter(status=Question.Status.VOTING)]


def _subjects_with_ballot_over_at(moment: datetime) -> list[Subject]:
    questions = Question.objects.filter(status=Question.Status.VOTING, ballot__closes_at__lte=moment)
    return [*Application.objects.with_ballot_over_at(moment), *questions.order_by("ballot__closes_at", "pk")]


def run_verb_on_each[S: Subject](verb: Verb[S, Any, [], S], subjects: Iterable[S]) -> int:
    """Run a workflow verb on each subject, without a user, and return how many times it succeeded.

    A refusal means that the action is not due. Other errors are logged, so that one broken subject does not block
    the rest.
    """
    count = 0
    for subject in subjects:
        try:
            verb(subject, None)
            count += 1
        except Refused:
            continue
        except Exception:
            logger.exception("%s %s: %s failed", subject._meta.model_name, subject.pk, verb.name)
    return count


@shared_task
def remind_of_drafts() -> int:
    """Remind applicants of the drafts that they have left, and return how many were reminded."""
    return send_draft_reminders()


# The task that closes ballots runs several times within this period.
BALLOT_OVERDUE_AFTER = timedelta(minutes=10)


def _count_overdue_ballots() -> int:
    """Return the number of ballots that have not been closed although voting ended over `BALLOT_OVERDUE_AFTER` ago."""
    return len(_subjects_with_ballot_over_at(timezone.now() - BALLOT_OVERDUE_AFTER))


@skip_in_restored_copy
def ballots() -> Finding:
    """Run the health check that reports a fault if any ballot is still open well after its end."""
    if count := _count_overdue_ballots():
        found = f"{count} should have been closed by now"
        return fault_finding(found, "see “beat” and “worker”, and look for “close” in the log of portal-worker")
    return ok_finding("none is open after its end")


OVERDUE = Gauge("portal_ballots_overdue", "Ballots that should have been closed.", _count_overdue_ballots)
