"""The template tag that shows notes and tasks on a record's page."""

from datetime import timedelta
from typing import Any

from django import template
from django.contrib.contenttypes.models import ContentType
from django.db.models import Model
from django.template import RequestContext
from django.utils import timezone

from cluster_portal.desk.admin import desk_admin_for
from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.permissions import staff

register = template.Library()


@register.inclusion_tag("admin/notes.html", takes_context=True)
def notes_and_tasks(context: RequestContext, record: Model) -> dict[str, Any]:
    """Render the record's open tasks, and the forms that add a note or a task."""
    area = desk_admin_for(type(record)).area
    return {
        "csrf_token": context["csrf_token"],
        "user": context["user"],
        "about": f"{ContentType.objects.get_for_model(record).pk}-{record.pk}",
        "tasks": Task.objects.open().about(record).select_related("assignee"),
        "kinds": Note.Kind.choices,
        "staff": staff(area).order_by("first_name", "email"),
        "today": timezone.localdate(),
        "in_a_week": timezone.localdate() + timedelta(days=7),
    }
