"""The members that match only a part of a search. Pages show them after the full matches. The API does not."""

import re
from collections import Counter
from dataclasses import replace

from cluster_portal.base.text.cleaning import fold_case_and_accents
from cluster_portal.country.lt.search import (
    STANDARD,
    drop_vague_words,
    is_filler,
    near_match_root,
    query_words,
    short_word_forms,
    verbs_to_action_nouns,
)
from members.directory.cards import Card, CardMaker, ChosenTags, members_for_cards
from members.directory.highlight import Highlighter
from members.directory.query import PAGE_SIZE
from members.models import Member
from members.models.member import MemberQuerySet

CANDIDATES_TRIED = 60
WEAK_SHOWN = 6
# A verb or a worker, such as „suvirinti“ or "welders". Suppliers are more likely to use the name of the process.
DERIVED_WORD = re.compile(r"\w{3,}(ti|[ao]me|toj\w+|ed|ers?)")


def build_partial_match_cards(query: str, others: MemberQuerySet, *, has_results: bool) -> list[Card]:
    """Return cards for those of the `others` that nearly match the search, the closest first.

    These offer what the search would ask for as a need, or have all its essential words in some form. Unless the
    search `has_results` without them, a few of those with the most words follow.
    """
    words = _essential_search_words(query)
    if not words or (has_results and len(query_words(query)) == 1 and not DERIVED_WORD.fullmatch(words[0])):
        return []
    supplier_pks = list(others.offering([query]).values_list("pk", flat=True)[:CANDIDATES_TRIED])
    # The root of „nudažyti“ does not lead to „dažymas“, so such a verb is also searched for as its noun.
    verbs = [word for word in words if DERIVED_WORD.fullmatch(word)]
    nouns = {
        verb: noun
        for verb, noun in verbs_to_action_nouns(verbs).items()
        if near_match_root(verb) != near_match_root(noun)
    }
    searched = [*words, *nouns.values()]
    roots = [near_match_root(word) for word in searched if not (has_results and word in nouns)]
    with_roots = others.nearest(roots, has_all=has_results).values_list("pk", flat=True)
    candidate_pks = dict.fromkeys([*with_roots[:CANDIDATES_TRIED], *supplier_pks])
    if not candidate_pks:
        return []
    candidates = members_for_cards(candidate_pks, is_search=True)
    suppliers = [member for member in candidates if member.pk in supplier_pks]

    # A single short word may still be being typed, so the words that begin with it are near too.
    is_begun = len(words) == 1 and len(words[0]) <= 3
    forms = short_word_forms(words)
    maker = CardMaker(candidates, Highlighter(searched, by_roots=not is_begun, forms=forms), ChosenTags())
    # Being in the same town or needing a similar thing makes nobody a supplier, so only these texts count.
    offered = {member: maker.search_words_in_supplier_fields(member) for member in candidates}
    matched = {}
    for member in candidates:
        found = offered[member] | maker.search_words_in_description(member)
        matched[member] = {word for word in words if word in found or nouns.get(word) in found}
    # A word that few members have says more, as "addiction" does in "addiction treatment".
    frequency = Counter(word for found in matched.values() for word in found)
    commonness = {member: sum(frequency[word] for word in found) for member, found in matched.items()}
    candidates.sort(
        key=lambda member: (member not in suppliers, -len(matched[member]), not offered[member], commonness[member])
    )
    shown = [member for member in candidates if member in suppliers or matched[member] == set(words)][:PAGE_SIZE]
    most = max(map(len, matched.values()), default=0)
    if most and not has_results:
        shown += [member for member in candidates if member not in shown and len(matched[member]) == most][:WEAK_SHOWN]
    return [
        replace(maker.build_card(member), lacking=_unmatched_search_words(query, member, matched[member], forms))
        for member in shown
    ]


def _essential_search_words(query: str) -> list[str]:
    """Return the words that say what is wanted. Of a standard only the number does, because many share the rest."""
    words = query_words(STANDARD.sub(r"\g<number>", query))
    words = [word for word in words if not is_filler(word, query)] or words
    return [word for word in drop_vague_words(words) if len(word) > 1]


def _unmatched_search_words(query: str, member: Member, matched: set[str], forms: dict[str, list[str]]) -> list[str]:
    """Return the words and the standards of the query that the member lacks. It is known to have those `matched`."""
    texts = [member.name, member.summary_lt, member.summary_en, member.description_lt, member.description_en]
    if town := member.municipality:
        texts += [town.name_lt, town.name_en, town.county.name_lt, town.county.name_en]
    text = " ".join([*texts, *member.offers, *member.seeks, *member.certifications])
    words = query_words(STANDARD.sub("", query))
    present = matched | Highlighter(words, forms=forms).words_in(text)
    glued = fold_case_and_accents(text).replace(" ", "")
    standards = [standard["name"] for standard in STANDARD.finditer(query)]
    lacking = [word for word in words if word not in present and not is_filler(word, query)]
    return lacking + [name for name in standards if fold_case_and_accents(name).replace(" ", "") not in glued]
