"""Tells the coordinator the turnout while there is still time to record paper votes or to extend a written vote."""

from datetime import timedelta
from itertools import groupby

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from applications.emails import staff_recipients
from applications.models import Question
from applications.models.application import is_reminder_due
from applications.questions.emails import TEMPLATE_PREFIX
from cluster_portal.base.kept_sql import NOW
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import queue_mails

DAYS_BEFORE_LAST = 2
# A vote closes at the end of its last day, so this period begins with the day of the notice.
NOTICE_PERIOD = timedelta(days=DAYS_BEFORE_LAST + 1)


def questions_ending_soon() -> QuerySet[Question]:
    """Return the open questions whose last day is at most two days away."""
    return Question.objects.filter(status=Question.Status.VOTING, ballot__closes_at__range=(NOW, NOW + NOTICE_PERIOD))


@transaction.atomic
def email_turnout() -> None:
    """Queue one email to the staff about all questions that share a last day, unless it has been queued before."""
    now = timezone.now()
    ending = questions_ending_soon().select_related("ballot__rule").order_by("ballot__closes_at", "pk")
    for last_day, group in groupby(ending, lambda question: question.ballot.last_day):
        questions = list(group)
        first_ballot = questions[0].ballot
        key = f"question:turnout:{last_day}"
        # A vote that opened too late for the first of these mornings gets the next.
        is_due = is_reminder_due(last_day, range(DAYS_BEFORE_LAST + 1), first_ballot.opened_at, now)
        if is_due and not OutgoingMail.objects.filter(topic="question", occasion=key).exists():
            queue_mails(
                key=key,
                recipients=staff_recipients(),
                template=TEMPLATE_PREFIX + "turnout",
                context={"questions": questions, "ballot": first_ballot},
                topic="question",
                kind="turnout",
                roles=["desk:applications"],
            )
