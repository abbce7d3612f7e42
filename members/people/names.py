"""Telling a person from their relatives and colleagues, by a name that somebody has typed."""

import re

from cluster_portal.base.text.cleaning import unaccented_lower_words
from members.models import User

# A pet name keeps what comes before this ending, as “Onutė” does for “Ona”. It also keeps the “i” of “-ius”, so
# “Mariukas” is a form of “Marius”, and “Martynas” is not.
NAME_ENDING = re.compile(r"(?<=..)(?!ia?u)[aeiouy]+s?$")
# Hardly any first name ends like this, so such a word is a surname even if it is typed first.
SURNAME_ENDING = re.compile(r"..(aite|aitis|ciute|iene|auskas|inskas|icius|ova)$")
DOUBLED_LETTER = re.compile(r"(.)\1")
VOWELS = re.compile(r"[aeiouy]+")
# An account that is made from a contact entry can have one of these as its first name.
TITLES = {"doc", "dr", "habil", "prof"}


def may_be_same_person(typed: str, full_name: str) -> bool:
    """Return whether the text has the first name, or else the surname with an initial or a pet name.

    A surname alone decides nothing, because relatives share one and people change theirs.
    """
    own = [word for word in unaccented_lower_words(full_name) if word not in TITLES]
    words = set(unaccented_lower_words(typed)) - TITLES
    if words.isdisjoint(own):
        return False
    # A person with two first names may go by the second.
    if len(words) > 1 and words.issubset(own):
        return True
    first_name = next((word for word in own if not SURNAME_ENDING.search(word)), own[0])
    surnames = set(own) - {first_name}
    return any(_are_forms_of_one_name(word, first_name) for word in words.difference(surnames))


def _are_forms_of_one_name(one: str, other: str) -> bool:
    """Return whether two first names differ only as an initial, a grammatical case, a pet name or a short form does."""
    if _simplify_spelling(one) == _simplify_spelling(other):
        return True
    short, long = sorted([one, other], key=len)
    if len(short) == 1:
        return long.startswith(short)
    # “Lina” is a woman, and “Linas” is a man.
    if short.endswith("a") and long == short + "s":
        return False
    # “Marytė” drops the “ij” of “Marija”.
    if one.replace("ija", "yte") == other.replace("ija", "yte"):
        return True
    stem = NAME_ENDING.sub("", short)
    if not long.startswith(stem):
        return False
    # “Onutė” and “Vytautas” add a syllable to the stem. “Linda” adds only a consonant to that of “Lina”.
    added = NAME_ENDING.sub("", long).removeprefix(stem)
    return not added or bool(VOWELS.search(added))


def _simplify_spelling(name: str) -> str:
    """Spell “Anna” like “Ana”, and “Sergej” like “Sergei”."""
    return DOUBLED_LETTER.sub(r"\1", name.replace("j", "i"))


def names_somebody_else(typed: str, user: User) -> bool:
    """Return whether the text is another person's full name."""
    name = user.get_full_name()
    return bool(name) and len(unaccented_lower_words(typed)) > 1 and not may_be_same_person(typed, name)
