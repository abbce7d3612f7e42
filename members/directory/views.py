"""The public directory: its page as a list, a map or a table, and the same list as a file."""

import html
from collections import Counter
from io import BytesIO
from itertools import chain
from typing import Any, NamedTuple
from urllib.parse import quote

from django.contrib.auth.decorators import login_not_required
from django.contrib.postgres.expressions import ArraySubquery
from django.core.paginator import Paginator
from django.db.models import OuterRef
from django.http import FileResponse, HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.html import escape
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext
from django.views.decorators.http import require_safe

from cluster_portal.base.addresses import address
from cluster_portal.base.concurrency import ConcurrencyLimit, refused_while_busy
from cluster_portal.country.lt import outlines
from cluster_portal.country.lt.sorting import sort_key
from cluster_portal.page_cache.pages import public_page
from members.directory.api import json_file
from members.directory.cards import cards
from members.directory.exchange import OFFERS_SHOWN, commonest, matches
from members.directory.export import csv_file, member_rows
from members.directory.query import CHOICES, PAGE_SIZE, TITLES, DirectoryQuery
from members.directory.tags import ShownTag, shown_tags
from members.models import Area, Member

EXPORTS = ConcurrencyLimit(at_once=1, waiting=1)
FEW = 20  # members that are seen without filters, an order to choose and a map
FILTERS = ("offers", "seeks", "municipality", "kind", "area", "role")  # that the page shows, the most useful first
CHOICES_MAX = 30  # of a filter
NEAREST_SHOWN = 6  # members, where nobody has all the words
MATCHES_NEEDED = 3  # things that somebody offers and somebody looks for, from which on the table says something
NOT_ON_CARDS = ("search_vector", "description_lt", "description_en", "phone", "contact_phone")  # and slow to read
CHOICES_OPEN = 8  # the others are folded away
BOX = (
    '<div class="form-check"><input class="form-check-input" type="checkbox" name="{name}" id="{id}"'
    ' value="{value}"{checked}><label class="form-check-label" for="{id}"{lang}>{label}</label></div>\n'
)


@login_not_required
@require_safe
@public_page("q", "sort", "view", "page", *DirectoryQuery.LISTS)
def directory(request: HttpRequest) -> HttpResponse:
    """The members as a list, a map or a table of offers and needs: search, filters and pages, all of it in
    the address.
    """
    public = Member.objects.public()
    tags = list(public.order_by().values_list("offers", "seeks"))
    offered, sought = ([member[side] for member in tags] for side in (0, 1))
    is_large, has_matches = len(tags) > FEW, len({*chain(*offered)} & {*chain(*sought)}) >= MATCHES_NEEDED
    wanted = DirectoryQuery.read(request.GET)
    rows: Any = (
        matches(wanted)
        if wanted.view == "matches"
        else wanted.members.select_related("municipality").defer(*NOT_ON_CARDS)
    )
    page = Paginator(rows, PAGE_SIZE).get_page(request.GET.get("page"))
    count = page.paginator.count
    if wanted.view == "matches":
        in_words = ngettext("%(n)s product or service", "%(n)s products and services", count)
    else:
        in_words = ngettext("%(n)s member", "%(n)s members", count)
    words, shown = wanted.words, [] if wanted.view else [*page]
    if not count:
        words, nearest = wanted.nearest()
        shown = [*nearest.select_related("municipality")[:NEAREST_SHOWN]]
    views = ["", *(["map"] if is_large else []), *(["matches"] if has_matches else [])]
    sorts = [*([""] if wanted.q else []), "name", "joined"]
    context = {
        "wanted": wanted,
        "is_large": is_large,
        "filters": filters(wanted) if is_large else [],
        # What is chosen without a box to tick: it stays while words are typed.
        "kept": [
            (name, value)
            for name in wanted.LISTS
            if not is_large or name not in FILTERS
            for value in getattr(wanted, name)
        ],
        "words": words,
        "chips": chips(wanted),
        "views": links(wanted, "view", views, wanted.view),
        "sorts": links(wanted, "sort", sorts, wanted.sort or sorts[0]) if is_large else [],
        "offers": [] if is_large else shown_tags(commonest(offered, sought)[:OFFERS_SHOWN]),
        "coordinator": None if count else public.filter(is_coordinator=True, takes_messages=True).first(),
        "page_obj": page,
        "cards": cards(shown, words),
        "count": count,
        "count_in_words": in_words % {"n": count},
        "clear_url": address("members:list"),
        **(on_map(wanted) if wanted.view == "map" else {}),
    }
    return render(request, "members/list.html", context)


class Filter(NamedTuple):
    """One filter of the directory: its choices, and those of them that are ticked."""

    name: str
    title: Any
    choices: list[ShownTag]
    chosen: list[str]

    def first(self) -> SafeString:
        return self.boxes(self.choices[:CHOICES_OPEN])

    def more(self) -> SafeString:
        return self.boxes(self.choices[CHOICES_OPEN:])

    def is_more_chosen(self) -> bool:
        return any(choice.value in self.chosen for choice in self.choices[CHOICES_OPEN:])

    def boxes(self, choices: list[ShownTag]) -> SafeString:
        """Written here: for a hundred of them a template takes a quarter of the page's time, and so does
        `format_html`.
        """
        boxes = (
            BOX.format(
                name=self.name,
                id=f"{self.name}-{quote(value, safe='')}",
                value=html.escape(value),
                checked=" checked" if value in self.chosen else "",
                lang=f' lang="{language}"' if language else "",
                label=html.escape(label),
            )
            for value, label, language in choices
        )
        return mark_safe("".join(boxes))


def filters(wanted: DirectoryQuery) -> list[Filter]:
    """The filters with something to choose, the commonest choices first. What is chosen stays, whatever else is."""
    found, shown = members_by_choice(wanted), []
    for name in FILTERS:
        members, chosen = found[name], getattr(wanted, name)
        choices = named(wanted, name, [value for value in members if value])
        choices.sort(key=lambda choice: (-members[choice.value], sort_key(choice.name)))
        there = {choice.value for choice in choices[:CHOICES_MAX]}
        choices = choices[:CHOICES_MAX] + named(wanted, name, [value for value in chosen if value not in there])
        if len(choices) > 1 or chosen:
            shown.append(Filter(name, TITLES[name], choices, chosen))
    return shown


def members_by_choice(wanted: DirectoryQuery) -> dict[str, Counter[str]]:
    """By filter and value: how many of the members found the value leads to under the other filters. "" is no place."""
    met: dict[str, Any] = {f"is_{facet}": condition for facet, condition in wanted.conditions.items()}
    areas = ArraySubquery(Area.objects.filter(members=OuterRef("pk")).values("slug"))
    members = wanted.found.order_by().annotate(area=areas, **met)
    rows = list(members.values("area", "kind", "is_founder", "municipality", "offers", "seeks", *met))
    found: dict[str, Counter[str]] = {}
    for name in FILTERS:
        left = rows
        for facet in wanted.conditions.keys() - {"place" if name == "municipality" else name}:
            left = [row for row in left if row[f"is_{facet}"]]
        if name == "role":
            found[name] = Counter("founder" if row["is_founder"] else "member" for row in left)
        elif name in ("kind", "municipality"):
            found[name] = Counter(row[name] or "" for row in left)
        else:
            found[name] = Counter(chain.from_iterable(row[name] for row in left))
    return found


def named(wanted: DirectoryQuery, name: str, values: list[str]) -> list[ShownTag]:
    """Values of a filter as the page calls them."""
    if name in ("offers", "seeks"):
        return shown_tags(values)
    return [ShownTag(value, str(wanted.labels(name)[value])) for value in values]


def chips(wanted: DirectoryQuery) -> list[tuple[SafeString, str]]:
    """What narrows the list, in words, each with the address of the list without it."""
    leads = {"offers": _("offers: %(tag)s"), "seeks": _("looks for: %(tag)s")}
    return [
        (
            mark_safe(escape(leads.get(name, "%(tag)s")) % {"tag": choice.html}),
            address("members:list") + wanted.query_string(without=(name, choice.value)),
        )
        for name in wanted.LISTS
        for choice in named(wanted, name, getattr(wanted, name))
    ]


def links(wanted: DirectoryQuery, name: str, values: list[str], present: str) -> list[tuple[str, str, bool]]:
    """The ways to sort the members, or to look at them: label, address, whether it is the present one."""
    labels, page = CHOICES[name], address("members:list")
    return [(labels[value], page + wanted.query_string(None, **{name: value}), value == present) for value in values]


def on_map(wanted: DirectoryQuery) -> dict[str, Any]:
    """The map, and in words how many members it cannot show."""
    counts = members_by_choice(wanted)["municipality"]
    placeless = counts.pop("", 0)
    words = ngettext(
        "%(n)s member has not named its municipality and is not on the map.",
        "%(n)s members have not named their municipality and are not on the map.",
        placeless,
    )

    def url(code: str) -> str:
        return address("members:list") + wanted.query_string(view="", county=[], municipality=[code])

    return {
        "map": outlines.country(wanted.labels("municipality"), counts, url),
        "placeless": words % {"n": placeless} if placeless else "",
    }


@login_not_required
@require_safe
@refused_while_busy
def export(request: HttpRequest, kind: str) -> FileResponse:
    """Exactly the list that the page shows under these parameters, all of its pages, as CSV or JSON."""
    members = DirectoryQuery.read(request.GET).members
    with EXPORTS.slot():
        content = csv_file(member_rows(members)) if kind == "csv" else json_file(members)
    return FileResponse(
        BytesIO(content),
        as_attachment=True,
        filename=pgettext("file name", "members") + f".{kind}",
        content_type="application/json" if kind == "json" else "text/csv; charset=utf-8",
    )
