"""What the desk's start page says of the server: the coordinator may be the only one who looks."""

from typing import Any

from django.db.models import Exists, OuterRef, QuerySet
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.rows import Source
from cluster_portal.desk.start_page import Item
from cluster_portal.operations.models import Backup

CHECKLIST = [
    Item(
        _("Backups on another disk"),
        _("If the server’s disk fails, the backups on it are lost too."),
        lambda: Exists(Backup.objects.filter(is_apart=True)),
        "admin:operations_backup_changelist",
        DeskArea.SETTINGS,
    ),
]


def too_old(person: Any) -> QuerySet[Backup]:
    """The last backup, if the nights since then have made none."""
    newer = Backup.objects.filter(made_at__gt=OuterRef("made_at"))
    return Backup.objects.filter(~Exists(newer), made_at__lt=timezone.now() - Backup.LATE)


WAITING = [
    Source(
        "backups-too-old",
        _("No newer backup than this one"),
        too_old,
        "admin:operations_backup_change",
        label="path",
        moment="made_at",
        hint=_("Ask the server administrator why"),
    ),
]
