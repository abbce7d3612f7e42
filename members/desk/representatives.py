"""Who acts for whom, at the desk: on a member's page and on a person's."""

from typing import Any, ClassVar

from django.contrib import admin, messages
from django.db import models
from django.http import HttpRequest
from django.utils.formats import date_format
from django.utils.timezone import localtime
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.cleaning import single_marks
from cluster_portal.desk.admin import StaffOnly
from cluster_portal.desk.permissions import DeskArea, works_on
from members.models import Representative
from members.people.forms import RepresentativeForm, RepresentativeFormSet


@admin.display(description=_("may vote from"), ordering="votes_from")
def may_vote_from(representative: Representative) -> str:
    """When a new voter may vote for the first time; empty for everybody else."""
    until = representative.waits_until
    return date_format(localtime(until), "DATETIME_FORMAT") if until else ""


def tell_consequences(request: HttpRequest, sentences: list[str]) -> None:
    """A record's page has no preview, so it says afterwards what became of those who lost access."""
    for sentence in sentences:
        messages.warning(request, single_marks(sentence))


class RepresentativeInline(StaffOnly, admin.TabularInline):
    area = DeskArea.MEMBERS
    model = Representative
    form = RepresentativeForm
    formset = RepresentativeFormSet
    # Not the name of a row but the whole of the button that adds one: put into a sentence it would be in the wrong
    # case.
    verbose_name, verbose_name_plural = _("add a representative"), _("representatives")
    extra = 0
    autocomplete_fields = ["user"]
    readonly_fields: ClassVar[list[Any]] = [may_vote_from]

    def get_queryset(self, request: HttpRequest) -> models.QuerySet[Representative]:
        return super().get_queryset(request).select_related("user", "member")

    def get_formset(self, request: HttpRequest, obj: models.Model | None = None, **kwargs: Any) -> Any:
        formset: Any = super().get_formset(request, obj, **kwargs)
        formset.by = request.user
        return formset

    def has_delete_permission(self, request: HttpRequest, obj: models.Model | None = None) -> bool:
        return works_on(request.user, DeskArea.MEMBERS)
