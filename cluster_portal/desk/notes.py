"""Notes and tasks at the desk: about a member, a person or an application, on its page; tasks on the start page as
well.
"""

from datetime import timedelta
from typing import Any, ClassVar

from django import forms
from django.contrib import admin, messages
from django.contrib.contenttypes.models import ContentType
from django.core.exceptions import ValidationError
from django.db import models
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import URLPattern, path, reverse
from django.utils import timezone
from django.utils.decorators import method_decorator
from django.utils.translation import gettext, gettext_noop, pgettext_lazy
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_POST

from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.required import required
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.permissions import is_coordinator, staff, works_on
from cluster_portal.desk.rows import Source


def page_of(record: models.Model | None) -> str:
    """The address of a record's page at the desk; the start page for none."""
    return Subject(type(record), record.pk).address if record else reverse("admin:index")


def kinds_for(person: Any) -> list[ContentType]:
    """The kinds of records about which there are notes and tasks, of those that the person works on."""
    pages: Any = admin.site._registry.items()
    models = [model for model, page in pages if getattr(page, "takes_notes", False) and works_on(person, page.area)]
    return list(ContentType.objects.get_for_models(*models).values())


def of_kinds(person: Any) -> models.Q:
    """Notes and tasks about what the person works on, or about nothing."""
    return models.Q(content_type=None) | models.Q(content_type__in=kinds_for(person))


class AboutForm(EditForm):
    """The form of a note or a task; `about` says of which record, as "content type-key"; of the `kinds` that its writer
    works on.
    """

    kinds: ClassVar[list[ContentType]] = []

    about = forms.CharField(required=False, initial="", widget=forms.HiddenInput)
    must_be_about = False

    def clean_about(self) -> str:
        about: str = self.cleaned_data["about"]
        if self.instance.pk or (not about and not self.must_be_about):
            return about
        name, _dash, key = about.partition("-")
        kind = next((kind for kind in self.kinds if str(kind.pk) == name), None)
        model: Any = kind.model_class() if kind and key.isdecimal() else None
        if model is None or not model._base_manager.filter(pk=key).exists():
            raise ValidationError(_("The related record has been removed."))
        self.instance.content_type, self.instance.object_id = kind, int(key)
        return about


class NoteForm(AboutForm):
    must_be_about = True
    prompts: ClassVar = {"text": _("Write a note."), "day": _("Choose the day.")}

    class Meta:
        model = Note
        fields = ("kind", "day", "text")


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
        """Who does it may open what it is about."""
        cleaned = super().clean()
        assignee, kind = cleaned.get("assignee"), self.instance.content_type
        if assignee and kind and kind not in kinds_for(assignee):
            self.add_error("assignee", _("This person does not work on such records: choose somebody else."))
        return cleaned


class AboutAdmin(DeskAdmin):
    """What is about a record: added from its page, and leading back there."""

    section = ""  # reached from the start page and from records
    added: str  # what the log says
    changed: str
    removed: str

    def get_queryset(self, request: HttpRequest) -> models.QuerySet:
        """Those about records that the person may see; what is about none is everybody's."""
        return super().get_queryset(request).filter(of_kinds(request.user))

    def get_form(self, request: HttpRequest, obj: Any = None, change: bool = False, **kwargs: Any) -> Any:
        form: Any = super().get_form(request, obj, change, **kwargs)
        form.kinds = kinds_for(request.user)
        return form

    def render_change_form(self, request: HttpRequest, context: Any, *args: Any, **kwargs: Any) -> Any:
        context["record_page"] = context["original"] and page_of(context["original"].record)
        return super().render_change_form(request, context, *args, **kwargs)

    def has_view_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return is_coordinator(request.user)

    has_module_permission = has_add_permission = has_change_permission = has_delete_permission = has_view_permission

    def log_addition(self, request: HttpRequest, obj: Any, message: Any) -> Any:
        """The log of what it is about tells that there was one, not what it says."""
        return self.log_done(request, obj.record or obj, self.added)

    def log_change(self, request: HttpRequest, obj: Any, message: Any) -> Any:
        return self.log_done(request, obj.record or obj, message if isinstance(message, str) else self.changed)

    def log_deletions(self, request: HttpRequest, queryset: Any) -> Any:
        for obj in queryset:
            self.log_done(request, obj.record or obj, self.removed)

    def response_add(self, request: HttpRequest, obj: Any, post_url_continue: str | None = None) -> HttpResponse:
        messages.success(request, gettext("Saved."))
        return redirect(page_of(obj.record))

    response_change = response_add

    def response_delete(self, request: HttpRequest, obj_display: str, obj_id: Any) -> HttpResponse:
        messages.success(request, gettext("Removed."))
        return redirect("admin:index")


@admin.register(Note)
class NoteAdmin(AboutAdmin):
    form = NoteForm
    list_title, add_title, change_title = _("Notes"), _("New note"), _("Note")
    added, changed = gettext_noop("A note was written."), gettext_noop("A note was changed.")
    removed = gettext_noop("A note was removed.")
    list_display = ["__str__", "text", "author"]
    list_select_related = ["author"]

    def save_model(self, request: HttpRequest, obj: Note, form: forms.ModelForm, change: bool) -> None:
        if not change:
            obj.author_id = required(request.user.pk)
        super().save_model(request, obj, form, change)


class DoneFilter(admin.SimpleListFilter):
    """Open tasks, unless those that are done are asked for."""

    title, parameter_name = _("status"), "done"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, Any]]:
        return [("yes", pgettext_lazy("tasks", "done"))]

    def choices(self, changelist: Any) -> Any:
        every, *others = super().choices(changelist)
        return [{**every, "display": _("open")}, *others]

    def queryset(self, request: HttpRequest, queryset: models.QuerySet) -> models.QuerySet:
        return queryset.filter(done_at__isnull=self.value() != "yes")


@admin.register(Task)
class TaskAdmin(AboutAdmin):
    form = TaskForm
    list_title, add_title, change_title = _("Tasks"), _("New task"), _("Task")
    added, changed = gettext_noop("A task was set."), gettext_noop("A task was changed.")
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

    def formfield_for_foreignkey(self, db_field: Any, request: HttpRequest, **kwargs: Any) -> Any:
        """Of the staff, who alone see tasks."""
        return super().formfield_for_foreignkey(
            db_field, request, **{"queryset": staff().order_by("first_name", "email"), **kwargs}
        )

    def get_urls(self) -> list[URLPattern]:
        done = path("<int:pk>/done/", self.admin_site.admin_view(self.done_view), name="desk_task_done")
        return [done, *super().get_urls()]

    @method_decorator(require_POST)
    def done_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Mark the task as done; of two who do it the second is told of the first."""
        self.lock(str(pk))
        task = self.get_editable_or_404(request, pk)
        if task.done_at:
            messages.warning(request, gettext("The task was done already, by %(person)s.") % {"person": task.done_by})
        else:
            task.done_at, task.done_by_id = timezone.now(), required(request.user.pk)
            task.save(update_fields=["done_at", "done_by"])
            self.log_change(request, task, gettext_noop("A task was done."))
            messages.success(request, gettext("Done: %(task)s") % {"task": task})
        return redirect(page_of(task.record))


def tasks_of(person: Any) -> models.QuerySet:
    """What the person still has to do; not about records on which they no longer work."""
    return Task.objects.open().filter(of_kinds(person), assignee=person.pk)


def left_behind(person: Any) -> models.QuerySet:
    """Open tasks about what the person works on whose assignee has left the desk, or no longer works on that."""
    able = models.Q(content_type=None, assignee__in=staff().order_by().values("pk"))
    for kind in kinds_for(person):
        page: Any = admin.site.get_model_admin(required(kind.model_class()))
        able |= models.Q(content_type=kind, assignee__in=staff(page.area).order_by().values("pk"))
    return Task.objects.open().filter(of_kinds(person)).exclude(able)


PAGE = "admin:desk_task_change"
WAITING = [
    Source(
        "tasks",
        _("Tasks"),
        lambda person: tasks_of(person).filter(due_on__lte=timezone.localdate()),
        PAGE,
        label="text",
        moment="due_on",
        whole_list="admin:desk_task_changelist",
    ),
    Source(
        "tasks-left-behind",
        _("Unassigned tasks"),
        left_behind,
        PAGE,
        label="text",
        moment="due_on",
        hint=_("The person assigned no longer works on this: choose someone else"),
        whole_list="admin:desk_task_changelist",
    ),
]
DATES = [
    Source(
        "tasks",
        _("Task"),
        lambda person: tasks_of(person).filter(due_on__gt=timezone.localdate()),
        PAGE,
        label="text",
        moment="due_on",
    )
]
