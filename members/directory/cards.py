"""Members as cards: in the directory, and among what the search has found."""

from collections.abc import Iterable
from typing import NamedTuple

from members.directory.highlight import former_name, matches_any
from members.directory.tags import ShownTag, shown_tags
from members.models import Member, Tag

OFFERS_SHOWN = 5


class Card(NamedTuple):
    """A member with what a visitor looks for: what it offers, and by what else the words have found it."""

    member: Member
    former_name: str
    offers: list[ShownTag]
    seeks: list[ShownTag]


def cards(members: Iterable[Member], words: list[str]) -> list[Card]:
    """The cards of `members`, which `words` have found. What these match comes first of the offers, and alone of the needs."""
    members = list(members)
    known = Tag.meant_by({tag for member in members for tag in (*member.offers, *member.seeks)})
    found = {name for name, tag in known.items() if matches_any(f"{name} {tag.name_en}", words)}
    return [
        Card(
            member,
            former_name(member, words),
            shown_tags(sorted(member.offers, key=lambda tag: tag not in found)[:OFFERS_SHOWN], known),
            shown_tags([tag for tag in member.seeks if tag in found], known),
        )
        for member in members
    ]
