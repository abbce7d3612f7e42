"""Tests of the beat schedule, including that tasks keep running when the system clock changes."""

from datetime import timedelta

import pytest
from django.conf import settings

from cluster_portal.celery import SteadyScheduler, app


@pytest.mark.django_db
def test_a_clock_put_back_stops_no_task(tmp_path, monkeypatch):
    ran = []
    monkeypatch.setattr(SteadyScheduler, "apply_async", lambda self, entry, **kwargs: ran.append(entry.name))
    beat = SteadyScheduler(app, schedule_filename=str(tmp_path / "beat"), lazy=True)
    beat.setup_schedule()
    assert set(beat.schedule) == set(settings.CELERY_BEAT_SCHEDULE)  # Celery's built-in tasks are not scheduled.
    beat.tick()
    now = app.now()
    monkeypatch.setattr(app, "now", lambda: now - timedelta(hours=2))
    assert beat.tick() <= 20
    monkeypatch.setattr(app, "now", lambda: now - timedelta(hours=2) + timedelta(hours=1, seconds=1))
    ran.clear()
    for _entry in settings.CELERY_BEAT_SCHEDULE:
        beat.tick()
    beat.close()
    assert set(ran) == set(settings.CELERY_BEAT_SCHEDULE)


def test_every_task_has_its_time():
    """A task that is missing from the schedule would never run."""
    app.loader.import_default_modules()
    tasks = {name for name in app.tasks if not name.startswith("celery.")}
    tasks.remove("members.tasks.take_up_uploads")  # Only version 1.0.0 queues it.
    tasks.remove("cluster_portal.mail.tasks.help_deliver")  # The task `deliver` queues it.
    assert {entry["task"] for entry in settings.CELERY_BEAT_SCHEDULE.values()} == tasks
