"""The admin of the staff's notes, and what it shares with that of their tasks.

Both appear on the page of the record that they concern.
"""

from typing import Any, ClassVar, cast

from django import forms
from django.contrib import admin, messages
from django.contrib.contenttypes.models import ContentType
from django.core.exceptions import ValidationError
from django.db import models
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_for_share
from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.admin import DeskAdmin, desk_admin_for, parse_pk
from cluster_portal.desk.models import Note, Task, describe_readers
from cluster_portal.desk.navigation import Link, Subject
from cluster_portal.desk.permissions import Account, is_coordinator, works_on

RECORD_IS_GONE = _("The related record has been removed.")


def record_page_url(record: models.Model | None) -> str:
    if record is None:
        return reverse("admin:index")
    return Subject(type(record), record.pk).url


def _redirect_to_timeline(record: models.Model | None) -> HttpResponse:
    if record is None:
        return redirect("admin:index")
    return redirect(f"{record_page_url(record)}#timeline")


def _admins_that_take_notes() -> list[DeskAdmin]:
    admins = admin.site._registry.values()
    return [model_admin for model_admin in admins if isinstance(model_admin, DeskAdmin) and model_admin.takes_notes]


def permitted_content_types(person: Account) -> list[ContentType]:
    """Return the content types of the records to which this staff member may attach notes and tasks."""
    accessible_models = [
        model_admin.model for model_admin in _admins_that_take_notes() if works_on(person, model_admin.area)
    ]
    return list(ContentType.objects.get_for_models(*accessible_models).values())


def record_name_expression() -> models.Case:
    """Return an SQL expression for the name of a note's or task's record. It is NULL for none or a mistaken member."""
    names = []
    for model_admin in _admins_that_take_notes():
        record = model_admin.model._default_manager.filter(pk=models.OuterRef("object_id")).order_by()
        name = models.Subquery(record.values_list(model_admin.record_name))
        names.append(models.When(content_type__model=model_admin.opts.model_name, then=name))
    return models.Case(*names, output_field=models.TextField())


def _record_from_reference(request: HttpRequest, about: str) -> models.Model | None:
    """Return the record that `about` names as "<content type ID>-<pk>", or None if the user can open no such record.

    A POST locks the record, so that it is not deleted, and its notes are not moved, before the new one is saved.
    """
    content_type_id, _dash, pk = about.partition("-")
    for content_type in permitted_content_types(request.user):
        if str(content_type.pk) == content_type_id:
            model = require_not_none(content_type.model_class())
            if request.method == "POST":
                lock_for_share(model._base_manager.filter(pk=parse_pk(model, pk)))
            return desk_admin_for(model).get_object(request, pk)
    return None


def visibility_filter(person: Account) -> models.Q:
    """Return a Q filter for the notes and tasks that this staff member may see.

    They are those attached to no record, and those attached to a type of record that the person has access to.
    """
    return models.Q(content_type=None) | models.Q(content_type__in=permitted_content_types(person))


class AboutForm(EditForm):
    """The base form for a note or a task. Its hidden field `about` names the record as "<content type ID>-<pk>"."""

    # The admin sets this on the subclass that it builds for each request.
    request: ClassVar[HttpRequest]

    about = forms.CharField(required=False, initial="", widget=forms.HiddenInput)
    must_be_about = False

    def clean_about(self) -> str:
        """Attach a new note or task to the record that `about` names. Refuse one that the user cannot open."""
        about: str = self.cleaned_data["about"]
        if self.instance.pk or (not about and not self.must_be_about):
            return about
        record = _record_from_reference(self.request, about)
        if record is None:
            raise ValidationError(RECORD_IS_GONE)
        if reason := desk_admin_for(type(record)).why_takes_no_notes(record):
            raise ValidationError(reason)
        self.instance.record = record
        return about


class NoteForm(AboutForm):
    must_be_about = True
    prompts: ClassVar = {"text": _("Write a note."), "day": _("Choose the day.")}

    class Meta:
        model = Note
        fields = ("kind", "day", "text")


class AboutAdmin(DeskAdmin):
    """The base admin for notes and tasks. They are added from a record's page, and saving returns there."""

    # These pages are not in the menu. They are reached from the start page and from records.
    section = ""
    # The untranslated messages for the log.
    added: str
    changed: str
    removed: str

    def get_queryset(self, request: HttpRequest) -> models.QuerySet:
        """Return the notes or tasks that concern no record, or a record that the user may see."""
        return super().get_queryset(request).filter(visibility_filter(request.user))

    def get_form(
        self, request: HttpRequest, obj: Any = None, change: bool = False, **kwargs: Any
    ) -> type[forms.ModelForm]:
        """Return a form class that attaches notes or tasks only to records that the user can open."""
        # Django builds a new subclass on each call, so the attribute is not shared between requests.
        form_class = cast(type[AboutForm], super().get_form(request, obj, change, **kwargs))
        form_class.request = request
        return form_class

    def render_change_form(
        self, request: HttpRequest, context: dict[str, Any], *args: Any, **kwargs: Any
    ) -> HttpResponse:
        """Render the form of a note or task, with a link to the record that it is attached to or will be."""
        if original := context["original"]:
            record = original.record
        else:
            record = _record_from_reference(request, request.POST.get("about") or request.GET.get("about", ""))
        context["adminform"].form["text"].help_text = describe_readers(record)
        page = record_page_url(record)
        context |= {"record": record, "record_page": page, "back_link": Link(gettext("Back"), page)}
        return super().render_change_form(request, context, *args, **kwargs)

    def has_view_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        """Allow any current staff member to view notes and tasks, whichever parts of the admin they have access to."""
        return is_coordinator(request.user)

    has_module_permission = has_add_permission = has_change_permission = has_delete_permission = has_view_permission

    def log_addition(self, request: HttpRequest, obj: Note | Task, message: Any) -> Any:
        """Log that a note or task was added, without its text. The entry goes on the record that it is attached to."""
        self.log_done(request, obj.record or obj, self.added)

    def log_change(self, request: HttpRequest, obj: Note | Task, message: Any) -> Any:
        """Log that a note or task was changed, on the record that it is attached to, without listing the fields."""
        if not isinstance(message, str):
            message = self.changed
        self.log_done(request, obj.record or obj, message)

    def log_deletions(self, request: HttpRequest, queryset: Any) -> Any:
        """Log each deletion of a note or task on the record that it was attached to."""
        for obj in queryset:
            self.log_done(request, obj.record or obj, self.removed)

    def response_add(self, request: HttpRequest, obj: Any, post_url_continue: str | None = None) -> HttpResponse:
        messages.success(request, gettext("Saved."))
        return _redirect_to_timeline(obj.record)

    response_change = response_add

    def delete_view(self, request: HttpRequest, object_id: str, extra_context: object = None) -> HttpResponse:
        """Return to the record's page, which `response_delete` can no longer find out."""
        self.lock_on_post(request, object_id)
        obj = self.get_object(request, object_id)
        response = super().delete_view(request, object_id, extra_context)
        if obj and isinstance(response, HttpResponseRedirect):
            return _redirect_to_timeline(obj.record)
        return response

    def response_delete(self, request: HttpRequest, obj_display: str, obj_id: Any) -> HttpResponse:
        messages.success(request, gettext("Removed."))
        return redirect("admin:index")


@admin.register(Note)
class NoteAdmin(AboutAdmin):
    form = NoteForm
    list_title = _("Notes")
    add_title = _("New note")
    change_title = _("Note")
    added = gettext_noop("A note was written.")
    changed = gettext_noop("A note was changed.")
    removed = gettext_noop("A note was removed.")
    list_display = ["__str__", "text", "author"]
    list_select_related = ["author"]

    def save_model(self, request: HttpRequest, obj: Note, form: forms.ModelForm, change: bool) -> None:
        if not change:
            obj.author_id = require_not_none(request.user.pk)
        super().save_model(request, obj, form, change)
