"""Search that understands Lithuanian, in PostgreSQL itself.

The functions behind the expressions (`f_unaccent`, `member_query`, the configuration `lt_unaccent`) are made by
`sql/words.sql` here and `members/sql/search.sql`.
"""

import re
from collections.abc import Collection
from typing import Any, Self

import snowballstemmer
from django.contrib.postgres.fields import ArrayField
from django.contrib.postgres.search import SearchQueryField
from django.db import connection, connections, models
from django.db.models import Expression, F, FloatField, Func, IntegerField, TextField, Value
from django.db.models.functions import Cast, Lower
from django.utils.translation import ngettext

from cluster_portal.base.text import cleaning as texts
from cluster_portal.base.text.cleaning import clean_line

# Of a longer query this much is looked for, and the page says so: the cost of a search stays bounded.
QUERY_LENGTH = 100
QUERY_WORDS = 8
# Legal forms and small words stand in some names and not in others; they decide nothing unless they are all there is.
SMALL_WORDS = frozenset(
    (
        "uab",
        "ab",
        "mb",
        "všį",
        "vsi",
        "vši",
        "iį",
        "ii",
        "vį",
        "bį",
        "žūb",
        "kb",
        "tūb",
        "kūb",
        "ltd",
        "llc",
        "ir",
        "bei",
        "arba",
        "su",
        "iš",
        "į",
        "prie",
        "the",
        "and",
        "of",
        "for",
        "in",
        "a",
        "www",
        "http",
        "https",
        "lt",
        "eu",
        "com",
    )
)
# A whole company code (nine digits, once seven) or VAT code.
CODE = re.compile(r"[0-9]{7}|[0-9]{9}|lt[0-9]{9}|lt[0-9]{12}")
# How the stems of nouns and adjectives end that are made from verbs and nouns: "suvirinimas", "frezavimas", "dažymas",
# "plieninis".
SUFFIXES = ("inim", "avim", "im", "ym", "in")
SUFFIX = re.compile(f"(?<=.{{3}})({'|'.join(SUFFIXES)})$")


def searched(text: str) -> tuple[str, str]:
    """What is searched for of a text as typed, on one line; and in words by how much it is too long, or nothing."""
    text = clean_line(text)
    excess = len(text) - QUERY_LENGTH
    if excess <= 0:
        return text, ""
    refusal = ngettext(
        "The search is %(excess)d character too long: only the first %(limit)d are looked for.",
        "The search is %(excess)d characters too long: only the first %(limit)d are looked for.",
        excess,
    )
    return text[:QUERY_LENGTH], refusal % {"excess": excess, "limit": QUERY_LENGTH}


def query_words(query: str) -> list[str]:
    """The words of what a visitor typed: at most QUERY_WORDS, in lower case, without small words; codes alone."""
    words = re.findall(r"[^\W_]+", query[:QUERY_LENGTH].lower())
    # A code is an organisation's identity: the words beside it ("įmonės kodas", "PVM") decide nothing.
    if codes := [word for word in words if CODE.fullmatch(word)]:
        return codes[:QUERY_WORDS]
    return ([word for word in words if word not in SMALL_WORDS] or words)[:QUERY_WORDS]


def root(word: str) -> str:
    """What a verb and its noun share, bare: "suvir" of "suvirinti" and of "suvirinimas"."""
    return SUFFIX.sub("", texts.bare(snowballstemmer.stemmer("lithuanian").stemWord(word))) or texts.bare(word)


def root_query(root: str) -> str:
    """The words with that root, for PostgreSQL: a short root matches only its known forms, since too many words begin
    with it.
    """
    return f"'{root}':*" if len(root) > 3 else " | ".join(f"'{root}{suffix}'" for suffix in ("", *SUFFIXES))


def search_name_field() -> models.GeneratedField:
    """A generated column: the names in the shape in which words are compared, for the order of what is found."""
    return models.GeneratedField(
        expression=bare(F("name"), Value(" "), F("legal_name")),
        output_field=models.TextField(),
        db_persist=True,
    )


# Legal forms in the shape in which words are compared; one organisation is registered with the long one and called by
# the short.
LEGAL_FORMS = (
    r"\m(uzdaroji akcine bendrove|akcine bendrove|mazoji bendrija|viesoji istaiga|individuali imone|valstybes imone|"
    r"biudzetine istaiga|zemes ukio bendrove|kooperatine bendrove|tikroji ukine bendrija|komanditine ukine bendrija|"
    r"asociacija|uab|ab|mb|vsi|ii|vi|bi|zub|kb|tub|kub|ltd|llc|gmbh)\M"
)


def key_name_field() -> models.GeneratedField:
    """A generated column: the names without legal forms, by which organisations that may be one are found."""
    return models.GeneratedField(
        expression=Func(
            bare("name", "legal_name"),
            Value(LEGAL_FORMS),
            Value(""),
            Value("g"),
            function="regexp_replace",
            output_field=TextField(),
        ),
        output_field=models.TextField(),
        db_persist=True,
    )


def key_words(names: Collection[str]) -> dict[str, frozenset[str]]:
    """The words of each name as `key_name_field` has them, also of organisations that are not stored; one statement."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT name, regexp_replace(bare(name), %s, '', 'g') FROM unnest(%s::text[]) AS name",
            [LEGAL_FORMS, list(names)],
        )
        return {name: frozenset(key.split()) for name, key in cursor.fetchall()}


# The domain in the address of a website or an email, for Python and PostgreSQL
DOMAIN = r"^(?:[a-z]+://)?(?:[^/@]*@)?(?:www\.)?([^/:?#]+)"


def domain(address: str) -> str:
    """The domain of a website or an email address, without “www”; empty where there is none."""
    found = re.match(DOMAIN, address.lower())
    return found[1] if found else ""


def domain_of(field: str) -> Func:
    """The same in the database."""
    return Func(Lower(field), Value(DOMAIN), function="substring", output_field=TextField())


class Found(Func):
    """`search_vector @@ query`: whether a row has all the words."""

    template = "(%(expressions)s)"
    arg_joiner = " @@ "
    output_field = models.BooleanField()


def array(words: list[str]) -> Cast:
    return Cast(Value(words), ArrayField(TextField()))


def bare(*texts: str | F | Expression) -> Func:
    """Fields or expressions, one after the other, in the shape in which words are compared."""
    return Func(Func(*texts, function="f_join", output_field=TextField()), function="bare", output_field=TextField())


class SearchQuerySet(models.QuerySet):
    """Rows with a `search_vector`; `corrections` names the SQL function that corrects a query's words."""

    corrections: str
    title_field: str

    def search(self, query: str) -> Self:
        """Those that `query` finds, with its typos corrected; an empty one finds everyone."""
        words = query_words(query)
        if not clean_line(query):
            return self
        return self.search_words(self.corrected(words) if words else [])

    def search_words(self, words: list[str]) -> Self:
        """Those that have all the `words`, the best first, names before descriptions; no word finds no one.

        Words are found in any case, ending and with or without diacritics, while they are typed.
        """
        if not words:
            return self.none()
        return self._ranked(array(words), Value(" ".join(words)))

    def matching(self, words: Expression) -> Self:
        """Search like `search_words`, for words that are given as an SQL expression of the type text[]."""
        phrase = Func(words, Value(" "), function="array_to_string", output_field=TextField())
        return self._ranked(words, phrase)

    def _ranked(self, words: Expression, phrase: Expression) -> Self:
        """Return the rows that have all the words. The phrase is compared with their titles to rank them."""
        query = Func(words, function="member_query", output_field=SearchQueryField())
        places = F("search_vector"), F(self.title_field), bare(phrase), query
        rank = Func(*places, function="search_rank", output_field=FloatField())
        ordering = self.model._meta.ordering or ()
        return self.filter(Found(F("search_vector"), query)).order_by(rank.desc(), *ordering)

    def nearest(self, roots: list[str]) -> Self:
        """Those that have a word with any of the `roots`: the most of them first, then the last, which names the thing
        ("metalo dažymas").
        """
        if not roots:
            return self.none()
        queries = [root_query(root) for root in roots]
        any_of_them = Cast(Value(" | ".join(queries)), SearchQueryField())
        score: Any = Value(0)
        for place, query in enumerate(queries):
            found = Found(F("search_vector"), Cast(Value(query), SearchQueryField()))
            score += Cast(found, IntegerField()) * (100 + place)
        rank = Func(F("search_vector"), any_of_them, function="ts_rank", output_field=FloatField())
        ordering = self.model._meta.ordering or ()
        return self.filter(Found(F("search_vector"), any_of_them)).order_by(score.desc(), rank.desc(), *ordering)

    def corrected(self, words: list[str]) -> list[str]:
        """`words` where some public row has them all, else with the nearest known words in place of unknown ones."""
        with connections[self.db].cursor() as cursor:
            cursor.execute(f"SELECT {self.corrections}(%s::text[])", [words])
            return cursor.fetchone()[0]
