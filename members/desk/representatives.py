"""The inline that edits representatives' roles on the desk pages of members and people."""

from typing import Any, ClassVar, cast

from django.contrib import admin, messages
from django.db import models
from django.forms import BaseInlineFormSet
from django.http import HttpRequest
from django.utils.formats import date_format
from django.utils.timezone import localtime
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.cleaning import collapse_doubled_quotes
from cluster_portal.desk.admin import StaffOnly
from cluster_portal.desk.permissions import DeskArea, works_on
from members.models import Representative
from members.people.forms import RepresentativeForm, RepresentativeFormSet
from members.permissions import logged_in_user_or_403


@admin.display(description=_("may vote from"), ordering="votes_from")
def may_vote_from(representative: Representative) -> str:
    """Return, as text, the time from which a founder's newly appointed voter may vote, or "" if there is no wait."""
    until = representative.waits_until
    if until is None:
        return ""
    return date_format(localtime(until), "DATETIME_FORMAT")


def show_access_loss_warnings(request: HttpRequest, sentences: list[str]) -> None:
    """Show each sentence as a warning message. The sentences say what happened to people who lost access.

    An admin edit page has no preview, so the user learns this only after saving.
    """
    for sentence in sentences:
        messages.warning(request, collapse_doubled_quotes(sentence))


class RepresentativeInline(StaffOnly, admin.TabularInline):
    area = DeskArea.MEMBERS
    model = Representative
    form = RepresentativeForm
    formset = RepresentativeFormSet
    # This is the whole label of the "add" button. Django's "Add another …" would put the Lithuanian noun in the wrong
    # grammatical case.
    verbose_name = _("add a representative")
    verbose_name_plural = _("representatives")
    delete_label = _("No longer represents")
    extra = 0
    autocomplete_fields = ["user"]
    # The annotation is needed because Django's type stubs do not allow functions here.
    readonly_fields: ClassVar[list] = [may_vote_from]

    def get_queryset(self, request: HttpRequest) -> models.QuerySet[Representative]:
        return super().get_queryset(request).select_related("user", "member")

    def get_formset(
        self, request: HttpRequest, obj: models.Model | None = None, **kwargs: Any
    ) -> type[BaseInlineFormSet]:
        formset = cast(type[RepresentativeFormSet], super().get_formset(request, obj, **kwargs))
        formset.by = logged_in_user_or_403(request)
        return formset

    def has_delete_permission(self, request: HttpRequest, obj: models.Model | None = None) -> bool:
        return works_on(request.user, DeskArea.MEMBERS)
