"""Handles an SMTP outage: all due emails are postponed, the desk shows a warning, and no email fails.

The server may be unreachable, reject our log-in or sender, reject one email after another, or enforce a sending limit.
Delivery is retried after a growing pause, starting with a single email. The first email that the server accepts ends
the outage.
"""

import logging
import random
from datetime import timedelta

from django.db import transaction
from django.db.models import F, Q
from django.db.models.functions import Greatest, Now

from cluster_portal.mail.claims import due
from cluster_portal.mail.models import OutgoingMail, Stoppage

logger = logging.getLogger(__name__)

FIRST_RETRY = timedelta(seconds=15)
# The pause stays short because people are waiting, and a server that has recovered accepts everything at once.
LONGEST_STOP = timedelta(minutes=2)


def growing_pause(attempts: int, longest: timedelta) -> timedelta:
    """Return the delay before the next attempt: 15 seconds, doubled each time up to `longest`, with 20% jitter."""
    return min(FIRST_RETRY * 2 ** min(attempts - 1, 12), longest) * random.uniform(0.8, 1.2)


def stop(answer: str, refused: OutgoingMail | None = None) -> None:
    """Record an SMTP outage with the server's reply `answer`, and postpone all due emails.

    This does not count as an attempt for any email. The email that was just `refused` waits a little longer than the
    rest, so that it blocks no others if the reply concerned only it.
    """
    logger.warning("the mail server takes nothing: %s", answer)
    with transaction.atomic():
        stoppage, is_new = Stoppage.objects.select_for_update().get_or_create(pk=1, defaults={"answer": answer})
        tries = stoppage.tries
        if not is_new:
            Stoppage.objects.update(answer=answer, tries=F("tries") + 1)
            tries += 1
        pause = growing_pause(tries, LONGEST_STOP)
        # Emails that would become due during the pause wait too, so that the server is contacted once per pause.
        queued = OutgoingMail.objects.filter(status=OutgoingMail.Status.QUEUED)
        soon = queued.filter(Q(due_at__lt=Now() + pause) | Q(pk__in=due().values("pk")))
        waiting = soon.select_for_update(skip_locked=True).values("pk")
        OutgoingMail.objects.filter(pk__in=waiting).update(due_at=Now() + pause, error=answer)
        if refused:
            last = queued.filter(pk=refused.pk).select_for_update(skip_locked=True).values("pk")
            OutgoingMail.objects.filter(pk__in=last).update(due_at=Greatest("due_at", Now() + 1.5 * pause))
