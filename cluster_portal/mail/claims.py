"""Which email is next, and whose it is: claims on the rows of the outbox. All times are the database's, for workers'
clocks may differ.
"""

import logging
import time
from collections.abc import Callable
from datetime import timedelta
from typing import TypeVar
from uuid import UUID, uuid4

from django.conf import settings
from django.db import InterfaceError, OperationalError, connection, transaction
from django.db.models import F, Max, Q, QuerySet
from django.db.models.functions import Now

from cluster_portal.mail.conversation import TO_TAKE
from cluster_portal.mail.models import OutgoingMail, Pace, Stoppage
from cluster_portal.mail.pace import RUN_SECONDS, farthest_moment

logger = logging.getLogger(__name__)
Status = OutgoingMail.Status
Result = TypeVar("Result")

RECONNECT = 60.0  # seconds for which an outcome waits for a database that went away
# One conversation with all its time-outs, another one of urgent mail meanwhile, and that
LEASE = timedelta(seconds=2 * (5 * settings.EMAIL_TIMEOUT + TO_TAKE) + RECONNECT)
AT_WORK = timedelta(seconds=2 * RUN_SECONDS)  # whoever has claimed nothing for so long is dead, or wants help
FARTHEST = timedelta(hours=5)  # no email waits longer for its next try


def due() -> QuerySet[OutgoingMail]:
    """What may go now. An email from the future was queued, or put off, before the clock was put back: it does not
    wait.
    """
    ready = Q(due_at__lte=Now()) | Q(created_at__gt=Now(), attempts=0) | Q(due_at__gt=Now() + FARTHEST)
    return OutgoingMail.objects.filter(ready, status=Status.QUEUED).in_turn()


def queue_age() -> timedelta:
    """How long the email has waited that has been due for the longest; while the server takes nothing, since when."""
    waits = due().order_by().aggregate(age=Max(Now() - F("due_at")))["age"]
    stands = Stoppage.objects.aggregate(age=Max(Now() - F("since")))["age"]
    return max(filter(None, [waits, stands]), default=timedelta())


def others_at_work() -> bool:
    """Whether another worker is at the outbox: it claimed an email just now, or the next moment of the rate is taken.

    An email that a dead worker left `sending` says nothing, whether its claim is old or, the clock having been put
    back, still to come.
    """
    claimed = OutgoingMail.objects.filter(status=Status.SENDING, claimed_at__gt=Now() - AT_WORK, claimed_at__lte=Now())
    paced = Pace.objects.filter(next_at__gt=Now(), next_at__lte=farthest_moment())
    return claimed.exists() or bool(settings.MAIL_RATE and paced.exists())


def claim(urgent: bool | None = None) -> OutgoingMail | None:
    """Mark the email whose turn it is as being sent; None when none is due.

    What a person waits for comes first; `urgent` asks for nothing else, or for none of that.
    """
    mine = uuid4()

    def work(again: bool) -> OutgoingMail | None:
        claimed = OutgoingMail.objects.select_related("content").filter(status=Status.SENDING, claim=mine)
        return (claimed.first() if again else None) or take(mine, urgent)

    return retry_on_disconnect(work)


@transaction.atomic
def take(mine: UUID, urgent: bool | None) -> OutgoingMail | None:
    """Claim the first of what is due that no other worker is claiming."""
    waiting = due() if urgent is None else due().filter(urgent=urgent)
    waiting = waiting.select_related("content").order_by("-urgent", "due_at", "pk")
    mail = waiting.select_for_update(skip_locked=True, of=("self",)).first()
    if mail:
        mail.status, mail.claim, mail.attempts = Status.SENDING, mine, mail.attempts + 1
        of_mail = OutgoingMail.objects.filter(pk=mail.pk)
        of_mail.update(status=mail.status, claim=mine, attempts=mail.attempts, claimed_at=Now())
    return mail


def retry_on_disconnect(work: Callable[[bool], Result]) -> Result:
    """Do `work(again)` and return its result. When the connection to the database breaks, reconnect and do it again
    (`again` is True then: the first time may have been committed), for up to `RECONNECT` seconds.
    """
    end, again = time.monotonic() + RECONNECT, False
    while True:
        try:
            return work(again)
        except (OperationalError, InterfaceError) as error:
            if time.monotonic() > end:
                raise
            logger.warning("database not reached, trying again: %s", error)
            connection.close()
            again = True
            time.sleep(0.2)


def mark_abandoned() -> int:
    """Emails whose worker died mid-send become `uncertain`; returns how many.

    A claim that is still to come was made before the clock was put back: its lease begins now, or it might not end for
    hours.
    """
    sending = OutgoingMail.objects.filter(status=Status.SENDING)
    sending.filter(claimed_at__gt=Now()).update(claimed_at=Now())
    return sending.filter(claimed_at__lt=Now() - LEASE).update(
        status=Status.UNCERTAIN, error="The worker stopped while the mail was being sent."
    )
