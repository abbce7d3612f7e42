"""Records an SMTP outage. While it lasts, the desk and the doctor show the server's words, and no email gives up.

- If the server is out of reach, or refuses us before it knows the recipient, all emails pause and a single one is tried
  after each pause (`record_outage_postponing_all`).
- If it refuses an email in words that blame us, such as a sending limit, only that email pauses
  (`record_suspected_outage`). Words can deceive, so the others pause only when it has happened for several recipients
  in a row (`is_outage_confirmed`).
- After any other refusal the others carry on, and it counts as an outage only if none gets through
  (`record_outage_if_likely`).

The first email that the server accepts ends the outage.
"""

import logging
import random
from datetime import datetime, timedelta

from django.db import transaction
from django.db.models import Case, Max, Q, When
from django.db.models.functions import Lower, Now

from cluster_portal.mail.claims import due_emails
from cluster_portal.mail.models import OutgoingMail, Stoppage
from cluster_portal.mail.refusals import RefusalScope, blames_sender

logger = logging.getLogger(__name__)

FIRST_RETRY = timedelta(seconds=15)
# The pause stays short because people are waiting, and a server that has recovered accepts everything at once.
LONGEST_OUTAGE_PAUSE = timedelta(minutes=2)
# Refusals for this many recipients are unlikely to be the fault of their addresses.
MANY_RECIPIENTS = 3


def backoff_delay(attempts: int, longest: timedelta) -> timedelta:
    """Return the delay before the next attempt: 15 seconds, doubled each time up to `longest`, with 20% jitter."""
    return min(FIRST_RETRY * 2 ** min(attempts - 1, 12), longest) * random.uniform(0.8, 1.2)


def record_outage_postponing_all(answer: str, refused: OutgoingMail | None = None) -> None:
    """Record an SMTP outage with the server's reply `answer`, and postpone all due emails.

    This does not count as an attempt for any email. Emails that were tried before wait a little longer, and the one
    that was just `refused` longest, so that they block no others if the reply concerned only them.
    """
    logger.warning("the mail server takes nothing: %s", answer)
    with transaction.atomic():
        pause = _record_outage_attempt(answer)
        # Emails that would become due during the pause wait too, so that the server is contacted once per pause.
        queued = OutgoingMail.objects.filter(status=OutgoingMail.Status.QUEUED)
        soon = queued.filter(Q(due_at__lt=Now() + pause) | Q(pk__in=due_emails().values("pk")))
        waiting = soon.select_for_update(skip_locked=True).values("pk")
        due_at = Case(
            When(pk__in=[refused.pk] if refused else [], then=Now() + 1.5 * pause),
            When(claimed_at__isnull=False, then=Now() + 1.25 * pause),
            default=Now() + pause,
        )
        OutgoingMail.objects.filter(pk__in=waiting).update(due_at=due_at, error=answer)


@transaction.atomic
def record_suspected_outage(answer: str, refused: OutgoingMail) -> None:
    """Record an SMTP outage with the server's reply `answer`, but postpone only the email that was `refused`."""
    pause = _record_outage_attempt(answer)
    OutgoingMail.objects.filter(pk=refused.pk).update(due_at=Now() + pause)


def is_outage_confirmed() -> bool:
    """Return whether the server has blamed us in its replies for many recipients since it last accepted an email."""
    tried = OutgoingMail.objects.filter(status=OutgoingMail.Status.QUEUED, claimed_at__isnull=False)
    if last_accepted := _last_accepted_at():
        tried = tried.filter(claimed_at__gt=last_accepted)
    recipients = {to.lower() for to, answer in tried.values_list("to", "error") if blames_sender(answer)}
    return len(recipients) >= MANY_RECIPIENTS


def _record_outage_attempt(answer: str) -> timedelta:
    """Begin an outage or count another try of it, in the caller's transaction, and return the pause before the next."""
    stoppage, is_new = Stoppage.objects.select_for_update().get_or_create(pk=1, defaults={"answer": answer})
    if not is_new:
        stoppage.answer = answer
        stoppage.tries += 1
        stoppage.save()
    return backoff_delay(stoppage.tries, LONGEST_OUTAGE_PAUSE)


def record_outage_if_likely(mail: OutgoingMail, about: RefusalScope, answer: str) -> None:
    """Record an outage if the refusal of `mail`, which is saved already, suggests that no email gets through.

    It does if the server has accepted nothing since the email was written, or has refused many recipients in a row.
    """
    last_accepted = _last_accepted_at()
    is_all_refused = last_accepted is None or last_accepted < mail.created_at
    may_concern_all = about is RefusalScope.MAIL and (is_all_refused or Stoppage.objects.exists())
    # Retries prove nothing: the same few emails may be refused again and again while all others get through.
    if may_concern_all or (mail.attempts == 1 and count_refused_recipients(since=last_accepted) >= MANY_RECIPIENTS):
        Stoppage.objects.update_or_create(pk=1, defaults={"answer": answer})


def count_refused_recipients(since: datetime | None = None) -> int:
    """Return how many recipients have an email that waits for a retry, optionally only after a recent attempt."""
    mails = OutgoingMail.objects.awaiting_retry()
    if since:
        mails = mails.filter(claimed_at__gt=since)
    return mails.order_by().values(address=Lower("to")).distinct().count()


def is_only_this_email_refused(mail: OutgoingMail) -> bool:
    """Return whether the server has blamed us for this claimed email before, although it accepts others."""
    # On a claimed email, `claimed_at` and `error` are still those of the previous attempt.
    if mail.claimed_at is None or not blames_sender(mail.error) or Stoppage.objects.exists():
        return False
    last_accepted = _last_accepted_at()
    return last_accepted is not None and last_accepted > mail.created_at


def _last_accepted_at() -> datetime | None:
    """Return when the server last accepted an email, or None if it never has."""
    return OutgoingMail.objects.aggregate(last=Max("sent_at"))["last"]


@transaction.atomic(savepoint=False)
def end_outage() -> None:
    """End the outage, if there is one. Emails whose pauses have grown long meanwhile are retried soon."""
    if stoppage := Stoppage.objects.first():
        stoppage.delete()
        # The other emails keep their pauses, or every short outage would cost them an attempt.
        tried = OutgoingMail.objects.awaiting_retry().filter(claimed_at__gte=stoppage.since)
        distant = tried.filter(due_at__gt=Now() + LONGEST_OUTAGE_PAUSE)
        unlocked = distant.select_for_update(skip_locked=True).values("pk")
        OutgoingMail.objects.filter(pk__in=unlocked).update(due_at=Now() + FIRST_RETRY)


@transaction.atomic
def end_pauses() -> None:
    """Make every email due that waits because of the server's reply, whatever that was."""
    waiting = OutgoingMail.objects.filter(status=OutgoingMail.Status.QUEUED, due_at__gt=Now()).exclude(error="")
    OutgoingMail.objects.filter(pk__in=waiting.select_for_update(skip_locked=True).values("pk")).update(due_at=Now())
