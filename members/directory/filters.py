"""The directory's filter panel: which choices each filter offers, and their checkboxes."""

from collections import Counter
from collections.abc import Mapping, Sequence
from functools import lru_cache
from itertools import chain
from typing import TYPE_CHECKING, Any, NamedTuple
from urllib.parse import quote

from django.conf import settings
from django.contrib.postgres.expressions import ArraySubquery
from django.db.models import OuterRef
from django.utils.html import format_html
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import get_language

from cluster_portal.country.lt.sorting import sort_key
from members.directory.query import TITLES, DirectoryQuery
from members.directory.tags import ShownTag, shown_tags
from members.models import Area, Tag

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

# The filters that the page shows, the most useful first.
FILTERS = ("group", "offers", "seeks", "municipality", "kind", "area", "role")
CHOICES_MAX = 30  # The most choices that a filter offers, apart from those that are already chosen.
CHOICES_OPEN = 8  # The choices after these are folded away under "More choices".


class Filter(NamedTuple):
    """One filter of the directory, with its choices and the values that are ticked."""

    name: str
    title: "StrOrPromise"
    choices: list[ShownTag]
    chosen: list[str]
    counts: Counter[str]  # The number of members that each value finds.

    def first(self) -> SafeString:
        """Return the HTML checkboxes of the filter's first CHOICES_OPEN choices, which are shown without unfolding."""
        return self.checkboxes(self.choices[:CHOICES_OPEN])

    def more(self) -> SafeString:
        """Return the checkboxes that are folded away under "More choices"."""
        return self.checkboxes(self.choices[CHOICES_OPEN:])

    def is_more_chosen(self) -> bool:
        """Return whether a ticked checkbox is among those that are folded away under "More choices"."""
        return any(choice.value in self.chosen for choice in self.choices[CHOICES_OPEN:])

    def checkboxes(self, choices: list[ShownTag]) -> SafeString:
        """Return the escaped HTML of a checkbox for each of `choices`, ticked if its value is chosen."""
        boxes = [
            checkbox(self.name, choice, choice.value in self.chosen, self.counts[choice.value]) for choice in choices
        ]
        return mark_safe("".join(boxes))


@lru_cache(maxsize=2048)
def checkbox(name: str, choice: ShownTag, is_checked: bool, count: int) -> SafeString:
    """Return the HTML of the checkbox for one choice of the filter `name`, which finds `count` members.

    A page has about a hundred checkboxes. Rendering them on every request, with a template or with `format_html`, would
    take a quarter of the page's time. The HTML depends only on the arguments, so it is cached.
    """
    lang_attribute = ""
    if choice.language:
        lang_attribute = format_html(' lang="{}"', choice.language)
    return format_html(
        '<div class="form-check">'
        '<input class="form-check-input" type="checkbox" name="{name}" id="{id}" value="{value}"{checked}>'
        '<label class="form-check-label d-flex justify-content-between align-items-baseline gap-2" for="{id}">'
        '<span{lang}>{label}</span> <span class="meta text-nowrap">{count}</span></label>'
        "</div>\n",
        name=name,
        id=f"{name}-{quote(choice.value, safe='')}",
        value=choice.value,
        checked=" checked" if is_checked else "",
        lang=lang_attribute,
        label=choice.name,
        count=count,
    )


def filters(wanted: DirectoryQuery) -> list[Filter]:
    """Return the filters to show beside the directory for the query `wanted`, with their choices.

    The most common choices come first. A filter with fewer than two choices is left out unless it is in use. A value
    that is already chosen is always listed, even if the other filters leave no member with it.
    """
    counts_by_filter = members_by_choice(wanted)
    tags = {}
    if get_language() != settings.LANGUAGE_CODE:
        tags = wanted.chosen_tags | Tag.meant_by({*counts_by_filter["offers"], *counts_by_filter["seeks"]})
    shown = []
    for name in FILTERS:
        counts = counts_by_filter[name]
        chosen = getattr(wanted, name)
        choices = labelled_values(wanted, name, [value for value in counts if value], tags)
        choices.sort(key=lambda choice: (-counts[choice.value], sort_key(choice.name)))
        choices = choices[:CHOICES_MAX]
        listed = {choice.value for choice in choices}
        choices += labelled_values(wanted, name, [value for value in chosen if value not in listed], tags)
        if len(choices) > 1 or chosen:
            shown.append(Filter(name=name, title=TITLES[name], choices=choices, chosen=chosen, counts=counts))
    return shown


def members_by_choice(wanted: DirectoryQuery) -> dict[str, Counter[str]]:
    """Return facet counts for the directory, as `{filter name: {value: number of members}}`.

    Each filter's counts apply the search and the other filters of `wanted`, but not that filter itself. Members without
    a municipality are counted under "".
    """
    # One query loads every member that the search finds, with a boolean column for each filter that is set.
    passes = {f"passes_{facet}": condition for facet, condition in wanted.conditions.items()}
    areas = ArraySubquery(Area.objects.filter(members=OuterRef("pk")).values("slug"))
    members = wanted.found.order_by().annotate(area=areas, **passes)
    all_rows = list(members.values("area", "kind", "is_founder", "municipality", "offers", "seeks", *passes))

    counts = {}
    for name in FILTERS:
        own_facet = name
        if name == "municipality":
            own_facet = "place"
        rows = all_rows
        for facet in wanted.conditions:
            if facet != own_facet:
                rows = [row for row in rows if row[f"passes_{facet}"]]
        if name == "group":
            counts[name] = members_by_group(wanted, [row["offers"] for row in rows])
        else:
            counts[name] = count_values(name, rows)
    # Within a group, only its own offers narrow the list down.
    if wanted.group:
        listed = wanted.offers_in_groups.union(wanted.offers)
        counts["offers"] = Counter({name: count for name, count in counts["offers"].items() if name in listed})
    return counts


def members_by_group(wanted: DirectoryQuery, offered: list[list[str]]) -> Counter[str]:
    """Count the members in each group, by its slug. `offered` has each member's offers. Empty groups are left out."""
    counts: Counter[str] = Counter()
    for slug, group in wanted.groups.items():
        in_group = set(group.offers)
        if count := sum(not in_group.isdisjoint(offers) for offers in offered):
            counts[slug] = count
    return counts


def count_values(name: str, rows: Sequence[Mapping[str, Any]]) -> Counter[str]:
    """Count how many members have each value of the directory filter `name`, such as "kind" or "offers".

    Each of `rows` is a dictionary of one member's fields.
    """
    if name == "role":
        return Counter("founder" if row["is_founder"] else "member" for row in rows)
    if name in ("kind", "municipality"):
        return Counter(row[name] or "" for row in rows)
    # A member has a list of offers, of needs and of areas.
    return Counter(chain.from_iterable(row[name] for row in rows))


def labelled_values(wanted: DirectoryQuery, name: str, values: list[str], tags: dict[str, Tag]) -> list[ShownTag]:
    """Return a `ShownTag` (value and translated label) for each of `values` of the directory filter `name`.

    `tags` has the tags among the values, by their Lithuanian names.
    """
    if name in ("offers", "seeks"):
        return shown_tags(values, tags)
    if not values:
        return []
    labels = wanted.labels(name)
    return [ShownTag(value=value, name=str(labels[value])) for value in values]
