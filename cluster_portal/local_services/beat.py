"""Runs beat as a thread of the worker that includes this module. Celery's `worker --beat` would start a process."""

from celery.beat import EmbeddedService
from celery.signals import worker_ready
from celery.worker.consumer import Consumer
from django.conf import settings


@worker_ready.connect
def _start_beat(sender: Consumer, **_signal: object) -> None:
    app = sender.app
    schedule = str(settings.DATA_DIR / "beat-schedule")
    EmbeddedService(app, thread=True, schedule_filename=schedule, scheduler_cls=app.conf.beat_scheduler).start()
