"""Saved filters and the kinds of filter that are shared by the desk's lists."""

from typing import Any

from django import forms
from django.contrib import admin
from django.db.models import QuerySet
from django.http import HttpRequest, QueryDict
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.text.cleaning import clean_line

TEXT_LENGTH_MAX = 100


def canonical_query_string(parameters: QueryDict) -> str:
    """Return an admin list's query parameters as a sorted query string, so that equal filters give equal strings.

    The page number, Django's error flag and parameters that begin with "_" are left out.
    """
    filters = parameters.copy()
    for name in parameters:
        if name in ("p", "e") or name.startswith("_"):
            del filters[name]
    return "&".join(sorted(filters.urlencode().split("&")))


class SavedFilterForm(Prompts, forms.Form):
    """The form that saves a list's current filter under a name. An existing filter of that name is replaced."""

    prompts = {"name": _("Give the filter a name.")}

    page = forms.CharField(max_length=80)
    name = forms.CharField(max_length=60)
    query = forms.CharField(max_length=2000)

    def clean_query(self) -> str:
        """Return the query string with its parameters sorted, dropping the page number and internal ones."""
        return canonical_query_string(QueryDict(self.cleaned_data["query"]))


class OpenByDefaultFilter(admin.SimpleListFilter):
    """A filter by status whose list shows the open records, and not all, while nothing is chosen."""

    title = _("status")
    open_label: LazyText = _("open")

    def choices(self, changelist: Any) -> Any:
        default, *others = super().choices(changelist)
        return [{**default, "display": self.open_label}, *others]


class TextFilter(admin.SimpleListFilter):
    """A list filter with a text input, for fields with too many values to list. Subclasses define `filter_by_text`."""

    input_type = "search"
    parameter_name: str

    @property
    def entered_text(self) -> str:
        return clean_line(self.value() or "")[:TEXT_LENGTH_MAX]

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, str]]:
        """Return a dummy choice, because Django hides a filter that has none."""
        return [("", "")]

    def other_parameters(self) -> list[tuple[str, str]]:
        """Return the list's other query parameters, which the filter's form keeps."""
        left_out = (self.parameter_name, "p")
        return [(name, value) for name, values in self.request.GET.lists() if name not in left_out for value in values]

    def queryset(self, request: HttpRequest, queryset: QuerySet) -> QuerySet:
        if not self.entered_text:
            return queryset
        return self.filter_by_text(queryset, self.entered_text)

    def filter_by_text(self, records: QuerySet, text: str) -> QuerySet:
        """Return the records that match the entered text. Subclasses must implement this."""
        raise NotImplementedError
