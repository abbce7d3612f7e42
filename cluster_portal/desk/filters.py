"""Filters of the desk's lists: what an address asks for, and the kind that several apps use."""

from collections.abc import Iterator
from typing import Any

from django import forms
from django.contrib import admin
from django.db.models import QuerySet
from django.http import HttpRequest, QueryDict
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.text.cleaning import clean_line

LENGTH = 100


def filter_of(parameters: QueryDict) -> str:
    """What an address asks of a list, in one order of its parameters; without the page, which is no part of
    a filter.
    """
    kept = parameters.copy()
    for name in [name for name in kept if name in ("p", "e") or name.startswith("_")]:
        del kept[name]
    return "&".join(sorted(kept.urlencode().split("&")))


class SavedFilterForm(Prompts, forms.Form):
    """The name under which a list is found again as it is now; a name that is there already gets the new filter."""

    prompts = {"name": _("Give the filter a name.")}

    page = forms.CharField(max_length=80)
    name = forms.CharField(max_length=60)
    query = forms.CharField(max_length=2000)

    def clean_query(self) -> str:
        return filter_of(QueryDict(self.cleaned_data["query"]))


class TextFilter(admin.SimpleListFilter):
    """A filter that is typed, for what has too many values to choose from; `matching` says which records the text
    means.
    """

    template = "admin/text_filter.html"
    input_type = "search"
    parameter_name: str

    @property
    def typed(self) -> str:
        return clean_line(self.value() or "")[:LENGTH]

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [("", "")]  # Django shows no filter without a choice

    def choices(self, changelist: Any) -> Iterator[Any]:
        """What else the address holds, which the form of the filter sends along; see the template."""
        left_out = (self.parameter_name, "p")
        yield {
            "others": [(name, value) for name, value in self.request.GET.items() if name not in left_out],
            "query_string": changelist.get_query_string(remove=[self.parameter_name]),
        }

    def queryset(self, request: HttpRequest, queryset: QuerySet) -> QuerySet:
        return self.matching(queryset, self.typed) if self.typed else queryset

    def matching(self, records: QuerySet, text: str) -> QuerySet:
        raise NotImplementedError
