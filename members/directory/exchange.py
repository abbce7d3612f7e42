"""Members' offers and needs: the most common ones, and the table of who could supply whom."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from itertools import chain
from typing import NamedTuple

from cluster_portal.country.lt.sorting import sort_key
from members.directory.query import DirectoryQuery
from members.directory.tags import ShownTag, shown_tags
from members.models import Member

SIDES = ("offers", "seeks")
OFFERS_SHOWN = 8  # The number of most common offers that are shown as search links.


def commonest(members: Iterable[list[str]], wanted: Iterable[list[str]] = ()) -> list[str]:
    """Return the distinct tags (names of products and services) in `members`, the most frequent first.

    `members` has one list of tags for each member, such as its offers. `wanted` has further lists, such as members'
    needs, and only breaks ties: a tag that is more frequent there comes first. Remaining ties are in alphabetical
    order.
    """
    counts = Counter(chain.from_iterable(members))
    wanted_counts = Counter(chain.from_iterable(wanted))
    return sorted(counts, key=lambda tag: (-counts[tag], -wanted_counts[tag], sort_key(tag)))


class Match(NamedTuple):
    """One row of the table of offers and needs: a tag, the members who offer it and those who seek it."""

    tag: ShownTag
    offers: list[Member]
    seeks: list[Member]

    @property
    def pairs(self) -> int:
        """Return the number of possible supplier and customer pairs for this product or service.

        It is the number of members who offer it times the number who seek it.
        """
        return len(self.offers) * len(self.seeks)


def matches(wanted: DirectoryQuery) -> list[Match]:
    """Return a row for each product or service (tag), with the members who offer it and those who seek it.

    The rows with the most possible pairs of supplier and customer come first. The `offers` and `seeks` filters of the
    query `wanted` select which tags get a row. Its search and other filters select the members, so that a row always
    shows both sides.
    """
    other_filters = [condition for facet, condition in wanted.conditions.items() if facet not in SIDES]
    offering: dict[str, list[Member]] = defaultdict(list)
    seeking: dict[str, list[Member]] = defaultdict(list)
    for member in wanted.found.filter(*other_filters).order_by("sort_key", "pk"):
        for tag in member.offers:
            offering[tag].append(member)
        for tag in member.seeks:
            seeking[tag].append(member)
    tags = list(offering | seeking)
    chosen = {*wanted.offers, *wanted.seeks}
    if chosen:
        tags = [tag for tag in tags if tag in chosen]
    rows = [Match(tag, offers=offering[tag.value], seeks=seeking[tag.value]) for tag in shown_tags(tags)]
    return sorted(rows, key=lambda row: (-row.pairs, -len(row.offers) - len(row.seeks), sort_key(row.tag.name)))
