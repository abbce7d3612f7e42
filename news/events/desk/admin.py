"""The admin of registrations: the list across all events, and the page for correcting one.

The yearly report and the desk's search link to the list.
"""

from typing import Any, cast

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
from cluster_portal.desk.permissions import DeskArea
from members.models import Member
from news.events import registering
from news.events.namesakes import find_duplicate_registration, is_same_name, validate_name
from news.models import Registration


class CorrectionForm(EditForm):
    """The form for correcting a registration.

    The email address cannot be edited, because the person has confirmed it and their personal link depends on it.
    """

    prompts = {"name": _("Enter the first and last name.")}

    # Only she can tell a corrected name from a substitute, who must not inherit the answers.
    renamed = forms.ChoiceField(
        label=_("If you change the name"),
        choices=[
            ("same", _("It is the same person: keep the answers")),
            ("other", _("It is somebody else: erase the answers")),
        ],
        required=False,
        widget=forms.RadioSelect,
    )

    class Meta:
        model = Registration
        fields = ("name", "member", "organisation")
        labels = {"organisation": _("A guest’s organisation")}

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # An erased registration is read-only, so its form has no fields.
        if self.fields.keys() >= {"name", "member"}:
            self.fields["name"].required = True
            self.fields["name"].validators.append(validate_name)
            member_field = cast(forms.ModelChoiceField, self.fields["member"])
            member_field.queryset = Member.with_mistakes.filter(Q(status="active") | Q(pk=self.instance.member_id))

    def clean(self) -> dict[str, Any]:
        typed = super().clean()
        if self.errors:
            return typed
        stored = self.instance
        corrected = Registration(stored.pk, email=stored.email, **{name: typed[name] for name in self.names})
        if find_duplicate_registration(stored.post, corrected):
            raise forms.ValidationError(gettext("%(name)s is on the list already.") % {"name": typed["name"]})
        if typed["renamed"] == "other":
            stored.replies = {}
        elif stored.replies and not typed["renamed"] and not is_same_name(stored.name, typed["name"]):
            self.add_error("renamed", gettext("Choose what happens to the answers."))
        return typed


@admin.register(Registration)
class RegistrationAdmin(DeskAdmin):
    """Lists and corrects registrations. Adding people and giving places is done on the event's page."""

    section = "events"
    area = DeskArea.NEWS
    form = CorrectionForm
    list_title = _("Registrations for events")
    change_title = _("Registration for an event")
    list_display = ["person", "comes_from", "post", "day", "status", "attended"]
    list_filter = ["attended"]
    list_select_related = ["post", "member"]
    ordering = ["-post__starts_at", "pk"]
    search_fields = ["name", "email", "organisation", "member__name"]
    search_help_text = _("Search by name or email address")
    fields = ["name", "member", "organisation", "email", "status", "created_at"]
    readonly_fields = ["email", "status", "created_at"]

    def get_fields(
        self, request: HttpRequest, obj: Registration | None = None
    ) -> list[str | list[str] | tuple[str, ...]]:
        fields = list(self.fields)
        if obj and obj.replies:
            fields.insert(fields.index("name") + 1, "renamed")
        return fields

    def lookups(self, request: HttpRequest) -> set[str]:
        """Return the query parameters that may filter the list, adding `post__in` for the yearly report's links."""
        return super().lookups(request) | {"post__in"}

    def has_change_permission(self, request: HttpRequest, obj: Registration | None = None) -> bool:
        """Apply the usual permission, but forbid editing a registration whose personal data has been erased."""
        return super().has_change_permission(request, obj) and (obj is None or bool(obj.name))

    @admin.display(description=_("first and last name"))
    def person(self, row: Registration) -> str:
        return str(row)

    @admin.display(description=_("organisation"))
    def comes_from(self, row: Registration) -> str:
        return row.comes_from

    @admin.display(description=_("day"), ordering="post__starts_at")
    def day(self, row: Registration) -> str:
        if row.post.starts_at is None:
            return ""
        return short_date(timezone.localdate(row.post.starts_at))

    def lock(self, object_id: str | None) -> None:
        """Lock the registration's post, since every change of a registration takes that lock."""
        registering.lock_posts_of_registrations(Registration.objects.filter(pk=parse_pk(Registration, object_id or "")))

    def log_change(self, request: HttpRequest, obj: Registration, message: Any) -> Any:
        """Log the correction in the event's history instead of the registration's.

        The entry omits the person's name, because the log is kept when their data is erased.
        """
        self.log_done(request, obj.post, gettext_noop("A registration was corrected."))

    def response_change(self, request: HttpRequest, obj: Registration) -> HttpResponse:
        self.message_user(request, gettext("Saved."))
        return redirect("admin:news_post_overview", obj.post_id)
