"""Reading the words that a payer or a bank has written. Unless a function says otherwise, its text is normalised."""

import re
from collections.abc import Iterable, Sequence
from functools import cache

from cluster_portal.base.text.cleaning import fold_case_and_accents
from cluster_portal.country.lt.search import LEGAL_FORMS

LETTERS_OR_DIGITS = re.compile(r"[^\W\d_]+|[0-9]+")
# These two leave out a participant's fee („dalyvio mokestis“), which is paid for an event.
MEMBERSHIP_FEE = re.compile(r"\bnari[ou]\W*(?:(?!dalyv)\b\w+ )?mok(?:es|\b)|\bnaryst|\bmembership|\bmember fee")
ANY_FEE = re.compile(
    r"\bnar(?:io|iu|yst)|(?<!dalyvio )(?<!dalyvavimo )mokes|stojam|pranesim"
    r"|\b(?:skol|inas|imok|metin|dalis|dalin|pusm|ketv|member|fees?\b|debt)"
)
REFUND = re.compile(r"grazin|permok|refund|overpa")
WAGE = re.compile(r"uzmokest|atlyginim|salary")
_LEGAL_FORM = re.compile(LEGAL_FORMS.replace(r"\m", r"\b").replace(r"\M", r"\b"))
_CASE_ENDING = re.compile(r"(?<=...)[aeiouy]+s?$")
_SOLE_TRADER = re.compile(r"\bind(?:\.|ividuali) ?veikla", re.IGNORECASE)
_QUOTED = re.compile(r'[„“"](.+)[“”"]')
# Any purpose may have these words, so a name that has no others says nothing about who is meant.
_EVERYDAY_WORDS = "klasterio metinis nario narystes mokestis uz pagal saskaita nr seminara mokymus renginys projektas"


def normalise_text(text: str) -> str:
    """Return any text in lower case, without diacritics and with single spaces."""
    text = " ".join(text.split())
    if text.isascii():
        return text.lower()
    return fold_case_and_accents(text)


def letters_and_digits(text: str) -> str:
    """Return only the letters and digits of any text, in which the formats of one bank agree."""
    return "".join(LETTERS_OR_DIGITS.findall(normalise_text(text)))


def _name_words_in_order(name: str) -> list[str]:
    """Return the words of an organisation's name without its legal form, which may stand first, last or nowhere."""
    words = " ".join(LETTERS_OR_DIGITS.findall(normalise_text(_SOLE_TRADER.sub("", name))))
    return _LEGAL_FORM.sub("", words).split()


def name_words_without_legal_form(name: str) -> frozenset[str]:
    """Return what any two spellings of an organisation's name have in common."""
    return frozenset(_name_words_in_order(name))


def _strip_case_ending(word: str) -> str:
    """Return the word without its Lithuanian ending, so that „baldai“, „baldų“ and „baldus“ are equal."""
    return _CASE_ENDING.sub("", word)


class NameIndex:
    """The members' names, as a purpose may have them: among other words, and in any grammatical case."""

    def __init__(self, cluster_names: Iterable[str]) -> None:
        """Create an empty index. Payers often name the cluster, so its own words point to no member."""
        self._stem = cache(_strip_case_ending)
        self._everyday = set(self._stems_of_name(" ".join([_EVERYDAY_WORDS, *cluster_names])))
        self._member_pks: dict[tuple[str, ...], set[int]] = {}
        self._longest_by_first_word: dict[str, int] = {}

    def _stems_of_name(self, name: str) -> tuple[str, ...]:
        return tuple(map(self._stem, _name_words_in_order(name)))

    def add(self, name: str, member_pk: int) -> None:
        """Index one of a member's names. Skip a name that is very short, or has only everyday words and digits."""
        # Of 'Lietuvos ir Vokietijos UAB "Prūsa"', a payer writes only the last word.
        if quoted := _QUOTED.search(name):
            name = quoted[1]
        stems = self._stems_of_name(name)
        telling = "".join(stem for stem in stems if stem not in self._everyday)
        if telling and not telling.isdigit() and len("".join(stems)) > 2:
            self._member_pks.setdefault(stems, set()).add(member_pk)
            self._longest_by_first_word[stems[0]] = max(len(stems), self._longest_by_first_word.get(stems[0], 0))

    def find_members(self, words: Sequence[str]) -> list[int]:
        """Return the primary keys of the members that these words name. A name inside a longer one does not count."""
        stems = tuple(map(self._stem, words))
        found: list[int] = []
        end_of_last_name = 0
        for start, stem in enumerate(stems):
            for length in range(self._longest_by_first_word.get(stem, 0), 0, -1):
                name = stems[start : start + length]
                if name in self._member_pks and start + len(name) > end_of_last_name:
                    found += sorted(self._member_pks[name])
                    end_of_last_name = start + len(name)
        return found
