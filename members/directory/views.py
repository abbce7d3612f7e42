"""The public directory of members: its page as a list, a map or a table, and its CSV and JSON exports."""

from io import BytesIO
from itertools import chain
from typing import Any, NamedTuple, cast

from django.contrib.auth.decorators import login_not_required
from django.core.paginator import Paginator
from django.http import FileResponse, HttpRequest, HttpResponse, QueryDict
from django.shortcuts import render
from django.template.loader import render_to_string
from django.utils.html import escape
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext
from django.views.decorators.http import require_safe

from cluster_portal.base.cached_urls import cached_reverse
from cluster_portal.base.concurrency import refused_while_busy
from cluster_portal.country.lt import outlines
from cluster_portal.page_cache.pages import public_page
from cluster_portal.page_cache.parts import cached_part
from members.directory.api import json_file
from members.directory.cards import Card, Chosen, cards, members_for_cards
from members.directory.export import csv_file, member_rows
from members.directory.filters import FILTERS, filters, labelled_values, members_by_choice, members_by_group
from members.directory.offers_and_needs import OFFERS_SHOWN, Match, commonest, has_needs_met, matches
from members.directory.partial_matches import partial_cards
from members.directory.query import CHOICES, PAGE_SIZE, DirectoryQuery
from members.directory.tags import shown_tags, told_apart
from members.export_limit import EXPORTS
from members.models import Member, TagGroup

FEW = 20  # A directory with at most this many members has no filters, sort links or map.
MATCHES_NEEDED = 3  # The table of offers and needs is linked once members can meet this many needs.


class ChoiceLink(NamedTuple):
    """A link that switches the directory's view or sort order."""

    label: str
    url: str
    is_current: bool


@login_not_required
@require_safe
@public_page("q", "sort", "view", "page", *DirectoryQuery.LISTS)
def directory(request: HttpRequest) -> HttpResponse:
    """Show the members as a list, a map or a table of offers and needs.

    The search, the filters, the view and the page number are all query parameters.
    """
    if request.GET:
        listing = _listing(request.GET)
    else:
        listing = _opening_listing()
    return render(request, "members/list.html", {"listing": listing})


@cached_part
def _opening_listing() -> SafeString:
    """Return the listing with which the directory opens. The others are not cached, because there is no end to them."""
    return _listing(QueryDict())


def _listing(parameters: QueryDict) -> SafeString:
    """Render the directory's search form, filters and results, which are the same for every visitor."""
    wanted = DirectoryQuery.read(parameters)
    offered = [member.offers for member in wanted.facets.values()]
    sought = [member.seeks for member in wanted.facets.values()]
    is_large = len(wanted.facets) > FEW
    has_matches = has_needs_met(frozenset(chain(*offered)), frozenset(chain(*sought)), MATCHES_NEEDED)

    rows: list[Match] | list[int]
    if wanted.view == "matches":
        rows = matches(wanted)
    else:
        rows = wanted.member_keys()
    page = Paginator(rows, PAGE_SIZE).get_page(parameters.get("page"))
    count = page.paginator.count

    shown_cards = []
    partial = []
    coordinator = None
    if not count:
        # Show the nearest members instead, and offer to write to the coordinator.
        shown_cards = _partial_matches(wanted)
        coordinator = Member.objects.public().filter(is_coordinator=True, takes_messages=True).first()
    elif not wanted.view:
        chosen = Chosen(offers=wanted.offers or wanted.offers_in_groups, seeks=wanted.seeks)
        members = members_for_cards(cast(list[int], list(page)), is_search=bool(wanted.q))
        shown_cards = cards(members, wanted.words, chosen)
        if not page.has_next():
            partial = _partial_matches(wanted)

    corrected = ""
    if count and wanted.words != wanted.typed_words:
        corrected = " ".join(wanted.words)

    context = {
        "wanted": wanted,
        "corrected": corrected,
        "is_large": is_large,
        "filters": [],
        "sorts": [],
        "kept": hidden_parameters(wanted, has_filters=is_large),
        "chips": chips(wanted),
        "views": view_links(wanted, with_map=is_large, with_matches=has_matches),
        "coordinator": coordinator,
        "page_obj": page,
        "parameters": parameters,
        "cards": shown_cards,
        "partial_cards": partial,
        "count": count,
        "count_in_words": count_in_words(count, wanted.view),
        "clear_url": cached_reverse("members:list"),
    }
    if is_large:
        context["filters"] = filters(wanted)
        context["sorts"] = sort_links(wanted)
    is_browsing = not (wanted.q or wanted.view or wanted.conditions)
    if is_browsing or not count:
        context["groups"] = groups_with_members(wanted, offered)
    if wanted.group and count > 1 and not wanted.view and not wanted.offers:
        context["offers"] = offers_within_groups(wanted)
    elif is_browsing and not context["groups"]:
        # In a cluster whose offers the vocabulary does not know, the offers themselves are the way in.
        context["offers"] = offer_links(wanted, commonest(offered, sought))
    if wanted.view == "map":
        context.update(map_context(wanted))
    return render_to_string("members/listing.html", context)


def groups_with_members(wanted: DirectoryQuery, offered: list[list[str]]) -> list[tuple[TagGroup, int]]:
    """Return the groups that are not empty, each with its number of members. `offered` has each member's offers."""
    return [(wanted.groups[slug], count) for slug, count in members_by_group(wanted, offered).items()]


def _partial_matches(wanted: DirectoryQuery) -> list[Card]:
    """Return cards for the members that pass the filters, but match only a part of the search."""
    if not wanted.q:
        return []
    found = wanted.member_keys()
    others = Member.objects.public().filter(*wanted.conditions.values()).exclude(pk__in=found)
    return partial_cards(wanted.q, others, has_results=bool(found))


def offers_within_groups(wanted: DirectoryQuery) -> list[tuple[SafeString, str]]:
    """Return links to the most common offers in the chosen groups, leaving out those that all the members have."""
    in_groups = wanted.offers_in_groups
    offered = [in_groups.intersection(member.offers) for member in wanted.facets_of_found()]
    of_all = in_groups.intersection(*offered)
    return offer_links(wanted, commonest(list(offers - of_all) for offers in offered))


def offer_links(wanted: DirectoryQuery, names: list[str]) -> list[tuple[SafeString, str]]:
    """Return a (label, URL) pair for each of the first few offers. The URL narrows the list down to that offer."""
    path = cached_reverse("members:list")
    tags = told_apart(shown_tags(names[:OFFERS_SHOWN]))
    return [(tag.html, path + wanted.query_string(offers=[tag.value])) for tag in tags]


def count_in_words(count: int, view: str) -> str:
    """Return a translated text such as "5 members", or "5 products and services" if `view` is "matches"."""
    if view == "matches":
        message = ngettext("%(n)s product or service", "%(n)s products and services", count)
    else:
        message = ngettext("%(n)s member", "%(n)s members", count)
    return message % {"n": count}


def hidden_parameters(wanted: DirectoryQuery, *, has_filters: bool) -> list[tuple[str, str]]:
    """Return the chosen filter values that have no checkbox on the page, as (name, value) pairs.

    The search form carries them in hidden inputs, so that a new search does not lose them. If `has_filters` is false,
    the page has no checkboxes at all, and every chosen value is returned.
    """
    parameters = []
    for name in wanted.LISTS:
        has_checkboxes = has_filters and name in FILTERS
        if not has_checkboxes:
            parameters += [(name, value) for value in getattr(wanted, name)]
    return parameters


def chips(wanted: DirectoryQuery) -> list[tuple[SafeString, str]]:
    """Return a (label, URL) pair for each chosen filter value. The URL opens the directory without that value."""
    patterns = {"offers": _("offers: %(tag)s"), "seeks": _("looks for: %(tag)s")}
    result = []
    for name in wanted.LISTS:
        for choice in labelled_values(wanted, name, getattr(wanted, name)):
            # Both the pattern and `choice.html` are escaped.
            label = mark_safe(escape(patterns.get(name, "%(tag)s")) % {"tag": choice.html})
            url = cached_reverse("members:list") + wanted.query_string(without=(name, choice.value))
            result.append((label, url))
    return result


def view_links(wanted: DirectoryQuery, *, with_map: bool, with_matches: bool) -> list[ChoiceLink]:
    """Return the links that switch the directory's view, keeping the search and filters of `wanted`.

    The link to the list is always included. `with_map` adds a link to the map, and `with_matches` adds one to the table
    of offers and needs.
    """
    views = [""]
    if with_map:
        views.append("map")
    if with_matches:
        views.append("matches")
    return links(wanted, "view", views, current=wanted.view)


def sort_links(wanted: DirectoryQuery) -> list[ChoiceLink]:
    """Return the links that sort the directory by name or by joining date.

    If there is a search text, a "Best match" link comes first and is the default.
    """
    sorts = ["name", "joined"]
    if wanted.q:
        sorts.insert(0, "")
    return links(wanted, "sort", sorts, current=wanted.sort or sorts[0])


def links(wanted: DirectoryQuery, name: str, values: list[str], current: str) -> list[ChoiceLink]:
    """Return a directory link for each of `values`, which sets the query parameter `name` to that value.

    The links keep the rest of the query `wanted`. The link for the value `current` is marked as current.
    """
    path = cached_reverse("members:list")
    result = []
    for value in values:
        url = path + wanted.query_string(without=None, **{name: value})
        result.append(ChoiceLink(label=CHOICES[name][value], url=url, is_current=value == current))
    return result


def map_context(wanted: DirectoryQuery) -> dict[str, Any]:
    """Return the template context for the directory's map of members by municipality.

    `map` is the data for drawing it. `placeless` is a note on how many members have no municipality, or an empty
    string.
    """
    counts = members_by_choice(wanted)["municipality"]
    placeless = counts.pop("", 0)
    message = ngettext(
        "%(n)s member has not named its municipality and is not on the map.",
        "%(n)s members have not named their municipality and are not on the map.",
        placeless,
    )

    def url(code: str) -> str:
        """Return the URL of the list of members in the municipality with this code."""
        return cached_reverse("members:list") + wanted.query_string(view="", county=[], municipality=[code])

    return {
        "map": outlines.country(wanted.labels("municipality"), counts, url),
        "placeless": message % {"n": placeless} if placeless else "",
    }


@login_not_required
@require_safe
@refused_while_busy
def export(request: HttpRequest, kind: str) -> FileResponse:
    """Download all members that match the directory's query parameters. `kind` is "csv" or "json"."""
    members = DirectoryQuery.read(request.GET).members
    with EXPORTS.slot():
        if kind == "csv":
            content = csv_file(member_rows(members))
            content_type = "text/csv; charset=utf-8"
        else:
            content = json_file(members)
            content_type = "application/json"
    return FileResponse(
        BytesIO(content),
        as_attachment=True,
        filename=pgettext("file name", "members") + f".{kind}",
        content_type=content_type,
    )
