"""Whether this portal is a copy from a backup. Until `manage.py resume` such a copy is quiet: no task acts in it
(`cluster_portal/celery.py`), so it emails nobody, closes no ballot and reminds nobody beside the portal that it was
taken of.
"""

from datetime import datetime

from cluster_portal.base.models import RestoredCopy


def restored_copy() -> RestoredCopy | None:
    """The copy that this portal is; None where it is no copy, or goes on in the other's place."""
    return RestoredCopy.objects.first()


def mark_as_copy(backed_up_at: datetime, is_drill: bool) -> None:
    """Keep this portal quiet; a drill for ever."""
    RestoredCopy.objects.update_or_create(pk=1, defaults={"backed_up_at": backed_up_at, "is_drill": is_drill})
