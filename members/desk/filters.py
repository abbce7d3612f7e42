"""Filters of the desk's lists of members and people."""

from collections.abc import Callable
from datetime import date, timedelta
from typing import Any

from django.contrib import admin
from django.db.models import Exists, OuterRef, QuerySet
from django.http import HttpRequest
from django.utils import timezone
from django.utils.html import escape
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.filters import TextFilter
from members.directory.query import TITLES
from members.models import Member, Representative, Tag
from members.models.member import LACKS
from members.people.contact_persons import unrepresented


class AreaFilter(admin.RelatedFieldListFilter):
    """Django's, which calls its last choice “–”."""

    nothing: Any = _("no area")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.empty_value_display = escape(self.nothing)


class MunicipalityFilter(AreaFilter):
    nothing = _("no municipality")


class LackingFilter(admin.SimpleListFilter):
    """What a member may lack; whoever is invited to be the main representative is not missed."""

    title, parameter_name = _("lacks"), "lacks"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, Any]]:
        return list(LACKS.items())

    def queryset(self, request: HttpRequest, queryset: Any) -> Any:
        if self.value() == "owner":
            return queryset.filter(pk__in=unrepresented().values("pk"))
        return queryset.lacking(self.value()) if self.value() in LACKS else queryset


class TagFilter(TextFilter):
    """By a tag, by any of its names; as in the directory, a word that is no tag's name finds nobody."""

    def __init__(self, *args: Any) -> None:
        self.title = TITLES[self.parameter_name]
        super().__init__(*args)

    def matching(self, records: QuerySet, text: str) -> QuerySet:
        names = [tag.name_lt for tag in Tag.meant_by([text]).values()]
        return records.filter(**{f"{self.parameter_name}__overlap": names}) if names else records.none()


class OffersFilter(TagFilter):
    parameter_name = "offers"


class SeeksFilter(TagFilter):
    parameter_name = "seeks"


class MemberOnFilter(TextFilter):
    """Who was a member on a day."""

    title, parameter_name, input_type = _("was a member on"), "on", "date"

    def matching(self, records: QuerySet, text: str) -> QuerySet:
        try:
            there = Member.objects.on(date.fromisoformat(text))
        except ValueError:
            return records.none()
        return records.filter(pk__in=there.order_by().values("pk"))


class YearFilter(TextFilter):
    """By what happened in a year; `found` is given its first and last day."""

    found: Callable[[date, date], QuerySet]

    def matching(self, records: QuerySet, text: str) -> QuerySet:
        try:
            first = date.fromisoformat(f"{text}-01-01")
        except ValueError:
            return records.none()
        return records.filter(pk__in=self.found(first, first.replace(month=12, day=31)).order_by().values("pk"))


class JoinedFilter(YearFilter):
    title, parameter_name = _("year of joining"), "joined_on__year"
    found = Member.objects.joined


class LeftFilter(YearFilter):
    title, parameter_name = _("year of leaving"), "steps__day__year"
    found = Member.objects.left


class MemberFilter(TextFilter):
    """People who act for a member with these words in its name."""

    title, parameter_name = _("member"), "member"

    def matching(self, records: QuerySet, text: str) -> QuerySet:
        members = Member.objects.named(text)
        return records.filter(Exists(Representative.objects.filter(user=OuterRef("pk"), member__in=members)))


class RoleFilter(admin.SimpleListFilter):
    """People by what they do for a member."""

    title, parameter_name = _("role"), "role"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, Any]]:
        return [*Representative.Role.choices, ("none", _("no role"))]

    def queryset(self, request: HttpRequest, queryset: Any) -> Any:
        roles = Representative.objects.filter(user=OuterRef("pk"))
        if self.value() == "none":
            return queryset.filter(~Exists(roles))
        return queryset.filter(Exists(roles.filter(role=self.value()))) if self.value() else queryset


class LastLogInFilter(admin.SimpleListFilter):
    """People by how long ago they logged in."""

    title, parameter_name = _("last log-in"), "last_log_in"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, Any]]:
        return [("month", _("in the last 30 days")), ("year", _("more than a year ago")), ("never", _("never"))]

    def queryset(self, request: HttpRequest, queryset: Any) -> Any:
        conditions: dict[Any, dict[str, Any]] = {
            "month": {"last_login__gte": timezone.now() - timedelta(days=30)},
            "year": {"last_login__lt": timezone.now() - timedelta(days=365)},
            "never": {"last_login": None},
        }
        return queryset.filter(**conditions.get(self.value(), {}))
