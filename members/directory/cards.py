"""Members as cards: in the directory, and among what the search has found."""

from collections.abc import Iterable
from typing import NamedTuple

from django.conf import settings
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import get_language, gettext

from members.directory.highlight import former_name, highlight, matches_any
from members.directory.tags import shown_tags
from members.models import Member, Tag

OFFERS_SHOWN = 5


class Card(NamedTuple):
    """A member with what a visitor looks for: what it offers, and by what else the words have found it."""

    member: Member
    former_name: str
    summary: str
    place: str
    is_unmarked_example: bool  # its name does not say so
    offers: SafeString
    seeks: SafeString


def cards(members: Iterable[Member], words: list[str]) -> list[Card]:
    """The cards of `members`, which `words` have found. What these match comes first of the offers, and alone of the
    needs.
    """
    members, example = list(members), gettext("example")
    tags = {tag for member in members for tag in (*member.offers, *member.seeks)}
    known = Tag.meant_by(tags) if words or get_language() != settings.LANGUAGE_CODE else {}  # for their English names
    found = {name for name, tag in known.items() if matches_any(f"{name} {tag.name_en}", words)}

    def listed(names: list[str]) -> SafeString:
        marked = (tag._replace(name=highlight(tag.name, words)) for tag in shown_tags(names, known))
        return mark_safe(", ".join(tag.html for tag in marked))

    return [
        Card(
            member,
            former_name(member, words),
            highlight(member.summary, words),
            highlight(member.municipality.name, words) if member.municipality else "",
            member.is_example and example not in member.name,
            listed(sorted(member.offers, key=lambda tag: tag not in found)[:OFFERS_SHOWN]),
            listed([tag for tag in member.seeks if tag in found]),
        )
        for member in members
    ]
