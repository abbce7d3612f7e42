"""Registrations over all events: the list that the report and the search lead to, and the page on which one is
corrected.
"""

from typing import Any

from django import forms
from django.contrib import admin
from django.db.models import Q
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.forms.editing import EditForm
from cluster_portal.desk.admin import DeskAdmin, parse_pk
from members.models import Member
from news.events import registering
from news.events.namesakes import find_namesake
from news.models import Registration


class CorrectionForm(EditForm):
    """Not the address: its owner has confirmed it, and holds its link."""

    prompts = {"name": _("Enter the first and last name.")}

    class Meta:
        model = Registration
        fields = ("name", "member", "organisation")
        labels = {"organisation": _("A guest’s organisation")}

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        fields: Any = self.fields
        if fields.keys() >= {"name", "member"}:  # an erased one is only read
            fields["name"].required = True
            fields["member"].queryset = Member.with_mistakes.filter(Q(status="active") | Q(pk=self.instance.member_id))

    def clean(self) -> dict[str, Any]:
        typed, row = super().clean(), self.instance
        if self.errors:
            return typed
        corrected = Registration(row.pk, email=row.email, **{name: typed[name] for name in self.names})
        if find_namesake(row.post, corrected):
            raise forms.ValidationError(gettext("%(name)s is on the list already.") % {"name": typed["name"]})
        return typed


@admin.register(Registration)
class RegistrationAdmin(DeskAdmin):
    """People are added, and places given, on the page of the event's post."""

    section = "news"
    form = CorrectionForm
    list_title, change_title = _("Registrations for events"), _("Registration for an event")
    list_display = ["person", "comes_from", "post", "day", "status", "attended"]
    list_filter = ["attended"]
    list_select_related = ["post", "member"]
    ordering = ["-post__starts_at", "pk"]
    search_fields = ["name", "email", "organisation", "member__name"]
    search_help_text = _("Search by name or email address")
    fields = ["name", "member", "organisation", "email", "status", "created_at"]
    readonly_fields = ["email", "status", "created_at"]

    def lookups(self, request: HttpRequest) -> set[str]:
        """That of the report as well."""
        return super().lookups(request) | {"post__in"}

    def has_add_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return False

    def has_change_permission(self, request: HttpRequest, obj: Registration | None = None) -> bool:
        return super().has_change_permission(request, obj) and (obj is None or bool(obj.name))

    @admin.display(description=_("first and last name"))
    def person(self, row: Registration) -> str:
        return str(row)

    @admin.display(description=_("organisation"))
    def comes_from(self, row: Registration) -> str:
        return row.comes_from

    @admin.display(description=_("day"), ordering="post__starts_at")
    def day(self, row: Registration) -> str:
        return short_date(timezone.localdate(row.post.starts_at)) if row.post.starts_at else ""

    def lock(self, object_id: str | None) -> None:
        """Its post, as everything that changes a registration does."""
        registering.locked_for(Registration.objects.filter(pk=parse_pk(Registration, object_id or "")))

    def log_change(self, request: HttpRequest, obj: Registration, message: Any) -> Any:
        """Django's entry would keep the name after it is erased."""
        self.log_done(request, obj.post, gettext_noop("A registration was corrected."))

    def response_change(self, request: HttpRequest, obj: Registration) -> HttpResponse:
        self.message_user(request, gettext("Saved."))
        return redirect("admin:news_post_change", obj.post_id)
