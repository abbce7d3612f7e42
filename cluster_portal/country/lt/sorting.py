"""Sorting by the Lithuanian alphabet, in PostgreSQL and in Python."""

from collections.abc import Collection

from django.db import models
from django.db.models import F, Func, TextField, Value
from django.db.models.functions import Lower, Replace

from cluster_portal.base.generated_field import GeneratedField
from cluster_portal.base.text.cleaning import fold_case_and_accents

# Quotation marks are ignored when names are sorted.
QUOTATION_MARKS = "„“”\"'‘’«»"
# In Lithuanian dictionaries, ą, ę, ė, į, y, ų and ū sort like a, e, e, i, i, u and u. The letters č, š and ž are
# separate, and follow c, s and z.
SAME_LETTER = ("ąęėįyųū", "aeeiiuu")
OWN_LETTER = {"č": "c~", "š": "s~", "ž": "z~"}


class TranslatedLetters(Func):
    """PostgreSQL's `translate(text, from, to)`, which replaces single characters."""

    function = "translate"
    output_field = TextField()


class Joined(Func):
    """The SQL concatenation `a || b || c`, which is NULL if any part is NULL."""

    template = "(%(expressions)s)"
    arg_joiner = " || "
    output_field = TextField()


def sort_key(text: str) -> str:
    """Return a key for sorting text in Python by the Lithuanian alphabet, with č, š and ž after c, s and z."""
    return fold_case_and_accents("".join(OWN_LETTER.get(letter, letter) for letter in text.lower()))


def sort_key_field(source: str, passed_over: Collection[str] = ()) -> GeneratedField:
    """Return a generated column with a key for sorting the field `source` by the Lithuanian alphabet.

    `passed_over` lists leading words to ignore, such as legal forms.
    """
    return GeneratedField(
        expression=sort_key_expression(source, passed_over),
        output_field=models.TextField(db_collation="C"),
        db_persist=True,
    )


def sort_key_expression(source: str, passed_over: Collection[str] = ()) -> Func:
    """Return the SQL expression of `sort_key_field`. To order a query by it, give it the "C" collation.

    The key reproduces ICU's lt-x-icu order under the "C" collation, because a database may lack ICU's collations.
    Base letters are compared first, and letters of other alphabets sort like their unaccented forms. Diacritics and
    ignored words only break ties: the key ends with the lower-case text, after a separator that sorts before every
    letter.
    """
    text: Func = Lower(F(source))
    if passed_over:
        first = Value(rf"^({'|'.join(sorted(passed_over))})[\s{QUOTATION_MARKS}]+")
        text = Func(text, first, Value(""), function="regexp_replace", output_field=TextField())
    marked, plain_letters = SAME_LETTER
    # translate() drops the characters that have no counterpart, which here are the quotation marks.
    plain: Func = TranslatedLetters(text, Value(marked + QUOTATION_MARKS), Value(plain_letters))
    for letter, key in OWN_LETTER.items():
        plain = Replace(plain, Value(letter), Value(key), output_field=TextField())
    return Joined(Func(plain, function="f_unaccent"), Value("\x01"), Lower(F(source)))
