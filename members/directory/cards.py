"""The cards that show members in the directory and in search results."""

from collections.abc import Iterable
from typing import NamedTuple

from django.conf import settings
from django.utils.safestring import SafeString
from django.utils.translation import get_language, gettext

from members.directory.highlight import former_name, highlight, matches_any
from members.directory.tags import join_html, shown_tags
from members.models import Member, Tag

OFFERS_SHOWN = 5


class Card(NamedTuple):
    """The data of one member's card, with the words that match the search highlighted."""

    member: Member
    former_name: str
    summary: str
    place: str
    is_unmarked_example: bool  # True for an example member whose name does not say that it is one.
    offers: SafeString
    seeks: SafeString


def cards(members: Iterable[Member], words: list[str]) -> list[Card]:
    """Return the data for each member's card in the directory, with the search terms `words` highlighted.

    `words` may be empty. A card lists up to OFFERS_SHOWN of the member's offers, starting with those that match the
    search. It lists the member's needs only if they match.
    """
    members = list(members)
    example = gettext("example")
    known_tags = {}
    # The tags are loaded only for their English names, which a search matches and English pages show.
    if words or get_language() != settings.LANGUAGE_CODE:
        known_tags = Tag.meant_by({tag for member in members for tag in (*member.offers, *member.seeks)})
    matching = {name for name, tag in known_tags.items() if matches_any(f"{name} {tag.name_en}", words)}

    def tags_html(names: list[str]) -> SafeString:
        """Return the tags as comma-separated HTML, with the search terms highlighted."""
        return join_html(tag._replace(name=highlight(tag.name, words)) for tag in shown_tags(names, known_tags))

    result = []
    for member in members:
        matching_first = sorted(member.offers, key=lambda tag: tag not in matching)
        place = ""
        if member.municipality:
            place = highlight(member.municipality.name, words)
        card = Card(
            member=member,
            former_name=former_name(member, words),
            summary=highlight(member.summary, words),
            place=place,
            is_unmarked_example=member.is_example and example not in member.name,
            offers=tags_html(matching_first[:OFFERS_SHOWN]),
            seeks=tags_html([tag for tag in member.seeks if tag in matching]),
        )
        result.append(card)
    return result
