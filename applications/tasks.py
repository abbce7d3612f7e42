"""What the clock does with applications, and whether it did."""

import logging
from collections.abc import Iterable
from datetime import timedelta
from typing import Any

from celery import shared_task
from django.db import transaction
from django.utils import timezone

from applications import emails
from applications.exceptions import Refused
from applications.models import Application, Status
from applications.models.application import REMINDERS_AT
from applications.workflow import balloting, joining
from applications.workflow.transitions import Verb
from cluster_portal.operations.checks.finding import Finding, fault, fine
from cluster_portal.operations.checks.work import by_the_clock
from cluster_portal.operations.metrics import Figure

logger = logging.getLogger(__name__)
DRAFT_LEFT = timedelta(days=14)


@shared_task
def close_due_ballots() -> int:
    """Close every ballot whose deadline, or early end, has come; returns how many."""
    return take(balloting.close_voting, Application.objects.with_ballot_over_at(timezone.now()))


@shared_task
def remind_voters() -> int:
    """Remind the founders that have not voted, where a reminder of the rule is due; returns on how many ballots."""
    return take(balloting.remind_voters, Application.objects.filter(status=Status.VOTING))


@shared_task
def call_new_voters() -> int:
    """Call those who may vote by now and were appointed after the founders were called; returns on how many ballots."""
    return take(balloting.call_new_voters, Application.objects.filter(status=Status.VOTING))


@shared_task
def remind_applicants() -> int:
    """Remind those whose answer to the coordinator's question is soon due; returns how many."""
    return take(joining.remind_applicant, Application.objects.filter(status=Status.INFORMATION_REQUESTED))


def take(verb: Verb[Any, [], Application], applications: Iterable[Application]) -> int:
    """Take the step with each where it is due; returns with how many. One broken application must not hold up the
    others.
    """
    count = 0
    for application in applications:
        try:
            verb(application, None)
            count += 1
        except Refused:
            continue
        except Exception:
            logger.exception("application %s: %s failed", application.pk, verb.name)
    return count


@shared_task
@transaction.atomic
def remind_of_drafts() -> int:
    """Remind the applicants of drafts that they left two weeks ago, each once; returns how many."""
    now = timezone.localtime()
    if now.time() < REMINDERS_AT:
        return 0
    left = Application.objects.filter(status=Status.DRAFT, reminded_at=None, updated_at__lt=now - DRAFT_LEFT)
    drafts = left.select_related("applicant").select_for_update(of=("self",), skip_locked=True)
    for draft in drafts:
        emails.queue(draft, "draft_reminder", [emails.recipient(draft.applicant)])
    # Their own time of change stays.
    return Application.objects.filter(pk__in=[draft.pk for draft in drafts]).update(reminded_at=now)


GRACE = timedelta(minutes=10)  # the scheduled task has run several times by then


def overdue_ballots() -> int:
    """How many ballots are open though their end came some runs of the scheduled task ago."""
    return Application.objects.with_ballot_over_at(timezone.now() - GRACE).count()


@by_the_clock
def ballots() -> Finding:
    """Whether every ballot is closed when its end comes."""
    if count := overdue_ballots():
        found = f"{count} should have been closed by now"
        return fault(found, "see “beat” and “worker”, and look for “close” in the log of portal-worker")
    return fine("none is open after its end")


OVERDUE = Figure("portal_ballots_overdue", "Ballots that should have been closed.", overdue_ballots)
WHILE_QUIET = (
    "Ballots past their deadline, which close",
    lambda: Application.objects.with_ballot_over_at(timezone.now()).count(),
)
