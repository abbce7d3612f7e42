"""When Celery's clock and its workers were last seen. Each tells the database itself, over whatever else is broken."""

import logging
from datetime import timedelta
from time import monotonic

from django.db import Error, connection
from django.db.models import F
from django.db.models.functions import Now

from cluster_portal.operations.models import Heartbeat

logger = logging.getLogger(__name__)
EVERY = 30  # seconds
STANDS_STILL = timedelta(seconds=120)
PROCESSES = ("beat", "worker")
_next: dict[str, float] = {}


def beat(process: str) -> None:
    """This process is at work; called as often as one likes, it is told every half minute. The time is the
    database's.
    """
    if monotonic() < _next.get(process, 0):
        return
    _next[process] = monotonic() + EVERY
    try:
        if not connection.in_atomic_block:  # a connection that was cut, as by a restore, is made again
            connection.close_if_unusable_or_obsolete()
        Heartbeat.objects.update_or_create(process=process, defaults={"seen_at": Now()})
    except Error as error:
        connection.close()
        logger.warning("%s is at work, but cannot tell the database: %s", process, error)


def ages() -> dict[str, timedelta]:
    """How long ago each was seen; `timedelta.max` for one that never was."""
    never = dict.fromkeys(PROCESSES, timedelta.max)
    return never | dict(Heartbeat.objects.annotate(age=Now() - F("seen_at")).values_list("process", "age"))
