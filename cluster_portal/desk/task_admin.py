"""The admin of the staff's tasks, and their rows on the start page."""

from datetime import timedelta
from typing import Any, ClassVar

from django import forms
from django.contrib import admin, messages
from django.db import models
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import URLPattern
from django.utils import timezone
from django.utils.decorators import method_decorator
from django.utils.translation import gettext, gettext_noop, pgettext_lazy
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_POST

from cluster_portal.base.required import require_not_none
from cluster_portal.base.saving import save_fields
from cluster_portal.desk.admin import desk_admin_for
from cluster_portal.desk.filters import OpenByDefaultFilter
from cluster_portal.desk.models import Note, Snooze, Task
from cluster_portal.desk.navigation import Link
from cluster_portal.desk.notes import (
    AboutAdmin,
    AboutForm,
    permitted_content_types,
    record_name_expression,
    record_page_url,
    visibility_filter,
)
from cluster_portal.desk.permissions import Account, is_lead_coordinator, staff_with_access
from cluster_portal.desk.rows import Row, Source, join_with_dots


class TaskForm(AboutForm):
    prompts: ClassVar = {
        "text": _("Write what is to be done."),
        "due_on": _("Choose the day by which it is to be done."),
        "assignee": _("Choose who does it."),
    }

    class Meta:
        model = Task
        fields = ("text", "due_on", "assignee")

    def clean(self) -> dict[str, Any]:
        """Check that the assignee has access to the record that the task concerns."""
        cleaned = super().clean()
        # An orphaned task can be finished without finding it a new assignee.
        keeps_assignee = self.instance.pk and self.data.get("assignee") in ("", str(self.instance.assignee_id))
        if "_done" in self.data and keeps_assignee:
            self.errors.pop("assignee", None)
            self.changed_data = [name for name in self.changed_data if name != "assignee"]
            return cleaned
        assignee = cleaned.get("assignee")
        content_type = self.instance.content_type
        if assignee and content_type and content_type not in permitted_content_types(assignee):
            self.add_error("assignee", _("This person does not work on such records: choose somebody else."))
        return cleaned


class DoneFilter(OpenByDefaultFilter):
    parameter_name = "done"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, Any]]:
        """Offer the choice "done". Open tasks are the default and need no choice of their own."""
        return [("yes", pgettext_lazy("tasks", "done"))]

    def queryset(self, request: HttpRequest, queryset: models.QuerySet) -> models.QuerySet:
        return queryset.filter(done_at__isnull=self.value() != "yes")


@admin.register(Task)
class TaskAdmin(AboutAdmin):
    form = TaskForm
    list_title = _("Tasks")
    add_title = _("New task")
    change_title = _("Task")
    added = gettext_noop("A task was set.")
    changed = gettext_noop("A task was changed.")
    removed = gettext_noop("A task was removed.")
    list_display = ["text", "due_on", "assignee", "record_link"]
    list_filter = [DoneFilter]
    list_select_related = ["assignee"]
    search_fields = ["text"]
    search_help_text = _("Search by what is to be done")

    def get_queryset(self, request: HttpRequest) -> models.QuerySet:
        return super().get_queryset(request).prefetch_related("record")

    @admin.display(description=_("about"))
    def record_link(self, task: Task) -> str:
        return str(task.record or "–")

    def get_changeform_initial_data(self, request: HttpRequest) -> dict[str, Any]:
        return {
            **super().get_changeform_initial_data(request),
            "assignee": request.user.pk,
            "due_on": timezone.localdate() + timedelta(days=7),
        }

    def formfield_for_foreignkey(
        self, db_field: models.ForeignKey, request: HttpRequest, **kwargs: Any
    ) -> forms.ModelChoiceField | None:
        """Offer only staff as assignees, because nobody else sees tasks."""
        kwargs.setdefault("queryset", staff_with_access().order_by("first_name", "email"))
        return super().formfield_for_foreignkey(db_field, request, **kwargs)

    def has_change_permission(self, request: HttpRequest, obj: Task | None = None) -> bool:
        """Decide by the stored task, because a refused form has already written its assignee into `obj`."""
        if obj and not changeable_tasks(request.user).filter(pk=obj.pk).exists():
            return False
        return super().has_change_permission(request)

    def _read_only_page(self, request: HttpRequest, object_id: str) -> HttpResponse | None:
        """Return a page that only shows the task, or None if the user may change it."""
        self.lock_on_post(request, object_id)
        task = self.get_object(request, object_id)
        if self.has_change_permission(request, task):
            return None
        status = 403 if request.method == "POST" else 200
        back = Link(gettext("Back"), record_page_url(task.record))
        return self.show(request, "admin/desk/task.html", self.change_title, status=status, task=task, back_link=back)

    def change_view(self, request: HttpRequest, object_id: str, *args: Any, **kwargs: Any) -> HttpResponse:
        return self._read_only_page(request, object_id) or super().change_view(request, object_id, *args, **kwargs)

    def delete_view(self, request: HttpRequest, object_id: str, extra_context: object = None) -> HttpResponse:
        # A refusal in `has_delete_permission` would also prevent deleting the prospect that the task is about.
        return self._read_only_page(request, object_id) or super().delete_view(request, object_id, extra_context)

    def save_model(self, request: HttpRequest, obj: Task, form: forms.ModelForm, change: bool) -> None:
        """Save the task. A change shows it again to those who marked it as seen, and a new day reopens it."""
        if not change:
            obj.author_id = request.user.pk
        elif form.has_changed():
            Snooze.objects.filter(source__in=[source.name for source in WAITING], record=obj.pk, until=None).delete()
        if obj.done_at and "due_on" in form.changed_data:
            obj.done_at = obj.done_by = None
            self.log_change(request, obj, gettext_noop("A task was reopened."))
        super().save_model(request, obj, form, change)

    def log_change(self, request: HttpRequest, obj: Note | Task, message: Any) -> Any:
        # The message is empty if "Done" has sent the form without an edit.
        if message:
            super().log_change(request, obj, message)

    def response_change(self, request: HttpRequest, obj: Task, post_url_continue: str | None = None) -> HttpResponse:
        if "_done" in request.POST:
            return self._finish(request, obj)
        return super().response_change(request, obj)

    def get_urls(self) -> list[URLPattern]:
        return [self.page("<int:pk>/done/", self.done_view, "done"), *super().get_urls()]

    @method_decorator(require_POST)
    def done_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        self.lock(str(pk))
        return self._finish(request, self.get_editable_or_404(request, pk))

    def _finish(self, request: HttpRequest, task: Task) -> HttpResponse:
        """Mark the locked task as done and log that, then redirect to its record's page or to the start page.

        If it is done already, only tell the user who did it.
        """
        if task.done_at:
            messages.warning(request, gettext("The task was done already, by %(person)s.") % {"person": task.done_by})
        else:
            save_fields(task, done_at=timezone.now(), done_by_id=require_not_none(request.user.pk))
            self.log_change(request, task, gettext_noop("A task was done."))
            messages.success(request, gettext("Done: %(task)s") % {"task": task})
        return redirect(record_page_url(task.record))


def _visible_open_tasks(person: Account) -> models.QuerySet:
    return Task.objects.open().filter(visibility_filter(person)).alias(record_name=record_name_expression())


def open_tasks_assigned_to(person: Account) -> models.QuerySet:
    """Return the open tasks assigned to the person, except those about records that the person may not access."""
    return _visible_open_tasks(person).filter(assignee=person.pk)


def orphaned_tasks(person: Account) -> models.QuerySet:
    """Return the open tasks whose assignee is not current staff or has no access to the task's record.

    Only the tasks that `person` may see are included. Unless that is a lead coordinator, they are the person's own.
    """
    assignee_has_access = models.Q(content_type=None, assignee__in=staff_with_access().order_by().values("pk"))
    for content_type in permitted_content_types(person):
        area = desk_admin_for(require_not_none(content_type.model_class())).area
        assignee_has_access |= models.Q(
            content_type=content_type, assignee__in=staff_with_access(area).order_by().values("pk")
        )
    orphaned = _visible_open_tasks(person).exclude(assignee_has_access)
    if is_lead_coordinator(person):
        return orphaned
    return orphaned.filter(author=person.pk)


def changeable_tasks(person: Account) -> models.QuerySet:
    """Return the tasks that the person may change, finish and delete, provided that the person may see them."""
    if person.is_superuser:
        return Task.objects.all()
    allowed = models.Q(author=person.pk) | models.Q(author__successor=person.pk) | models.Q(assignee=person.pk)
    if is_lead_coordinator(person):
        # She is asked to reassign an orphaned task. If she finishes it instead, she can undo that.
        allowed |= models.Q(author=None) | models.Q(pk__in=orphaned_tasks(person)) | models.Q(done_by=person.pk)
    return Task.objects.filter(allowed)


def _describe_task(row: Row) -> str:
    """Return the name of the task's record and the source's hint, in which "%(when)s" stands for the task's day."""
    return join_with_dots(row.details["record"], str(row.source.hint) % {"when": row.age})


TASK_PAGE = "admin:desk_task_change"
# The start page lists tasks that are due or orphaned as to-do items, and later tasks as upcoming dates.
WAITING = [
    Source(
        name="tasks",
        title=_("Do your tasks"),
        records=lambda person: open_tasks_assigned_to(person).filter(due_on__lte=timezone.localdate()),
        only_if=Task.objects.open,
        page=TASK_PAGE,
        label="text",
        moment="due_on",
        hint=_("Your task, due %(when)s"),
        describe=_describe_task,
        details={"record": "record_name"},
        icon="square-check",
    ),
    Source(
        name="tasks-left-behind",
        title=_("Reassign the tasks of former colleagues"),
        records=orphaned_tasks,
        only_if=Task.objects.open,
        page=TASK_PAGE,
        label="text",
        row_title=_("Reassign the task “%(name)s”"),
        hint=_("The person assigned no longer works on this: choose someone else"),
        describe=_describe_task,
        details={"record": "record_name"},
        icon="square-check",
    ),
]
DATES = [
    Source(
        name="tasks",
        title=_("Task"),
        records=lambda person: open_tasks_assigned_to(person).filter(due_on__gt=timezone.localdate()),
        only_if=Task.objects.open,
        page=TASK_PAGE,
        label="text",
        moment="due_on",
        hint=_("Your task"),
        describe=_describe_task,
        details={"record": "record_name"},
    )
]
