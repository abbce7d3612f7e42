"""Highlighting of search terms. The matching rules mirror the database function `member_word_query`."""

import re
from functools import lru_cache

import snowballstemmer
from django.utils.html import conditional_escape
from django.utils.safestring import SafeString, mark_safe

from cluster_portal.base.text import cleaning as texts
from members.models import Member

WORD = re.compile(r"[^\W_]+")
# The endings "-eje" and "-ese" are typed for "-ėje" and "-ėse". The stemmer needs the dot.
WITHOUT_DOT = re.compile("e([js]e)$")
# The stem of an adjective ends in "-in". Without that suffix it matches the noun: "metalinis" and "metalas".
ADJECTIVE = re.compile("(?<=.{5})in$")
bare = lru_cache(maxsize=4096)(texts.bare)
STEMMERS = {language: snowballstemmer.stemmer(language) for language in ("lithuanian", "english")}


@lru_cache(maxsize=4096)
def stems(word: str) -> frozenset[str]:
    """Return the normalised word and its Lithuanian and English stems.

    Two words are forms of the same word if their sets overlap.
    """
    plain = bare(word)
    lithuanian = STEMMERS["lithuanian"]
    english = STEMMERS["english"]
    stem = bare(lithuanian.stemWord(WITHOUT_DOT.sub(r"ė\1", word.lower())))
    return frozenset({plain, stem, ADJECTIVE.sub("", stem), lithuanian.stemWord(plain), english.stemWord(plain)})


def matches(word: str, wanted: list[str]) -> bool:
    """Return whether `word` starts with one of the search terms `wanted`, or is an inflected form of one."""
    plain = bare(word)
    for term in wanted:
        typed = bare(term)
        # Forms of one word start with the same letters, and that check is much cheaper than stemming.
        if plain[:2] != typed[:2]:
            continue
        if len(typed) > 1 and plain.startswith(typed):
            return True
        if stems(word) & stems(term):
            return True
    return False


def matches_any(text: str, wanted: list[str]) -> bool:
    """Return whether any word of `text` matches one of the search terms `wanted`."""
    return any(matches(word, wanted) for word in WORD.findall(text))


def former_name(member: Member, wanted: list[str]) -> str:
    """Return the former name by which a search found the member, or an empty string.

    It is the first former name that matches a search term which the current names do not match.
    """
    if not member.former_names:
        return ""
    lacking = [word for word in wanted if not matches_any(f"{member.name} {member.legal_name}", [word])]
    return next((name for name in member.former_names.splitlines() if matches_any(name, lacking)), "")


def highlight(text: str, wanted: list[str] | None) -> str | SafeString:
    """Return `text` as HTML, with the words that match the search terms `wanted` in <mark> elements.

    Without search terms, `text` is returned unchanged for the template to escape.
    """
    if not wanted:
        return text
    parts = []
    end = 0
    for found in WORD.finditer(text):
        if matches(found[0], wanted):
            parts += [conditional_escape(text[end : found.start()]), "<mark>", conditional_escape(found[0]), "</mark>"]
            end = found.end()
    parts.append(conditional_escape(text[end:]))
    return mark_safe("".join(parts))
