"""The marker for a portal that has been restored from a backup.

Until `manage.py resume` is run, such a copy executes no tasks (see `cluster_portal/celery.py`). It therefore sends no
emails or reminders and closes no ballots while the original portal may still be running.
"""

from datetime import datetime

from django.conf import settings

from cluster_portal.base.folders import is_running, local_command
from cluster_portal.base.models import RestoredCopy
from cluster_portal.base.requests.memo import cache_per_request


@cache_per_request
def restored_copy() -> RestoredCopy | None:
    """Return the `RestoredCopy` row if the database is a restored backup whose tasks are still paused, or else None."""
    return RestoredCopy.objects.first()


def mark_database_as_restored(backed_up_at: datetime, is_drill: bool) -> None:
    """Mark the database as a restored backup, which pauses background tasks until `manage.py resume` is run.

    `is_drill` marks a test of the restore procedure. Such a copy can never be resumed.
    """
    # The nightly backup of a paused portal still lacks what the earlier restore lost.
    if earlier := restored_copy():
        backed_up_at = min(backed_up_at, earlier.backed_up_at)
    RestoredCopy.objects.update_or_create(pk=1, defaults={"backed_up_at": backed_up_at, "is_drill": is_drill})


def resume_command() -> str:
    """Return the shell command that ends the pause, on a server or on the user's own computer."""
    if is_running(settings.DATA_DIR):
        return local_command(settings.DATA_DIR, "resume")
    return "portal resume"
