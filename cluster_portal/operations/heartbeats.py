"""Heartbeats, which show that Celery's beat and workers are running.

Each process writes its heartbeat directly to the database, so this works even when the broker is down.
"""

import logging
from datetime import timedelta
from time import monotonic

from django.db import Error, connection
from django.db.models import F
from django.db.models.functions import Now

from cluster_portal.operations.models import Heartbeat

logger = logging.getLogger(__name__)
INTERVAL_SECONDS = 30
# A process counts as stopped when its last heartbeat is this old.
HEARTBEAT_TIMEOUT = timedelta(seconds=120)
PROCESSES = ("beat", "worker")
# The `monotonic()` time at which each process's next heartbeat is due.
_next: dict[str, float] = {}


def record_heartbeat(process: str) -> None:
    """Store the current time as the heartbeat of Celery's "beat" or "worker" process, for the health checks.

    The time comes from the database's clock. This may be called at any rate, and writes at most once every
    INTERVAL_SECONDS. A database error is logged, not raised.
    """
    if monotonic() < _next.get(process, 0):
        return
    _next[process] = monotonic() + INTERVAL_SECONDS
    try:
        # Reconnect if the connection was lost, for example because a restore terminated it.
        if not connection.in_atomic_block:
            connection.close_if_unusable_or_obsolete()
        Heartbeat.objects.update_or_create(process=process, defaults={"seen_at": Now()})
    except Error as error:
        connection.close()
        logger.warning("%s is at work, but cannot tell the database: %s", process, error)


def heartbeat_ages() -> dict[str, timedelta]:
    """Map "beat" and "worker" to the time since that process's last heartbeat, or to `timedelta.max` if none."""
    never = dict.fromkeys(PROCESSES, timedelta.max)
    return never | dict(Heartbeat.objects.annotate(age=Now() - F("seen_at")).values_list("process", "age"))
