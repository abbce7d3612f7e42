"""The backups at the desk: the coordinator sees that there are some, and whether they would outlive the
server's disk.
"""

from typing import Any

from django.contrib import admin
from django.http import HttpRequest, HttpResponse
from django.template.defaultfilters import filesizeformat
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.admin import StaffReads
from cluster_portal.operations.models import Backup


@admin.register(Backup)
class BackupAdmin(StaffReads):
    """They are made and restored on the server alone."""

    section = "settings"
    purpose = _("When the portal’s data were last copied")
    list_title = change_title = _("Backups")
    list_display = ["made_at", "path", "shown_size", "is_apart"]
    list_display_links = None
    ordering = ["-made_at"]
    change_list_template = "admin/operations/backups.html"

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """With the last one, whose age is said when it is late."""
        last = Backup.objects.order_by("made_at").last()
        return super().changelist_view(request, {"last": last, **(extra_context or {})})

    @admin.display(description=_("size"), ordering="size")
    def shown_size(self, backup: Backup) -> str:
        return filesizeformat(backup.size)
