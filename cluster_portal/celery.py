"""Celery: the wake-up of the outbox and the scheduled tasks. What must not be lost is in PostgreSQL, not here."""

import os
from logging.config import dictConfig
from typing import Any

from celery import Celery, Task, signals
from celery.beat import PersistentScheduler
from celery.exceptions import Ignore
from django.conf import settings
from django.db import connection
from django.db.backends.signals import connection_created
from kombu.transport.redis import Channel

from cluster_portal.base.requests.logs import begin_request, request_id

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "cluster_portal.settings")


class PortalTask(Task):
    """A task of the portal. None acts while the portal is a restored copy that nobody has resumed
    (`base/restored.py`).
    """

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        stop_in_a_copy()
        return super().__call__(*args, **kwargs)


def stop_in_a_copy(**signal: Any) -> None:
    """End the task at hand where the database is such a copy.

    A restore cuts all connections, so a task that is at work then finds the copy when it connects again.
    """
    from cluster_portal.base.restored import restored_copy  # the models are not there before

    if app.current_task and restored_copy():
        connection.close()
        raise Ignore


connection_created.connect(stop_in_a_copy)
app = Celery("cluster_portal", task_cls=PortalTask)
app.config_from_object("django.conf:settings", namespace="CELERY")
app.autodiscover_tasks()

# Over a connection that was lost kombu 5.7 tries to give back what a worker had not begun, over that same connection:
# an AttributeError that ends the worker. Nothing is lost by not trying: the sweep finds in PostgreSQL what waits.
Channel.do_restore = False


@signals.setup_logging.connect
def log_as_the_portal_does(**_signal: Any) -> None:
    """Celery's own handlers know neither the form of our lines nor what must not be in them."""
    dictConfig(settings.LOGGING)


@signals.before_task_publish.connect
def send_request_id(headers: dict[str, Any], **_signal: Any) -> None:
    """What a task logs is found by the id of the request that has caused it."""
    headers["request_id"] = request_id.get()


@signals.task_prerun.connect
def take_request_id(task_id: str, task: Task, **_signal: Any) -> None:
    """A task of the clock's has an id of its own."""
    begin_request(getattr(task.request, "request_id", None) or task_id)


@signals.heartbeat_sent.connect
def worker_is_seen(**_signal: Any) -> None:
    from cluster_portal.operations import heartbeats  # the models are there by now

    heartbeats.beat("worker")


class SteadyScheduler(PersistentScheduler):
    """The beat that goes on when the clock is put back; Celery's own stands still until the old time has come again."""

    def tick(self, *args: Any, **kwargs: Any) -> float:
        from cluster_portal.operations import heartbeats  # the models are there by now

        heartbeats.beat("beat")
        now = self.app.now()
        for entry in self.schedule.values():
            if entry.last_run_at > now:
                entry.last_run_at = now
                self._heap = None  # it is ordered by the old clock
        return super().tick(*args, **kwargs)
