"""The base classes for the model admins of the desk, which all apps use."""

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any

from django import forms
from django.contrib import admin, messages
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME, AdminForm
from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.admin.utils import flatten_fieldsets, get_fields_from_path, unquote
from django.contrib.admin.widgets import AutocompleteSelect, RelatedFieldWidgetWrapper
from django.contrib.contenttypes.models import ContentType
from django.core.exceptions import PermissionDenied, ValidationError
from django.db import models
from django.db.models.fields.related import RelatedField
from django.http import Http404, HttpRequest, HttpResponse, QueryDict
from django.http.response import HttpResponseBase
from django.shortcuts import redirect
from django.template.loader import render_to_string
from django.template.response import TemplateResponse
from django.urls import URLPattern, path
from django.utils import translation
from django.utils.safestring import SafeString
from django.utils.text import capfirst
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm, RecordFormSet, writable_model_fields
from cluster_portal.base.forms.editor import EditorField, FormattedField
from cluster_portal.base.history import recent_revisions, tracked_field_names
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.required import require_not_none
from cluster_portal.base.text.rendering import as_typed
from cluster_portal.base.uploads.fields import check_uploads
from cluster_portal.desk.filter_bar import FilterValues
from cluster_portal.desk.filters import canonical_query_string
from cluster_portal.desk.models import SavedFilter
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.permissions import Account, DeskArea, works_on
from cluster_portal.desk.steps import Step, StepRefused

if TYPE_CHECKING:
    from cluster_portal.desk.site import CoordinatorSite


def parse_pk(model: type[models.Model], text: str) -> Any:
    """Convert text to a primary key of the model, or return None if it is not a valid one. No row is looked up."""
    try:
        return require_not_none(model._meta.pk).clean(text, None)
    except ValidationError:
        return None


def desk_admin_for(model: type[models.Model]) -> DeskAdmin:
    model_admin = admin.site.get_model_admin(model)
    if not isinstance(model_admin, DeskAdmin):
        raise TypeError(f"The admin of {model.__name__} must be a DeskAdmin.")
    return model_admin


def submitted_data(request: HttpRequest) -> QueryDict | None:
    """Return the data to bind a form to: the POST data, even if it is empty, or None for other methods."""
    return request.POST if request.method == "POST" else None


class RecordSelect(AutocompleteSelect):
    """An autocomplete widget that ignores invalid primary keys."""

    def optgroups(self, name: str, value: Sequence[str], attr: Any = None) -> list[Any]:
        model = self.field.remote_field.model
        valid_pks = [pk for pk in value if parse_pk(model, pk) is not None]
        return super().optgroups(name, valid_pks, attr)


class DeskAdmin(admin.ModelAdmin):
    """The base of the desk's model admins. It adds locking, history, saved filters, previews and steps."""

    admin_site: CoordinatorSite
    form: type[EditForm] = EditForm
    # The `DeskArea` whose staff may view, add and change the records. If it is empty, only superusers may.
    area: str = ""
    # The section of the desk's navigation that the admin belongs to.
    section = ""
    # A short description for the list of settings (see `navigation.Page`).
    purpose: LazyText = ""
    # Whether staff can create records with the admin's own form.
    takes_new_records = False
    # Whether staff can add notes and tasks to the records.
    takes_notes = False
    # The field or expression that names a record beside its notes and tasks.
    record_name: str | models.Func = "name"
    # Titles are written out in full. Django would insert the model's name in the wrong Lithuanian case.
    list_title: LazyText = ""
    add_title: LazyText = ""
    change_title: LazyText = ""
    list_per_page = 50
    # Counting the choices of every filter would take about thirty queries.
    show_facets = admin.ShowFacets.NEVER
    # The site omits Django's "view on site" redirect, which can look up rows of any table. A subclass may define this
    # as a method that returns the URL.
    view_on_site: bool | Callable[..., str | None] = False
    # The browser's date inputs use the user's language. Django's calendar widget has no Lithuanian.
    formfield_overrides = {
        models.DateField: {"widget": forms.DateInput(format="%Y-%m-%d", attrs={"type": "date"})},
        models.DateTimeField: {
            "form_class": forms.DateTimeField,
            "widget": forms.DateTimeInput(format="%Y-%m-%dT%H:%M", attrs={"type": "datetime-local"}),
        },
    }

    def __init__(self, model: type[models.Model], admin_site: admin.AdminSite) -> None:
        """Create the admin. If it declares no `area`, use the name of its menu `section` as the area.

        The area, such as "members" or "news", decides which staff have access. The section "mail" gets the area
        "settings".
        """
        super().__init__(model, admin_site)
        if not self.area:
            self.area = DeskArea.SETTINGS if self.section == "mail" else self.section

    def has_view_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        """Allow the staff who have access to this admin's area of work, such as members or news."""
        return works_on(request.user, self.area)

    has_module_permission = has_change_permission = has_view_permission

    def has_add_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return self.takes_new_records and works_on(request.user, self.area)

    def has_delete_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        """Forbid deleting records unless a subclass allows it, because most records are permanent."""
        return False

    def get_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        """Return the field names without `seen`, the hidden field that detects concurrent edits.

        The template renders that field separately, at the top of the form.
        """
        return [name for name in super().get_fields(request, obj) if name != "seen"]

    def formfield_for_dbfield(self, db_field: models.Field, request: HttpRequest, **kwargs: Any) -> forms.Field | None:
        """Return the form field without the admin's icons for the related object. A formatted text gets the editor."""
        if isinstance(db_field, FormattedField):
            kwargs |= {"form_class": EditorField, "profile": db_field.profile}
        if db_field.name in self.autocomplete_fields:
            kwargs["widget"] = RecordSelect(db_field, self.admin_site)
        field = super().formfield_for_dbfield(db_field, request, **kwargs)
        if field and isinstance(field.widget, RelatedFieldWidgetWrapper):
            field.widget.can_change_related = False
            field.widget.can_view_related = False
            field.widget.can_add_related = False
            field.widget.can_delete_related = False
        return field

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """Show the list of records, and add the filters that staff have saved for it to the template context.

        Call `lock` before saving rows that were edited in the list. A malformed query string or an invalid selected
        primary key redirects back to the list instead of causing an error.
        """
        # Django would crash on a selected value that is not a valid primary key.
        if any(parse_pk(self.model, pk) is None for pk in request.POST.getlist(ACTION_CHECKBOX_NAME)):
            message = _("Items must be selected in order to perform actions on them. No items have been changed.")
            self.message_user(request, message, messages.WARNING)
            return redirect(request.get_full_path())
        if "_save" in request.POST:
            self.lock(None)
        current_filter = canonical_query_string(request.GET)
        saved_filters = self.saved_filters(request)
        context = {
            "title": self.list_title,
            "saved_filters": saved_filters,
            "saved_as": next((saved for saved in saved_filters if saved.query == current_filter), None),
            "present_filter": current_filter,
        }
        response = super().changelist_view(request, {**context, **(extra_context or {})})
        # Django reports a malformed query string as a broken database. The unfiltered list is more helpful.
        if getattr(response, "template_name", "") == "admin/invalid_setup.html":
            return redirect(request.path)
        return response

    def offered_filter_values(self) -> FilterValues:
        """Return the values that the list's filters offer. A filter that is not named offers all of its own.

        A filter with no values is not shown, but its query parameter still works.
        """
        return {}

    def saved_filters(self, request: HttpRequest) -> list[SavedFilter]:
        return list(SavedFilter.objects.filter(page=self.opts.label_lower))

    def get_object(self, request: HttpRequest, object_id: str, from_field: str | None = None) -> Any:
        """Return the record with this ID, or None. An empty `from_field` means the primary key.

        Django would look for a field with an empty name.
        """
        return super().get_object(request, object_id, from_field or None)

    def lookup_allowed(self, lookup: str, value: str, request: HttpRequest) -> bool:
        """Allow only the query parameters of the list's own filters.

        Django allows lookups on any field of the record and of some related records. A password hash, or a log-in code
        in an email, could then be guessed letter by letter.
        """
        return lookup in self.lookups(request)

    def lookups(self, request: HttpRequest) -> set[str]:
        """Return the names of the query parameters that the list's filters and date hierarchy use."""
        names: set[str] = set()
        if self.date_hierarchy:
            # Django puts "gte" and "lt" into the link that clears the other filters.
            names.update(f"{self.date_hierarchy}__{part}" for part in ("year", "month", "day", "gte", "lt"))
        for list_filter in self.get_list_filter(request):
            if isinstance(list_filter, str):
                names |= self._field_filter_parameters(list_filter)
            elif isinstance(list_filter, tuple):
                names |= self._field_filter_parameters(str(list_filter[0]))
            elif isinstance(list_filter, type) and issubclass(list_filter, admin.SimpleListFilter):
                names.add(require_not_none(list_filter.parameter_name))
        return names

    def _field_filter_parameters(self, path: str) -> set[str]:
        """Return the query parameters that Django's list filter uses for the field at this lookup path."""
        field = get_fields_from_path(self.model, path)[-1]
        exact_path = path
        if isinstance(field, RelatedField | models.ForeignObjectRel):
            exact_path = f"{path}__{field.target_field.name}"
        return {f"{exact_path}__exact", f"{path}__isnull", f"{path}__isempty"}

    def hidden_from(self, user: Account) -> models.Q:
        """Return a filter for the records that the user may not see, despite having access to this admin.

        The default, an empty filter, hides nothing. These records are left out of the admin's pages and of the log.
        """
        return models.Q()

    def get_queryset(self, request: HttpRequest) -> models.QuerySet:
        return super().get_queryset(request).exclude(self.hidden_from(request.user))

    def label(self, record: Any) -> str:
        """Return the text that identifies the record in the log."""
        return str(record)

    def why_takes_no_notes(self, record: Any) -> str:
        """Return why this record takes no new notes or tasks, although others of its kind do, or an empty string."""
        return ""

    def action_checkbox(self, obj: models.Model) -> SafeString:
        """Render the checkbox that selects a row. Django's widget renders three templates for each row."""
        label = gettext("Select this object for an action - {}").format(obj)
        context = {"name": ACTION_CHECKBOX_NAME, "pk": str(obj.pk), "label": label}
        return render_to_string("admin/action_checkbox.html", context)

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        context = {}
        if request.method == "GET":
            record = self.get_object(request, unquote(object_id))
            if record:
                context = self._history_context(record)
        return super().change_view(request, object_id, form_url, {**context, **(extra_context or {})})

    def _history_context(self, record: models.Model) -> dict[str, Any]:
        """Return the template context for the history section of the record's page.

        `editions` lists its changes, newest first. `log_url` is the URL of its audit log. `history_url` links
        to the section, or to the log if the section is empty. A record that takes notes has a timeline instead.
        """
        if self.takes_notes:
            return {}
        editions = recent_revisions(record) if hasattr(record, "events") else []
        log_url = Subject(self.model, record.pk).log_url
        return {"editions": editions, "log_url": log_url, "history_url": "#history" if editions else log_url}

    def construct_change_message(self, request: HttpRequest, form: Any, formsets: Any, add: bool = False) -> list[Any]:
        """Build the admin log's message, leaving out what the model's history table already records.

        Field names are stored untranslated, so that the log can show them in each reader's language.
        """
        has_history = hasattr(self.model, "events")
        if add:
            if has_history:
                return []
            return [{"added": {}}]
        if has_history:
            in_history = tracked_field_names(self.model)
            fields = [field for field in self.opts.concrete_fields if field.name not in in_history]
        else:
            fields = writable_model_fields(form.instance)
        with translation.override(None):
            changed = [str(field.verbose_name) for field in fields if field.name in form.changed_data]
        if not changed:
            return []
        return [{"changed": {"fields": changed}}]

    def log_done(self, request: HttpRequest, record: models.Model, what: str) -> LogEntry:
        """Add an entry about the record to the admin log. `what` is an untranslated message (use `gettext_noop`).

        Unlike `log_change`, this does not copy the record's name into the log.
        """
        return LogEntry.objects.create(
            user_id=require_not_none(request.user.pk),
            content_type=ContentType.objects.get_for_model(record),
            object_id=str(record.pk),
            action_flag=CHANGE,
            change_message=what,
        )

    def get_changelist_form(self, request: HttpRequest, **kwargs: Any) -> type[forms.ModelForm]:
        """Validate editable list rows with the admin's own form, and give their unlabelled inputs an `aria-label`."""

        class RowForm(self.form):  # type: ignore[name-defined]
            def __init__(self, *args: Any, **kwargs: Any) -> None:
                super().__init__(*args, **kwargs)
                for field in self.fields.values():
                    field.widget.attrs["aria-label"] = f"{field.label}: {self.instance}"

        return super().get_changelist_form(request, **{"form": RowForm, **kwargs})

    def get_changelist_formset(self, request: HttpRequest, **kwargs: Any) -> type[forms.BaseModelFormSet]:
        """Return a formset for editable list rows that tolerates records which were deleted in the meantime."""
        return super().get_changelist_formset(request, **{"formset": RecordFormSet, **kwargs})

    def changeform_view(
        self, request: HttpRequest, object_id: str | None = None, form_url: str = "", extra_context: Any = None
    ) -> HttpResponse:
        """Show or process the add or change form. A POST locks the record first.

        If the record has been deleted meanwhile, show the submitted texts so that they can be copied. The `_preview`
        button shows a preview instead of saving.
        """
        title = self.change_title if object_id else self.add_title
        context = {"title": title, "show_save_and_add_another": False, **(extra_context or {})}
        if request.method == "POST":
            check_uploads(self.form.base_fields, request.FILES)
            self.lock(object_id)
            is_deleted = object_id and self.get_object(request, unquote(object_id)) is None
            if is_deleted:
                response = self.removed_meanwhile(request)
                if response:
                    return response
            if "_preview" in request.POST:
                return self.preview_submitted(request, object_id)
        return super().changeform_view(request, object_id, form_url, context)

    def removed_meanwhile(self, request: HttpRequest) -> HttpResponse | None:
        """Return a 410 page with the texts that were submitted for a deleted record, so that the user can copy them.

        Return None if no text was submitted.
        """
        typed = []
        for field in self.opts.concrete_fields:
            if isinstance(field, FormattedField):
                html = field.profile.as_html(field.profile.submitted_markdown(request.POST, field.name))
            else:
                html = as_typed(request.POST.get(field.name, "").strip())
            if html and isinstance(field, models.CharField | models.TextField):
                typed.append((capfirst(field.verbose_name), html))
        if not typed:
            return None
        return self.show(request, "admin/removed.html", gettext("Nothing was saved"), status=410, typed=typed)

    def preview_submitted(self, request: HttpRequest, object_id: str | None) -> HttpResponse:
        """Handle the `_preview` button: show the submitted record without saving it, or show the form's errors."""
        record = None
        if object_id:
            record = self.get_editable_or_404(request, unquote(object_id))
        fields = flatten_fieldsets(self.get_fieldsets(request, record))
        form_class = self.get_form(request, record, change=bool(record), fields=fields)
        form = form_class(request.POST, request.FILES, instance=record)
        if form.is_valid():
            return self.preview(request, form.instance)
        title = self.change_title if record else self.add_title
        admin_form = AdminForm(form, fieldsets=[], prepopulated_fields={})
        return self.show(request, "admin/no_preview.html", title, status=422, adminform=admin_form)

    def preview(self, request: HttpRequest, record: Any) -> HttpResponse:
        """Raise Http404. An admin with a preview button overrides this to render the unsaved record's public page."""
        raise Http404

    def delete_view(self, request: HttpRequest, object_id: str, extra_context: Any = None) -> HttpResponse:
        self.lock_on_post(request, object_id)
        return super().delete_view(request, object_id, extra_context)

    def render_ahead(self, request: HttpRequest) -> None:
        """Convert and render the submitted texts. The site calls this before the transaction of every POST."""
        for field in self.opts.concrete_fields:
            if isinstance(field, FormattedField):
                field.profile.render_ahead(request.POST, field.name)

    def lock_on_post(self, request: HttpRequest, object_id: str | None = None) -> None:
        if request.method == "POST":
            self.lock(object_id)

    def lock(self, object_id: str | None) -> None:
        """Lock the record's row, so that concurrent saves run one after the other (see `EditForm`).

        `object_id` is None for a new record or an edited list. Nothing is locked then, unless a subclass locks whole
        tables. The lock lasts for the request's transaction, which `CoordinatorSite.admin_view` opens.
        """
        if not object_id:
            return
        pk = parse_pk(self.model, unquote(object_id))
        # An invalid primary key is left for the view to report.
        if pk is not None:
            list(self.model._default_manager.select_for_update().filter(pk=pk).values_list("pk"))

    def step_view(self, request: HttpRequest, pk: int, step: type[Step]) -> HttpResponse:
        """Show an action's confirmation page (GET), or lock the record and perform the action on it (POST).

        `step` is the form class that defines the action.
        """
        check_uploads(step.upload_fields(), request.FILES)
        self.lock_on_post(request, str(pk))
        record = self.get_editable_or_404(request, pk)
        initial = {name: value for name, value in request.GET.items() if name in step.initial_from_query}
        form = step(submitted_data(request), request.FILES or None, record=record, initial=initial)
        return self.run_step(request, form)

    def run_step(self, request: HttpRequest, step: Step) -> HttpResponse:
        """Perform the action that the form `step` defines and redirect, or else show its confirmation page.

        The action is performed if the form is submitted and valid, nothing blocks it and no preview was requested. A
        view calls this instead of `step_view` if it loads the record and builds the form itself.
        """
        if not request.user.is_authenticated:
            raise PermissionDenied
        step.user = request.user
        step.adapt_to(request.user)
        obstacles = step.obstacles()
        wants_preview = any(button in request.POST for button in step.preview_buttons)
        preview = None
        if not obstacles:
            try:
                # A preview is validated too, because that renews the hidden fields before the page shows them.
                if step.is_valid() and not wants_preview:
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
        """Perform the action that the valid form `step` defines, queue its result message, and redirect.

        If the form has a `log_message`, that is written to the admin log.
        """
        message = step.take(step.user)
        if step.log_message:
            self.log_done(request, step.record, step.log_message)
        messages.add_message(request, step.message_level, str(message))
        return redirect(step.success_url())

    def show(self, request: HttpRequest, template: str, title: LazyText, **context: Any) -> TemplateResponse:
        """Render a custom page of this admin in the desk's layout. The keyword `status` sets the HTTP status."""
        return self.admin_site.show(request, template, title, **{"opts": self.opts, **context})

    def page(self, route: str, view: Callable[..., HttpResponseBase], name: str) -> URLPattern:
        """Return the URL pattern "<app>_<model>_<name>" for `get_urls`. Only this admin's staff may open the view."""
        return self.route(route, view, f"{self.opts.app_label}_{self.opts.model_name}_{name}")

    def route(self, route: str, view: Callable[..., HttpResponseBase], name: str) -> URLPattern:
        """Return a URL pattern with exactly this name. Only this admin's staff may open the view."""
        return path(route, self.admin_site.admin_view(view, part_of=self), name=name)

    def get_or_404(self, request: HttpRequest, pk: int | str) -> Any:
        """Return the record with this primary key if the user may see it. Its type is the admin's model."""
        record = self.get_object(request, str(pk))
        if record is None:
            raise Http404
        return record

    def get_editable_or_404(self, request: HttpRequest, pk: int | str) -> Any:
        """Return the record with this primary key, or raise Http404.

        Raises PermissionDenied if the user may not change it.
        """
        record = self.get_or_404(request, pk)
        if not self.has_change_permission(request, record):
            raise PermissionDenied
        return record

    def history_view(self, request: HttpRequest, object_id: str, extra_context: Any = None) -> HttpResponse:
        return redirect(Subject(self.model, object_id).log_url)


class StaffReads(DeskAdmin):
    """A read-only admin. Staff see all records, but cannot add, edit or delete them through a form."""

    def has_change_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return False
