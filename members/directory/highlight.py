"""Finding and marking the words of a search in texts. The rules mirror the database function `member_word_query`."""

import re
from collections.abc import Iterable
from functools import lru_cache

import snowballstemmer
from django.utils.html import conditional_escape
from django.utils.safestring import SafeString, mark_safe

from cluster_portal.base.text import cleaning as texts
from cluster_portal.base.text.plain import join_into_one_line
from cluster_portal.base.text.shortening import split_at_cut_points
from cluster_portal.country.lt.search import SHORTEST_ROOT, near_match_root
from members.models import Member

WORD = re.compile(r"[^\W_]+")
# The endings "-eje" and "-ese" are typed for "-ėje" and "-ėse". The stemmer needs the dot.
WITHOUT_DOT = re.compile("e([js]e)$")
# The stem of an adjective ends in "-in". Without that suffix it matches the noun: "metalinis" and "metalas".
ADJECTIVE = re.compile("(?<=.{5})in$")
# An English word for a process matches only its participle: "machining" matches "machined", but not "machines".
PROCESS = re.compile("[a-z]{3,}ing")
STEMMERS = {language: snowballstemmer.stemmer(language) for language in ("lithuanian", "english")}
# An excerpt has so many words before and after the first word that was searched for.
WORDS_BEFORE = 5
WORDS_AFTER = 10
_bare = lru_cache(maxsize=4096)(texts.fold_case_and_accents)


class Highlighter:
    """The words of one search, which it finds and marks in texts.

    A word of a text matches a word of the search if it is one of its forms, or begins with it. For near matches, pass
    `by_roots`: then a word matches if it is a form or has the same root, as "dažymas" has for "dažyti".
    """

    def __init__(
        self, words: Iterable[str], *, by_roots: bool = False, forms: dict[str, list[str]] | None = None
    ) -> None:
        """Take the search's `words`, of which there may be none. One with listed `forms` matches only those."""
        self.words = list(words)
        self.by_roots = by_roots
        self.forms = forms or {}
        self._beginnings = {_bare(word)[:2] for word in self.words}
        # The cards of a page repeat the same words many times.
        self._matched: dict[str, set[str]] = {}
        self._marked: dict[str, SafeString] = {}

    def words_in(self, text: str) -> set[str]:
        """Return those words of the search that the text has."""
        found: set[str] = set()
        if self.words:
            for word in WORD.findall(text):
                # Most words are ruled out by their first letters, as in `_matches`.
                if _bare(word)[:2] in self._beginnings:
                    found |= self._search_words_matching(word)
        return found

    def mark(self, text: str) -> SafeString:
        """Return the text as escaped HTML, with the matching words in <mark> elements."""
        if text not in self._marked:
            self._marked[text] = self._mark(text)
        return self._marked[text]

    def _mark(self, text: str) -> SafeString:
        if not self.words_in(text):
            return conditional_escape(text)
        parts = []
        end = 0
        for found in WORD.finditer(text):
            if self._search_words_matching(found[0]):
                parts += [conditional_escape(text[end : found.start()]), f"<mark>{found[0]}</mark>"]
                end = found.end()
        parts.append(conditional_escape(text[end:]))
        return mark_safe("".join(parts))

    def excerpt(self, text: str) -> str:
        """Return a few words around the first match in the text, with "…" where the text goes on."""
        words = split_at_cut_points(join_into_one_line(text))
        first = next((position for position, word in enumerate(words) if self.words_in(word)), 0)
        start = max(first - WORDS_BEFORE, 0)
        end = first + 1 + WORDS_AFTER
        excerpt = "".join(words[start:end]).rstrip()
        if start:
            excerpt = f"…{excerpt}"
        if end < len(words):
            excerpt += "…"
        return excerpt

    def _search_words_matching(self, word: str) -> set[str]:
        if word not in self._matched:
            self._matched[word] = {typed for typed in self.words if self._matches(word, typed)}
        return self._matched[word]

    def _matches(self, word: str, typed: str) -> bool:
        """Return whether a word of a text matches a word of the search."""
        plain = _bare(word)
        plain_typed = _bare(typed)
        # Forms of one word start with the same letters, and that check is much cheaper than stemming.
        if plain[:2] != plain_typed[:2]:
            return False
        if plain == plain_typed:
            return True
        if typed in self.forms:
            return plain in self.forms[typed]
        # The stem of "ISO" is "is", but "is" and "iš" are no forms of it.
        if len(plain) < SHORTEST_ROOT:
            return False
        if not self.by_roots and PROCESS.fullmatch(plain_typed):
            return plain.startswith(plain_typed) or plain == plain_typed.removesuffix("ing") + "ed"
        if _stems(word) & _stems(typed):
            return True
        if self.by_roots:
            return near_match_root(word) == near_match_root(typed)
        return plain.startswith(plain_typed)


@lru_cache(maxsize=4096)
def _stems(word: str) -> frozenset[str]:
    """Return the normalised word and its Lithuanian and English stems.

    Two words are forms of the same word if their sets overlap.
    """
    plain = _bare(word)
    lithuanian = STEMMERS["lithuanian"]
    english = STEMMERS["english"]
    stem = _bare(lithuanian.stemWord(WITHOUT_DOT.sub(r"ė\1", word.lower())))
    return frozenset({plain, stem, ADJECTIVE.sub("", stem), lithuanian.stemWord(plain), english.stemWord(plain)})


def matching_former_name(member: Member, wanted: list[str]) -> str:
    """Return the former name by which a search found the member, or an empty string.

    It is the first former name that matches a search term which the current names do not match.
    """
    if not member.former_names:
        return ""
    lacking = Highlighter(set(wanted) - Highlighter(wanted).words_in(f"{member.name} {member.legal_name}"))
    return next((name for name in member.former_names.splitlines() if lacking.words_in(name)), "")


def highlight(text: str, wanted: list[str] | None) -> SafeString:
    return Highlighter(wanted or []).mark(text)
