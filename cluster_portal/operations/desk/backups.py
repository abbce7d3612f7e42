"""The desk's list of backups, where the coordinator sees that they exist and when a copy last left the server."""

from typing import Any

from django.contrib import admin
from django.http import HttpRequest, HttpResponse
from django.template.defaultfilters import filesizeformat
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.admin import StaffReads
from cluster_portal.operations.backup.overdue import failed_or_late_copy
from cluster_portal.operations.models import Backup, OffsiteCopy


@admin.register(Backup)
class BackupAdmin(StaffReads):
    """A read-only list of backups. They can be made and restored only on the server."""

    section = "settings"
    purpose = _("When the portal’s data were last copied")
    list_title = change_title = _("Backups")
    list_display = ["made_at", "path", "shown_size"]
    list_display_links = None
    ordering = ["-made_at"]
    change_list_template = "admin/operations/backups.html"

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """Show the list of backups. The template gets the latest one as `last`, and warns if it is too old."""
        last = Backup.objects.order_by("made_at").last()
        context = {"last": last, "offsite": OffsiteCopy.objects.first(), "copies_fail": failed_or_late_copy().exists()}
        return super().changelist_view(request, context | (extra_context or {}))

    @admin.display(description=_("size"), ordering="size")
    def shown_size(self, backup: Backup) -> str:
        return filesizeformat(backup.size)
