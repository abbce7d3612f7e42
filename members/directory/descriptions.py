"""The terms of the vocabulary through which a search finds members' Lithuanian summaries and descriptions."""

from collections import defaultdict
from typing import NamedTuple

from django.db import connection
from django.utils.html import escape
from django.utils.translation import get_language, gettext

from cluster_portal.base.text import plain, rendering
from cluster_portal.base.text.shortening import first_words
from members.directory.match_excerpts import MatchExcerpt
from members.models import Member

WORDS_QUOTED = 25


class Mention(NamedTuple):
    """A clause that names a term, the term's name in the active language, and the words of the search that find it."""

    clause: str
    term: str
    words: list[str]


def find_term_mentions(members: list[Member], words: list[str]) -> dict[int, list[Mention]]:
    """Return the mentions that any of the words find, by each member's primary key. The best come first."""
    # The steps are materialised, so that the words of a term are worked out once, and only if they may match.
    query = """
        WITH typed AS MATERIALIZED (
            SELECT word, member_word_query(word) AS query FROM unnest(%(words)s::text[]) AS word
        ), mentioned AS MATERIALIZED (
            SELECT term_id, array_agg(id) AS members, array_agg(place) AS places,
                words_of(described_words(term_id, mark.kind)) AS words
            FROM members_member, mentions_in(search_vector) AS mark
            WHERE id = ANY (%(members)s) AND (mark.kind IS NOT NULL OR term_id = ANY (ARRAY(
                SELECT tag_id FROM members_tagcoverage WHERE search_vector @@ ANY (ARRAY(SELECT query FROM typed)))))
            GROUP BY term_id, mark.kind
        )
        SELECT member, (SELECT (clauses(summary_lt, description_lt))[place] FROM members_member WHERE id = member), (
            SELECT CASE WHEN %(language)s = 'en' AND name_en <> '' THEN name_en ELSE name_lt END
            FROM members_tag WHERE id = term_id
        ), array_agg(word)
        FROM mentioned JOIN typed ON words @@ query, unnest(members, places) AS mention (member, place)
        GROUP BY member, place, term_id ORDER BY count(DISTINCT word) DESC, place, term_id
    """
    member_pks = [member.pk for member in members]
    found = defaultdict(list)
    with connection.cursor() as cursor:
        cursor.execute(query, {"members": member_pks, "words": words, "language": get_language()})
        for key, clause, term, finding_words in cursor.fetchall():
            found[key].append(Mention(clause, term, finding_words))
    return found


def excerpts_from_mentions(found: list[Mention], words: set[str]) -> list[MatchExcerpt]:
    """Quote as many of a member's mentions as it takes to explain these words of the search."""
    terms_by_clause = defaultdict(list)
    for mention in found:
        if words.intersection(mention.words):
            terms_by_clause[mention.clause].append(mention.term)
            words = words.difference(mention.words)
    quotes = []
    for clause, terms in terms_by_clause.items():
        label = gettext("Description")
        text = first_words(plain.html_to_text_lines(rendering.as_html(clause)), WORDS_QUOTED)
        quotes.append(MatchExcerpt(f"{label} ({', '.join(sorted(terms))})", escape(text), "lt"))
    return quotes
