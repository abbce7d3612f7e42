"""Gives the staff a task where the portal does not decide by itself."""

from collections.abc import Mapping

from django.db.models import Model
from django.utils import timezone, translation

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.text.shortening import shorten
from cluster_portal.desk.models import Task
from cluster_portal.desk.permissions import staff_with_access

TEXT_LENGTH = 300


def add_task(record: Model | None, message: LazyText, values: Mapping[str, object], *areas: str) -> None:
    """Give this task about the record to everybody who works on all of these areas, unless they have it already."""
    tasks = Task.objects.about(record) if record else Task.objects.all()
    for person in staff_with_access(*areas):
        with translation.override(person.language):
            text = shorten(str(message) % values, TEXT_LENGTH)
        if not tasks.open().filter(assignee=person, text=text).exists():
            Task.objects.create(record=record, text=text, due_on=timezone.localdate(), assignee=person)
