"""The base of the desk's pages in all apps."""

from collections.abc import Callable, Iterable, Sequence
from operator import attrgetter
from typing import TYPE_CHECKING, Any

from django import forms
from django.contrib import admin, messages
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME, AdminForm
from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.admin.options import BaseModelAdmin
from django.contrib.admin.utils import flatten_fieldsets, get_fields_from_path, unquote
from django.contrib.admin.widgets import AutocompleteSelect, RelatedFieldWidgetWrapper
from django.contrib.contenttypes.models import ContentType
from django.core.exceptions import PermissionDenied, ValidationError
from django.db import models
from django.http import Http404, HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.template.response import TemplateResponse
from django.utils import translation
from django.utils.functional import Promise
from django.utils.text import capfirst
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm, RecordRows, model_fields
from cluster_portal.base.history import HistoryEntry, kept_fields, revisions
from cluster_portal.base.required import required
from cluster_portal.desk.filters import filter_of
from cluster_portal.desk.models import Note, SavedFilter
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.desk.steps import Preview, Step, StepRefused

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

    from cluster_portal.desk.site import CoordinatorSite


def parse_pk(model: type[models.Model], text: str) -> Any:
    """The text as a key of a record; None for what is none."""
    try:
        return required(model._meta.pk).clean(text, None)
    except ValidationError:
        return None


def desk_admin_for(model: type[models.Model]) -> "DeskAdmin":
    """Return the `DeskAdmin` that is registered for the model."""
    model_admin = admin.site.get_model_admin(model)
    if not isinstance(model_admin, DeskAdmin):
        raise TypeError(f"The admin of {model.__name__} must be a DeskAdmin.")
    return model_admin


def submitted_data(request: HttpRequest) -> QueryDict | None:
    """Return the data to bind a form to: the POST data, even if it is empty, or None for other methods."""
    return request.POST if request.method == "POST" else None


class RecordSelect(AutocompleteSelect):
    """Django's search-as-you-type box, which would ask the database in each row, and fails over a key that is none."""

    chosen: models.Model | None = None  # the record of the row, where that has it at hand

    def optgroups(self, name: str, value: Sequence[str], attr: Any = None) -> list[Any]:
        if self.chosen and list(value) == [str(self.chosen.pk)]:
            page = desk_admin_for(type(self.chosen))
            return [(None, [self.create_option(name, value[0], page.label(self.chosen), True, 0)], 0)]
        model = self.field.remote_field.model
        return super().optgroups(name, [key for key in value if parse_pk(model, key) is not None], attr)


class StaffOnly(BaseModelAdmin):
    """Those of the coordinator's staff who work on its area may see and change; nothing is deleted, for everything here
    is kept as record.
    """

    area: str = ""  # `DeskArea`; nobody but administrators comes to what has none
    admin_site: admin.AdminSite

    def formfield_for_foreignkey(self, db_field: Any, request: HttpRequest, **kwargs: Any) -> Any:
        if db_field.name in self.autocomplete_fields:
            kwargs["widget"] = RecordSelect(db_field, self.admin_site)
        field = super().formfield_for_foreignkey(db_field, request, **kwargs)
        if field and db_field.name in self.autocomplete_fields:
            related_admin = desk_admin_for(db_field.remote_field.model)
            field.label_from_instance = related_admin.label  # type: ignore[method-assign, assignment]
        return field

    def has_view_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return works_on(request.user, self.area)

    has_module_permission = has_add_permission = has_change_permission = has_view_permission

    def has_delete_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return False


class DeskAdmin(StaffOnly, admin.ModelAdmin):
    """Titles are given whole: Django would put the models' names into sentences in the wrong case."""

    admin_site: "CoordinatorSite"
    form: type[EditForm] = EditForm
    section = ""  # of the desk's navigation, with its purpose there (`navigation.Page`)
    purpose: "StrOrPromise" = ""
    takes_notes = False  # whether staff keep notes and tasks about its records
    list_title: "StrOrPromise" = ""
    add_title: "StrOrPromise" = ""
    change_title: "StrOrPromise" = ""
    list_per_page = 50
    show_facets = admin.ShowFacets.NEVER  # to count the choices of every filter asks the database thirty times
    view_on_site: bool | Callable[..., str | None] = False
    # The browser's own fields, in the person's language; Django's calendar has no Lithuanian.
    formfield_overrides = {
        models.DateField: {"widget": forms.DateInput(format="%Y-%m-%d", attrs={"type": "date"})},
        models.DateTimeField: {
            "form_class": forms.DateTimeField,
            "widget": forms.DateTimeInput(format="%Y-%m-%dT%H:%M", attrs={"type": "datetime-local"}),
        },
    }

    def __init__(self, model: type[models.Model], admin_site: admin.AdminSite) -> None:
        """A page is for those who work on its section, unless it says otherwise."""
        super().__init__(model, admin_site)
        self.area = self.area or (DeskArea.SETTINGS if self.section == "mail" else self.section)

    def get_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        """Without `seen`, which the template puts at the head of the form."""
        return [name for name in super().get_fields(request, obj) if name != "seen"]

    def formfield_for_dbfield(self, db_field: Any, request: HttpRequest, **kwargs: Any) -> Any:
        """Without the signs that Django puts beside a choice, but for the plus where people are searched for: some are
        new.
        """
        field = super().formfield_for_dbfield(db_field, request, **kwargs)
        if field and isinstance(signs := field.widget, RelatedFieldWidgetWrapper):
            signs.can_add_related = signs.can_add_related and db_field.name in self.autocomplete_fields
            signs.can_change_related = signs.can_view_related = False
        return field

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """Django's, which fails when it looks for a record by a key that cannot be one."""
        if any(parse_pk(self.model, key) is None for key in request.POST.getlist(ACTION_CHECKBOX_NAME)):
            nothing = _("Items must be selected in order to perform actions on them. No items have been changed.")
            self.message_user(request, nothing, messages.WARNING)
            return redirect(request.get_full_path())
        if "_save" in request.POST:
            self.lock(None)
        present = filter_of(request.GET)
        saved = list(SavedFilter.objects.filter(page=self.opts.label_lower))
        context = {
            "title": self.list_title,
            "saved_filters": saved,
            "saved_as": next((one for one in saved if one.query == present), None),
            "present_filter": present,
        }
        response = super().changelist_view(request, {**context, **(extra_context or {})})
        if getattr(response, "template_name", "") == "admin/invalid_setup.html":
            return redirect(request.path)  # an address with nonsense in it, which Django takes for a broken database
        return response

    def get_object(self, request: HttpRequest, object_id: str, from_field: str | None = None) -> Any:
        """Django's, which would look for a field without a name where the address has an empty `_to_field`."""
        return super().get_object(request, object_id, from_field or None)

    def lookup_allowed(self, lookup: str, value: str, request: HttpRequest) -> bool:
        """Only what the list's own filters ask for. Django takes any field of the record and of what it refers to: a
        password's hash, a log-in code in an email could be guessed letter by letter.
        """
        return lookup in self.lookups(request)

    def lookups(self, request: HttpRequest) -> set[str]:
        """The parameters of the list's filters."""
        parts = ("year", "month", "day", "gte", "lt")  # the last two are in Django's link that clears the other filters
        found = {f"{self.date_hierarchy}__{part}" for part in parts if self.date_hierarchy}
        filters: Sequence[Any] = self.get_list_filter(request)
        for item in filters:
            if not isinstance(item, str | tuple):
                found.add(item.parameter_name)
                continue
            path = item if isinstance(item, str) else item[0]
            field: Any = get_fields_from_path(self.model, path)[-1]
            value = f"{path}__{field.target_field.name}" if field.is_relation else path
            found |= {f"{value}__exact", f"{path}__isnull", f"{path}__isempty"}
        return found

    def label(self, record: Any) -> str:
        """What a box to choose a record from calls it."""
        return str(record)

    def get_action_choices(self, request: HttpRequest, default_choices: Any = None) -> list[tuple[str, str]]:
        return super().get_action_choices(request, [("", gettext("Choose an action"))])

    def history_of(self, record: Any) -> list[HistoryEntry]:
        """What its page tells of its changes."""
        return revisions(record) if hasattr(record, "events") else []

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        record = self.get_object(request, unquote(object_id)) if request.method == "GET" else None
        context: dict[str, Any] = {}
        if record:
            lines: list[Any] = self.history_of(record)
            if self.takes_notes:
                lines += Note.objects.about(record).select_related("author")
                context["notes_about"] = record
            context["editions"] = sorted(lines, key=attrgetter("at"), reverse=True)
            context["log_address"] = Subject(self.model, record.pk).log
            context["history_address"] = "#history" if lines else context["log_address"]
        return super().change_view(request, object_id, form_url, {**context, **(extra_context or {})})

    def construct_change_message(self, request: HttpRequest, form: Any, formsets: Any, add: bool = False) -> list[Any]:
        """For Django's log, by the names that the catalogue has; not what the database's history of the
        records tells.
        """
        fields, has_history = model_fields(form.instance), hasattr(self.model, "events")
        if add:
            return [] if has_history else [{"added": {}}]
        if has_history:
            in_history = kept_fields(self.model)
            fields = [field for field in self.opts.concrete_fields if field.name not in in_history]
        with translation.override(None):
            changed = [str(field.verbose_name) for field in fields if field.name in form.changed_data]
        return [{"changed": {"fields": changed}}] if changed else []

    def log_done(self, request: HttpRequest, record: models.Model, what: str) -> None:
        """Tell the log what was done with the record, by a message of the catalogue; how it is called is kept with the
        record alone.
        """
        LogEntry.objects.create(
            user_id=required(request.user.pk),
            content_type=ContentType.objects.get_for_model(record),
            object_id=str(record.pk),
            action_flag=CHANGE,
            change_message=what,
        )

    def get_changelist_form(self, request: HttpRequest, **kwargs: Any) -> type[forms.ModelForm]:
        """The rows of a list are checked as their records' own pages are; no label stands beside their fields."""

        class RowForm(self.form):  # type: ignore[name-defined]
            def __init__(self, *args: Any, **kwargs: Any) -> None:
                super().__init__(*args, **kwargs)
                for field in self.fields.values():
                    field.widget.attrs["aria-label"] = f"{field.label}: {self.instance}"

        return super().get_changelist_form(request, **{"form": RowForm, **kwargs})

    def get_changelist_formset(self, request: HttpRequest, **kwargs: Any) -> type[forms.BaseModelFormSet]:
        return super().get_changelist_formset(request, **{"formset": RecordRows, **kwargs})

    def changeform_view(
        self, request: HttpRequest, object_id: str | None = None, form_url: str = "", extra_context: Any = None
    ) -> HttpResponse:
        title = self.change_title if object_id else self.add_title
        context = {"title": title, "show_save_and_add_another": False, **(extra_context or {})}
        if request.method == "POST":
            self.lock(object_id)
            is_gone = object_id and self.get_object(request, unquote(object_id)) is None
            if is_gone and (instead := self.removed_meanwhile(request)):
                return instead
            if "_preview" in request.POST:
                return self.preview_typed(request, object_id)
        return super().changeform_view(request, object_id, form_url, context)

    def removed_meanwhile(self, request: HttpRequest) -> HttpResponse | None:
        """In the place of a record that somebody has removed while its page was open: the texts that were sent, to
        copy.
        """
        typed = [
            (capfirst(field.verbose_name), text)
            for field in self.opts.concrete_fields
            if isinstance(field, models.CharField | models.TextField)
            and (text := request.POST.get(field.name, "").strip())
        ]
        title = gettext("Nothing was saved")
        return self.show(request, "admin/removed.html", title, status=410, typed=typed) if typed else None

    def preview_typed(self, request: HttpRequest, object_id: str | None) -> HttpResponse:
        """Where the button `_preview` was pressed: what the form says is shown and not saved, or why it cannot be."""
        record = self.get_editable_or_404(request, unquote(object_id)) if object_id else None
        fields = flatten_fieldsets(self.get_fieldsets(request, record))
        form = self.get_form(request, record, change=bool(record), fields=fields)(
            request.POST, request.FILES, instance=record
        )
        if form.is_valid():
            return self.preview(request, form.instance)
        title = self.change_title if record else self.add_title
        return self.show(request, "admin/no_preview.html", title, status=422, adminform=AdminForm(form, [], {}))

    def preview(self, request: HttpRequest, record: Any) -> HttpResponse:
        """The page that the record would make; for pages that have such a button."""
        raise Http404

    def delete_view(self, request: HttpRequest, object_id: str, extra_context: Any = None) -> HttpResponse:
        if request.method == "POST":
            self.lock(object_id)
        return super().delete_view(request, object_id, extra_context)

    def lock(self, object_id: str | None) -> None:
        """Two who save the same page at once come one after the other (see `EditForm`); None: a new record, or a list
        that is edited.

        Within the transaction of the request (see `CoordinatorSite.admin_view`).
        """
        key = parse_pk(self.model, unquote(object_id)) if object_id else None
        if key is not None:  # Django answers for what is no key
            list(self.model._default_manager.select_for_update().filter(pk=key).values_list("pk"))

    def step_view(self, request: HttpRequest, pk: int, step: type[Step]) -> HttpResponse:
        """Display a step for the record with this primary key on GET. On POST, lock the record and take the step.

        Step views must be methods of the admin, because the site finds the required permission through the method's
        owner.
        """
        data = None
        files = None
        if request.method == "POST":
            data = request.POST
            files = step.read(request.FILES)
            self.lock(str(pk))
        record = self.get_editable_or_404(request, pk)
        initial = {name: value for name, value in request.GET.items() if name in step.from_address}
        return self.run_step(request, step(data, files, record=record, initial=initial))

    def run_step(self, request: HttpRequest, step: Step) -> HttpResponse:
        """Take the step and redirect if it was submitted, is valid and has no obstacles. Otherwise display its page.

        A view calls this instead of `step_view` if it loads and locks the record, and builds the form, in its own way.
        """
        obstacles = step.obstacles()
        wants_preview = any(button in request.POST for button in step.preview_buttons)
        preview = None
        if not obstacles:
            try:
                if not wants_preview and step.is_valid():
                    return self._take_step(request, step)
                preview = step.preview()
            except StepRefused as refusal:
                obstacles = [str(refusal)]
        return self.show(
            request,
            step.template,
            step.title_for(step.record),
            record=step.record,
            step=step,
            obstacles=obstacles,
            preview=preview,
            button=step.button,
            is_final=step.is_final,
            back=step.back_url(),
            **step.extra_context(),
        )

    def _take_step(self, request: HttpRequest, step: Step) -> HttpResponse:
        """Execute a valid step, log it, add its message and redirect."""
        if not request.user.is_authenticated:
            raise PermissionDenied
        message = step.take(request.user)
        if step.log_message:
            self.log_change(request, step.record, step.log_message)
        messages.add_message(request, step.message_level, str(message))
        return redirect(step.success_url())

    def confirm(
        self,
        request: HttpRequest,
        record: models.Model,
        title: Any,
        sentences: Iterable[str],
        template: str = "admin/step.html",
        **context: Any,
    ) -> TemplateResponse:
        """The page before a step that is no `Step`: its button posts to the same address."""
        usual = {
            "record": record,
            "step": context.get("form"),
            "preview": None if context.get("obstacles") else Preview([*sentences]),
            "back": Subject(self.model, record.pk).address,
        }
        return self.show(request, template, title, **{**usual, **context})

    def show(self, request: HttpRequest, template: str, title: str | Promise, **context: Any) -> TemplateResponse:
        """A page of the desk beside Django's own."""
        return self.admin_site.show(request, template, title, **{"opts": self.opts, **context})

    def get_editable_or_404(self, request: HttpRequest, pk: int | str) -> Any:
        """The record that a step is about. Raises Http404, and PermissionDenied for who may not change it."""
        record = self.get_object(request, str(pk))
        if record is None:
            raise Http404
        if not self.has_change_permission(request, record):
            raise PermissionDenied
        return record

    def history_view(self, request: HttpRequest, object_id: str, extra_context: Any = None) -> HttpResponse:
        return redirect(Subject(self.model, object_id).log)


class StaffReads(DeskAdmin):
    """Staff see all of the records; none is added, edited or deleted by form."""

    def has_add_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return False

    has_change_permission = has_add_permission
