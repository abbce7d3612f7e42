"""The excerpts that say why a search found something, when its card does not show the words."""

import re
from collections.abc import Callable, Collection, Iterable
from html import unescape
from typing import NamedTuple
from urllib.parse import unquote

from django.utils.safestring import SafeString

from cluster_portal.base.text import plain
from cluster_portal.base.text.bilingual import fields_current_language_first
from members.directory.highlight import Highlighter


class SearchedText(NamedTuple):
    """A text that the search reads, but that a card does not show."""

    label: str
    text: str
    language: str = ""  # It is empty for names and codes.
    as_html: Callable[[str], str] | None = None  # The function that renders the text, if it has markup.


class MatchExcerpt(NamedTuple):
    """An excerpt of a searched text, with the words of the search marked."""

    label: str
    html: SafeString
    language: str
    words: Collection[str] = ()  # The words of the search that it marks, and that no earlier excerpt did.


def bilingual_searched_texts(
    label: str, record: object, name: str, as_html: Callable[[str], str] | None = None
) -> list[SearchedText]:
    """Return the record's attributes `<name>_lt` and `<name>_en` as sources, with the page's language first."""
    sources = []
    for field in fields_current_language_first(name):
        language = field.removeprefix(f"{name}_")
        sources.append(SearchedText(label, getattr(record, field) or "", language, as_html))
    return sources


def build_match_excerpts(marker: Highlighter, shown: set[str], sources: Iterable[SearchedText]) -> list[MatchExcerpt]:
    """Return an excerpt for each word of the search that is not among those `shown`, from the first source with it."""
    lacking = [word for word in marker.words if word not in shown]
    if not lacking:
        return []
    found = []
    for source in sources:
        if marker.words_in(source.text).isdisjoint(lacking):
            continue
        finder = Highlighter(lacking, by_roots=marker.by_roots, forms=marker.forms)
        text = _plain_text_for_excerpt(source, finder)
        while finder.words_in(text):
            excerpt = finder.excerpt(text)
            explained = finder.words_in(excerpt)
            found.append(MatchExcerpt(source.label, marker.mark(excerpt), source.language, explained))
            lacking = [word for word in lacking if word not in explained]
            finder = Highlighter(lacking, by_roots=marker.by_roots, forms=marker.forms)
        # The next source may need a query.
        if not lacking:
            break
    return found


def _plain_text_for_excerpt(source: SearchedText, finder: Highlighter) -> str:
    """Return the text as a reader sees it, or else its links' URLs and its pictures' descriptions.

    The markup itself is never quoted, because a part of a struck-out passage would read as valid.
    """
    if source.as_html is None:
        return source.text
    html = source.as_html(source.text)
    text = plain.html_to_text_lines(html)
    if finder.words_in(text):
        return text
    return unquote(unescape(" ".join(re.findall(r' (?:href|alt)="([^"]*)"', html))))
