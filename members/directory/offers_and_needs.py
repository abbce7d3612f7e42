"""Members' offers and needs: the most common ones, and the table of who could supply whom."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from itertools import chain
from typing import NamedTuple

from cluster_portal.country.lt.sorting import sort_key
from cluster_portal.page_cache.parts import cached_part
from members.directory.partners import Partner, directory_url_for_tags, message_form_url
from members.directory.query import DirectoryQuery
from members.directory.tags import ShownTag, disambiguate_tag_names, join_html, translate_tags
from members.models import Member, Tag

SIDES = ("offers", "seeks")
OFFERS_SHOWN = 8  # The number of most common offers that are shown as search links.
MEMBERS_NAMED = 6  # A cell of the table names so many members, and links to the rest.


def tags_by_frequency(members: Iterable[list[str]], wanted: Iterable[list[str]] = ()) -> list[str]:
    """Return the distinct tags (names of products and services) in `members`, the most frequent first.

    `members` has one list of tags for each member, such as its offers. `wanted` has further lists, such as members'
    needs, and only breaks ties: a tag that is more frequent there comes first. Remaining ties are in alphabetical
    order.
    """
    counts = Counter(chain.from_iterable(members))
    wanted_counts = Counter(chain.from_iterable(wanted))
    return sorted(counts, key=lambda tag: (-counts[tag], -wanted_counts[tag], sort_key(tag)))


@cached_part
def has_enough_needs_covered(offered: frozenset[str], sought: frozenset[str], at_least: int) -> bool:
    """Return whether the offers of all members cover at least so many of their needs."""
    # The needs that are offered in the same words usually suffice, and they cost no query.
    if len(offered & sought) >= at_least:
        return True
    return sum(not offered.isdisjoint(offers) for offers in Tag.covering(sought).values()) >= at_least


class MembersCell(NamedTuple):
    """One cell of the table: its first members, the number of the others, and the URL of the list of them all."""

    named: list[Partner]
    more: int
    url: str


class Match(NamedTuple):
    """One row of the table of offers and needs: a tag, the members who offer it and those who seek it."""

    tag: ShownTag
    offers: list[Member]
    seeks: list[Member]
    covering: dict[str, ShownTag]  # The members' offers that cover the tag, by their Lithuanian names.

    @property
    def supplier_customer_pair_count(self) -> int:
        """Return the number of possible supplier and customer pairs for this product or service.

        It is the number of members who offer it times the number who seek it.
        """
        return len(self.offers) * len(self.seeks)

    @property
    def suppliers_cell(self) -> MembersCell:
        """Return the cell of those who offer it. A member that has it in other words is named with those words."""
        named = []
        for member in self.offers[:MEMBERS_NAMED]:
            names = [name for name in member.offers if name in self.covering]
            own_words = []
            if self.tag.value not in names:
                own_words = [self.covering[name] for name in names]
            named.append(Partner(member, join_html(own_words), message_form_url(member, "offers", names)))
        return MembersCell(named, len(self.offers) - len(named), directory_url_for_tags("offers", list(self.covering)))

    @property
    def customers_cell(self) -> MembersCell:
        names = [self.tag.value]
        named = [
            Partner(member, join_html([]), message_form_url(member, "seeks", names))
            for member in self.seeks[:MEMBERS_NAMED]
        ]
        return MembersCell(named, len(self.seeks) - len(named), directory_url_for_tags("seeks", names))


def match_offers_to_needs(wanted: DirectoryQuery) -> list[Match]:
    """Return a row for each product or service (tag), with the members who offer it and those who seek it.

    The row of a need has every member with an offer that covers it. The rows with the most possible pairs of supplier
    and customer come first. The `group`, `offers` and `seeks` filters of the query `wanted` select which tags get a
    row. Its search and other filters select the members, so that a row always shows both sides.
    """
    other_filters = [condition for facet, condition in wanted.conditions.items() if facet not in ("group", *SIDES)]
    members = wanted.found.filter(*other_filters).only("name", "slug", "takes_messages", "offers", "seeks")
    offering: dict[str, list[Member]] = defaultdict(list)
    seeking: dict[str, list[Member]] = defaultdict(list)
    for member in members.order_by("sort_key", "pk"):
        for name in member.offers:
            offering[name].append(member)
        for name in member.seeks:
            seeking[name].append(member)
    tags = {tag.value: tag for tag in translate_tags(offering | seeking)}
    names = set(tags)
    if wanted.group:
        names &= wanted.offers_in_groups
    if wanted.offers or wanted.seeks:
        names &= wanted.chosen_tags("offers") | wanted.chosen_tags("seeks")
    covering = Tag.covering(names.intersection(seeking))

    rows = []
    for name in names:
        # Those who offer it in the same words come first.
        offers = [offer for offer in (name, *sorted(covering.get(name, ()))) if offer in offering]
        suppliers = list(dict.fromkeys(member for offer in offers for member in offering[offer]))
        rows.append(Match(tags[name], suppliers, seeking[name], covering={offer: tags[offer] for offer in offers}))
    titles = disambiguate_tag_names([row.tag for row in rows])
    rows = [row._replace(tag=title) for row, title in zip(rows, titles, strict=True)]
    return sorted(
        rows,
        key=lambda row: (-row.supplier_customer_pair_count, -len(row.offers) - len(row.seeks), sort_key(row.tag.name)),
    )
