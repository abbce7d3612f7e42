"""Enforces MAIL_RATE across all workers. Each email uses one send slot, and one row stores the next free slot."""

from datetime import timedelta

from django.conf import settings
from django.db import transaction
from django.db.models import F
from django.db.models.expressions import CombinedExpression
from django.db.models.functions import Greatest, Least, Now

from cluster_portal.mail.models import Pace

# An urgent email may be sent this many slots before its own.
MAX_SLOTS_EARLY = 10
# A delivery run is this short so that a worker that is asked to stop finishes before it is killed in mid-send.
RUN_SECONDS = 5.0


def interval_between_emails() -> timedelta:
    """Return the time between two emails at MAIL_RATE, or zero if no rate is set."""
    if not settings.MAIL_RATE:
        return timedelta()
    return timedelta(minutes=1) / settings.MAIL_RATE


def latest_possible_slot() -> CombinedExpression:
    """Return an SQL expression for the latest time at which MAIL_RATE could make the next email wait.

    A stored time beyond it means that the clock was set back, and must not stall delivery. The bound allows for the
    urgent emails that were sent early, one more email, and the length of a delivery run.
    """
    return Now() + (MAX_SLOTS_EARLY + 1) * interval_between_emails() + timedelta(seconds=RUN_SECONDS)


def may_send_early() -> bool:
    """Return whether an urgent email may be sent now, without waiting for its turn under MAIL_RATE.

    It may unless sending is already more than `MAX_SLOTS_EARLY` emails ahead of that rate.
    """
    used_up = Pace.objects.filter(
        next_at__gt=Now() + MAX_SLOTS_EARLY * interval_between_emails(), next_at__lte=latest_possible_slot()
    )
    return not used_up.exists()


def reserve_slot(max_wait: float) -> float | None:
    """Reserve the next send slot that MAIL_RATE allows, and return the number of seconds until it.

    If it is more than `max_wait` seconds away, reserve nothing and return None.
    """
    with transaction.atomic():
        Pace.objects.get_or_create(pk=1, defaults={"next_at": Now()})
        next_at = Least(F("next_at"), latest_possible_slot())
        pace = Pace.objects.select_for_update().annotate(wait=next_at - Now()).get(pk=1)
        pause = max(pace.wait.total_seconds(), 0.0)
        if pause > max_wait:
            return None
        Pace.objects.filter(pk=1).update(next_at=Greatest(next_at, Now()) + interval_between_emails())
    return pause
