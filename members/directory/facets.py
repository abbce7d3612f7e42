"""What the directory's filters know of all members and groups. No search changes it, so it is cached."""

from collections import Counter
from collections.abc import Iterable
from itertools import chain
from sys import intern
from typing import NamedTuple

from cluster_portal.base.text.bilingual import fields_current_language_first
from cluster_portal.page_cache.parts import cached_part
from members.directory.tags import EnglishNames, merge_namesakes, with_namesakes
from members.models import Area, County, Member, Municipality, TagGroup

# The parameters whose choices are in the database, each with its model and the field that has the value.
IN_DATABASE: dict[str, tuple[type[Area] | type[County] | type[Municipality], str]] = {
    "area": (Area, "slug"),
    "county": (County, "code"),
    "municipality": (Municipality, "code"),
}
# Together, the groups must count at least this share of the members that have offers.
SHARE_IN_GROUPS = 0.75


class Facets(NamedTuple):
    """One member's values for the directory's filters."""

    offers: list[str]
    seeks: list[str]
    kind: str
    municipality: str | None


@cached_part
def facets_of_members() -> dict[int, Facets]:
    """Return the facets of every active member, by its primary key."""
    rows = Member.objects.public().order_by().values_list("pk", *Facets._fields)
    # A name that many members share is then pickled, and read from the cache, only once.
    return {pk: Facets(list(map(intern, offers)), list(map(intern, seeks)), *rest) for pk, offers, seeks, *rest in rows}


@cached_part
def groups_by_slug() -> dict[str, TagGroup]:
    """Return all the groups of the vocabulary in their order, each with the offers in it."""
    return {group.slug: group for group in TagGroup.objects.with_offers()}


def offers_worth_a_filter(offered: list[list[str]], groups: Iterable[TagGroup], english: EnglishNames) -> set[str]:
    """Return the offers that are in a group, or that several members have. `offered` has each member's offers."""
    counts = Counter(chain.from_iterable(merge_namesakes(offered, english)))
    shared = {name for name, count in counts.items() if count > 1}
    return with_namesakes(shared.union(*(group.offers for group in groups)), english)


def groups_fit_members(member_counts: Iterable[int], offered: list[list[str]]) -> bool:
    """Return whether groups of these sizes can stand for the cluster. `offered` has each member's offers.

    In another trade the groups match by chance, and would present a dental laboratory as metalworking.
    """
    return sum(member_counts) >= SHARE_IN_GROUPS * sum(map(bool, offered))


@cached_part
def choice_labels_from_database(name: str) -> dict[str, str]:
    """Return `{value: label}` for the choices of the parameter `name`, which is a key of IN_DATABASE."""
    model, key = IN_DATABASE[name]
    rows = model.objects.order_by().values_list(key, *fields_current_language_first("name"))
    return {value: label or other_language for value, label, other_language in rows}
