"""Tags of offers and needs, prepared for display in the active language."""

import re
from collections import Counter
from collections.abc import Collection, Iterable
from itertools import chain
from typing import NamedTuple

from django.conf import settings
from django.utils.html import conditional_escape, format_html
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import get_language

from cluster_portal.base.text.typed_lists import listed
from cluster_portal.page_cache.parts import cached_part
from members.models import Tag, TagCoverage


class ShownTag(NamedTuple):
    """A tag for display. `value` is its Lithuanian name, which members store, and `name` is the text to show.

    `language` is "lt" on an English page if the tag has no English name. Otherwise it is empty. A `note` is shown in
    brackets after the name, such as the vocabulary's English name for an untranslated tag.
    """

    value: str
    name: str
    language: str = ""
    note: str = ""

    @property
    def html(self) -> SafeString:
        """Return the escaped name and note. A name that is not in the page's language has a `lang` attribute."""
        html = conditional_escape(self.name)
        if self.language:
            html = format_html('<span lang="{}">{}</span>', self.language, html)
        if self.note:
            html = format_html("{} ({})", html, self.note)
        return html

    def with_reason(self, reason: str) -> ShownTag:
        """Return the tag with `reason` added to its note. The reason names what a search or a partner matched."""
        if not reason:
            return self
        # Only English pages have untranslated tags. Their readers would take a bare reason for the translation.
        if self.language:
            reason = format_html("related to {}", reason)
        if self.note:
            reason = format_html("{}; {}", self.note, reason)
        return self._replace(note=reason)


# Each Lithuanian name of a tag has its own English name and the one that the vocabulary gives it. Either may be empty.
EnglishNames = dict[str, tuple[str, str]]


@cached_part
def english_names() -> EnglishNames:
    """Return what English pages know of every tag."""
    rows = TagCoverage.objects.values_list("tag__name_lt", "tag__name_en", "english_terms")
    return {name_lt: (name_en, term) for name_lt, name_en, term in rows}


def english_names_on_page() -> EnglishNames:
    """Return `english_names()`, or nothing on a Lithuanian page."""
    if get_language() == settings.LANGUAGE_CODE:
        return {}
    return english_names()


def with_namesakes(names: Collection[str], english: EnglishNames) -> set[str]:
    """Return these Lithuanian names of tags, and those of the tags that have the same English names."""
    shown = {_shown_name(name, english) for name in names}
    return {name for name in (*names, *english) if _shown_name(name, english) in shown}


def merge_namesakes(lists: list[list[str]], english: EnglishNames, preferred: Iterable[str] = ()) -> list[list[str]]:
    """Return the members' lists of tags, in which one tag stands for all that have the same English name."""
    if not english:
        return lists
    first: dict[str, str] = {}
    for name in chain(preferred, *lists):
        first.setdefault(_shown_name(name, english), name)
    return [sorted({first[_shown_name(name, english)] for name in names}) for names in lists]


def _shown_name(name: str, english: EnglishNames) -> str:
    name_en, _term = english.get(name, ("", ""))
    return (name_en or name).casefold()


def translate_tags(names: Iterable[str], english: EnglishNames | None = None) -> list[ShownTag]:
    """Translate Lithuanian tag names into the active language, keeping their order.

    To save a query, pass `english_names()` as `english`, which knows no aliases. Lithuanian pages need no query.
    """
    names = list(names)
    if get_language() == settings.LANGUAGE_CODE:
        return [ShownTag(name, name) for name in names]
    if english is None:
        english = {name: (tag.name_en, tag.english_terms or "") for name, tag in Tag.meant_by(names).items()}
    tags = []
    for name in names:
        name_en, note = english.get(name, ("", ""))
        if name_en:
            tags.append(ShownTag(value=name, name=name_en))
            continue
        # An offer that was typed in English may show its term already.
        if f" {note.lower()} " in f" {name.lower()} ":
            note = ""
        tags.append(ShownTag(value=name, name=name, language=settings.LANGUAGE_CODE, note=note))
    return tags


def deduplicate_by_name(tags: Iterable[ShownTag]) -> list[ShownTag]:
    """Return the tags without those that read like an earlier one. Two wordings may share their English name."""
    by_name: dict[str, ShownTag] = {}
    for tag in tags:
        by_name.setdefault(tag.name.casefold(), tag)
    return list(by_name.values())


def without_redundant_tags(tags: Iterable[ShownTag]) -> list[ShownTag]:
    """Return one member's tags for a list that shows their notes. A tag takes the place of the term in its note."""
    tags = list(tags)
    by_term = {tag.note.casefold(): tag for tag in reversed(tags) if tag.note}
    return deduplicate_by_name(by_term.get(tag.name.casefold(), tag) for tag in tags)


def disambiguate_tag_names(tags: list[ShownTag]) -> list[ShownTag]:
    """Add the Lithuanian wording to the tags that read alike, for a list that keeps them apart."""
    counts = Counter(tag.name.casefold() for tag in tags)
    return [tag._replace(note=tag.value) if counts[tag.name.casefold()] > 1 else tag for tag in tags]


def capitalised(name: str) -> str:
    """Return a tag's name, which may be HTML, with a capital. Symbols such as "pH" and "µm" keep their meaning."""
    return re.sub(r"^(<[^>]*>)*+([^\W\dµμ])(?![A-Z])", lambda start: start[0][:-1] + start[2].upper(), name)


def join_html(tags: Iterable[ShownTag]) -> SafeString:
    """Return the tags' names, once each, as one line of escaped HTML."""
    return mark_safe(listed(tag.html for tag in without_redundant_tags(tags)))
