"""The filters above a list at the desk. Django applies them, and this module decides which are shown, and how."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import date
from typing import NamedTuple

from django.contrib.admin import ListFilter
from django.contrib.admin.templatetags.admin_list import date_hierarchy
from django.contrib.admin.views.main import ChangeList
from django.http import QueryDict
from django.utils.formats import date_format
from django.utils.translation import gettext as _

from cluster_portal.desk.filters import TextFilter

FILTERS_SHOWN = 3
# The values that a filter offers, by its query parameter. None is the choice for an empty field.
FilterValues = dict[str, set[str | None]]


class Choice(NamedTuple):
    """A link in a filter's menu."""

    label: str
    url: str
    is_selected: bool = False


@dataclass
class FilterMenu:
    """One filter. It offers its `choices`, or the input of its `text_filter`."""

    title: str
    clear_url: str
    # What the list is narrowed to. It is empty while the filter is not in use.
    chosen: str = ""
    choices: list[Choice] = field(default_factory=list)
    text_filter: TextFilter | None = None


class FilterBar(NamedTuple):
    """The filters that are in view, and those under "More filters"."""

    shown: list[FilterMenu]
    folded: list[FilterMenu]


def values_if_several(column: Iterable[str | int | None]) -> set[str | None]:
    """Return a column's values as a query string has them, or an empty set if they tell no rows apart."""
    values = set(column)
    if len(values) < 2:
        return set()
    return {f"{value:d}" if isinstance(value, int) else value for value in values}


def arrange_filters(changelist: ChangeList, offered: FilterValues) -> FilterBar:
    """Show the list's first filters and those in use, and fold the rest. A filter that offers nothing is left out."""
    candidates = [_filter_menu(changelist, list_filter, offered) for list_filter in changelist.filter_specs]
    candidates += [_date_menu(changelist), _linked_selection(changelist)]
    menus = [menu for menu in candidates if menu]
    rest = menus[FILTERS_SHOWN:]
    folded = [menu for menu in rest if not menu.chosen]
    # A fold takes as much room as one filter.
    if len(folded) == 1:
        return FilterBar(menus, [])
    return FilterBar([menu for menu in rest if menu.chosen] + menus[:FILTERS_SHOWN], folded)


def _filter_menu(changelist: ChangeList, list_filter: ListFilter, offered: FilterValues) -> FilterMenu | None:
    """Return the menu of one of Django's list filters, or None if it is not in use and offers nothing."""
    parameters = [name for name in list_filter.expected_parameters() if name]
    values = offered.get(parameters[0])
    requested = ", ".join(value for name in parameters for value in changelist.filter_params.get(name, []))
    if values == set() and not requested:
        return None
    menu = FilterMenu(str(list_filter.title), changelist.get_query_string(dict.fromkeys(parameters)))
    if isinstance(list_filter, TextFilter):
        menu.text_filter = list_filter
        menu.chosen = list_filter.entered_text
        return menu

    default, *choices = (
        Choice(str(choice["display"]), str(choice["query_string"]), bool(choice["selected"]))
        for choice in list_filter.choices(changelist)
    )
    # An old link can ask for a value that is no longer among the choices.
    menu.chosen = ", ".join(choice.label for choice in choices if choice.is_selected) or requested
    menu.choices = [default]
    for choice in choices:
        if values is None or choice.is_selected or QueryDict(choice.url.lstrip("?")).get(parameters[0]) in values:
            menu.choices.append(choice)
    return menu


def _date_menu(changelist: ChangeList) -> FilterMenu | None:
    """Return the menu that narrows the list to a year, a month and then a day, or None if its rows share one day."""
    hierarchy = date_hierarchy(changelist)
    if not hierarchy:
        return None
    menu = FilterMenu(_("date"), changelist.get_query_string(remove=_date_parameters(changelist)))
    menu.chosen = _chosen_period(changelist)
    menu.choices = [Choice(link["title"], link["link"]) for link in hierarchy["choices"] if "link" in link]
    if menu.chosen:
        menu.choices.insert(0, Choice(hierarchy["back"]["title"], hierarchy["back"]["link"]))
    elif len(menu.choices) < 2:
        return None
    return menu


def _date_parameters(changelist: ChangeList) -> list[str]:
    return [f"{changelist.date_hierarchy}__{part}" for part in ("year", "month", "day")]


def _chosen_period(changelist: ChangeList) -> str:
    """Return in words the year, month or day to which the list is narrowed, or an empty string."""
    year, month, day = (changelist.params.get(name, "") for name in _date_parameters(changelist))
    if not year or not month:
        return year
    if not day:
        return date_format(date(int(year), int(month), 1), "YEAR_MONTH_FORMAT")
    return date_format(date(int(year), int(month), int(day)))


def _linked_selection(changelist: ChangeList) -> FilterMenu | None:
    """Return a stand-in for the parameters that belong to no filter, as in the reports' links, if there are any."""
    parameters = set(changelist.get_filters_params())
    for list_filter in changelist.filter_specs:
        parameters.difference_update(list_filter.expected_parameters())
    if _chosen_period(changelist):
        parameters.difference_update(_date_parameters(changelist))
    if not parameters:
        return None
    clear_url = changelist.get_query_string(dict.fromkeys(parameters))
    return FilterMenu(_("filtered"), clear_url, chosen=_("by a link"), choices=[Choice(_("All"), clear_url)])
