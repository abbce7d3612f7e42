"""Finds typed words in texts that have no search index, in any order and inflection.

The patterns are for text in lower case and without diacritics. They work in both Python and PostgreSQL.
"""

import re

from django.db.models import BooleanField, Expression, Func, Q, TextField, Value
from django.db.models.functions import Lower

from cluster_portal.base.text.cleaning import fold_case_and_accents
from cluster_portal.country.lt.search import QUERY_WORDS, SHORTEST_ROOT, SMALL_WORDS, near_match_root

WORD = re.compile(r"[^\W_]+")
ACCENTED_LATIN = re.compile("[À-ɏḀ-ỿ]+")
SEPARATOR = "[^a-z0-9]"
START = f"(^|{SEPARATOR})"
END = f"({SEPARATOR}|$)"
# A stem of this length is seldom the beginning of an unrelated word. A shorter one must be followed by a mere ending,
# or „Jonas“ would find „Jonava“.
LONG_STEM = 5
# The endings of Lithuanian nouns and adjectives, and of English words.
ENDING = (
    "(i?(a|ai|ais|am|ame|ams|as|au|aus|e|ems|es|o|oje|omis|oms|os|ose|s|u|ui|uje|umi|uose|us|asis|eji|oji|ojo|osios|uju)"
    "|ei|eje|emis|ese|i|imi|imis|ims|y|yje|ys|yse|ed|ing)"
)
ENGLISH_ENDINGS = ("s", "es", "ed", "ing")
PART_OF_A_PHONE_NUMBER = re.compile(r"((tel|mob)[a-z]*)?(?P<number>(\W*[0-9]){5,})\W*((ext|vid)[a-z]*\W*[0-9]+\W*)?")
# The number of digits in a Lithuanian phone number without its prefix, which people write as +370, 0 or 8.
SIGNIFICANT_DIGITS = 8


def word_pattern(word: str) -> str:
    """Return a pattern for the forms of a word."""
    plain = _plain(word)
    stems = {plain, re.sub(f"(?<=..){ENDING}$", "", plain)}
    # The stemmer also cuts suffixes, which joins „priminti“ with „priminimas“, but „Jonaitis“ with „Jonas“ too.
    if len(root := near_match_root(word)) >= LONG_STEM and root.isalnum():
        stems.add(root)
    forms = []
    for stem in sorted(stems):
        # „Mokesčio“ is a form of „mokestis“, and „vamzdžio“ of „vamzdis“.
        form = re.sub("dz?$", "dz?", re.sub("[tc]$", "[tc]", stem))
        # Only an English stem is a word without an ending: "tasks" finds "task", but "logo" does not find "log".
        is_word = stem == plain or (len(stem) >= SHORTEST_ROOT and plain.removeprefix(stem) in ENGLISH_ENDINGS)
        if len(stem) < LONG_STEM:
            form += f"{ENDING}?{END}" if is_word else f"{ENDING}{END}"
        forms.append(form)
    return f"{START}({'|'.join(forms)})"


def search_filter(typed: str, *fields: str | Expression, phones: tuple[str, ...] = ()) -> Q:
    """Return a filter for the rows whose `fields` have the typed text anywhere, or a form or the start of each word.

    A phone number is found in any spelling, also in the fields `phones`.
    """
    words = [_plain(word) for word in WORD.findall(typed)]
    phrase = f"{SEPARATOR}+".join(words)
    if not phrase:
        return Q(pk__in=[])
    # The parts of an email address or of a number mean nothing on their own.
    if "@" in typed:
        return _matches_all([phrase], *fields)
    if phone := PART_OF_A_PHONE_NUMBER.fullmatch(typed.lower()):
        digits = re.sub("^[08](?=.{5})", "", re.sub("[^0-9]", "", phone["number"]))
        number = f"{SEPARATOR}*".join(digits[-SIGNIFICANT_DIGITS:])
        return _matches_all([f"{phrase}|{number}"], *fields, *phones)
    # „Ona“ is not meant as a part of „Jonas“.
    if len(phrase) <= SHORTEST_ROOT:
        phrase = START + phrase
    wanted = [word for word in WORD.findall(typed) if word.lower() not in SMALL_WORDS] or words
    patterns = [f"{phrase}|{START}{_plain(word)}|{word_pattern(word)}" for word in wanted[:QUERY_WORDS]]
    return _matches_all(patterns, *fields)


def _plain(word: str) -> str:
    """Return the word in lower case, with its Latin letters unaccented. PostgreSQL keeps others, such as "й"."""
    return ACCENTED_LATIN.sub(lambda letters: fold_case_and_accents(letters[0]), word).lower()


def _matches_all(patterns: list[str], *fields: str | Expression) -> Q:
    text = Lower(_unaccented(Func(*fields, function="f_join")))
    # PostgreSQL changes more letters than Python does, such as "ł", so it must change the patterns too.
    wanted = Func(*(_unaccented(Value(pattern)) for pattern in patterns), template="(ARRAY[%(expressions)s])")
    return Q(Func(text, wanted, template="(%(expressions)s)", arg_joiner=" ~ ALL ", output_field=BooleanField()))


def _unaccented(text: Expression) -> Func:
    return Func(text, function="f_unaccent", output_field=TextField())
