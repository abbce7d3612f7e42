"""The operator's MAIL_RATE, which all workers keep together: one row says when the next email may go."""

from datetime import timedelta

from django.conf import settings
from django.db import transaction
from django.db.models import F
from django.db.models.functions import Greatest, Least, Now

from cluster_portal.mail.models import Pace

AHEAD = 10  # emails that people wait for may go so many moments before their own
RUN_SECONDS = 5.0  # seconds: a worker that is told to stop ends its run before it would be killed mid-send


def interval() -> timedelta:
    """The time between two emails at MAIL_RATE; none without it."""
    return timedelta(minutes=1) / settings.MAIL_RATE if settings.MAIL_RATE else timedelta()


def is_idle() -> bool:
    """Whether there is a rate, and nobody has taken the next moment of it."""
    return bool(settings.MAIL_RATE) and not Pace.objects.filter(next_at__gt=Now()).exists()


def reserve_moment(longest: float, *, is_urgent: bool = False) -> float | None:
    """Reserve the next moment at which an email may go, for MAIL_RATE emails a minute by all workers together.

    Returns the seconds until then; None, and nothing reserved, where it is more than `longest` away. An urgent email need not wait
    for its moment, unless so many did not that the rate would not be kept.
    """
    ahead = AHEAD * interval()
    # None is farther away than this: a clock put back must not stop the mail.
    next_at = Least(F("next_at"), Now() + ahead + interval() + timedelta(seconds=RUN_SECONDS))
    with transaction.atomic():
        Pace.objects.get_or_create(pk=1, defaults={"next_at": Now()})
        pace = Pace.objects.select_for_update().annotate(wait=next_at - Now()).get(pk=1)
        pause = 0.0 if is_urgent and pace.wait <= ahead else max(pace.wait.total_seconds(), 0.0)
        if pause > longest:
            return None
        Pace.objects.filter(pk=1).update(next_at=Greatest(next_at, Now()) + interval())
    return pause
