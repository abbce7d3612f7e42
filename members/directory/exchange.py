"""What members offer and what they look for: the commonest of it, and who can supply whom."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from itertools import chain
from typing import NamedTuple

from cluster_portal.country.lt.sorting import sort_key
from members.directory.query import DirectoryQuery
from members.directory.tags import ShownTag, shown_tags
from members.models import Member

SIDES = ("offers", "seeks")
OFFERS_SHOWN = 8  # of the commonest, as links to be searched for at a press


def commonest(members: Iterable[list[str]], wanted: Iterable[list[str]] = ()) -> list[str]:
    """Of the tags that each of the members has those of the most members first, and of equal ones the most `wanted`."""
    tags, needs = Counter(chain.from_iterable(members)), Counter(chain.from_iterable(wanted))
    return sorted(tags, key=lambda tag: (-tags[tag], -needs[tag], sort_key(tag)))


class Match(NamedTuple):
    """One row of the table of offers and needs: a tag, who offers it and who looks for it."""

    tag: ShownTag
    offers: list[Member]
    seeks: list[Member]

    @property
    def pairs(self) -> int:
        """How many supplies are possible."""
        return len(self.offers) * len(self.seeks)


def matches(wanted: DirectoryQuery) -> list[Match]:
    """The table, with the most possible supplies first.

    The tags that are filtered by choose the rows, the other filters the members: who looks for a thing stands beside
    who offers it.
    """
    others = [met for facet, met in wanted.conditions.items() if facet not in SIDES]
    having: dict[str, dict[str, list[Member]]] = {side: defaultdict(list) for side in SIDES}
    for member in wanted.found.filter(*others).order_by("sort_key", "pk"):
        for side, members in having.items():
            for tag in getattr(member, side):
                members[tag].append(member)
    chosen = {*wanted.offers, *wanted.seeks}
    tags = [tag for tag in {**having["offers"], **having["seeks"]} if not chosen or tag in chosen]
    rows = [Match(tag, having["offers"][tag.value], having["seeks"][tag.value]) for tag in shown_tags(tags)]
    return sorted(rows, key=lambda row: (-row.pairs, -len(row.offers) - len(row.seeks), sort_key(row.tag.name)))
