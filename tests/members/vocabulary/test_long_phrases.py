"""Tests that every phrase fits its row, and that a list is still compared by its words."""

from itertools import pairwise

import pytest
from django.db import connection

from members.models import Member, Tag, TagGroup, TagName
from members.models.organisation import TAG_LENGTH
from tests.support import factories
from tests.support.members.phrases import LISTS, SHORT_NOUNS

pytestmark = pytest.mark.django_db


def bytes_of_need(phrase: str) -> int:
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_column_size(need_query(NULL, %s, false))", [phrase])
        return cursor.fetchone()[0]


def test_lists_of_short_words_and_signs_that_grow_without_diacritics_are_saved():
    lists = [mark.join(SHORT_NOUNS)[:TAG_LENGTH].strip() for mark in (" ir ", ", ", "/", " ")]
    offers = [*LISTS, *lists, "½" * TAG_LENGTH, "…" * TAG_LENGTH]
    factories.member("Alfa", offers=offers, seeks=offers)
    assert Member.objects.get(name="Alfa").offers == offers
    assert [offer for offer, found in Tag.covering(offers).items() if offer not in found] == []


def test_a_need_grows_in_step_with_its_words():
    sizes = [bytes_of_need(" ir ".join(SHORT_NOUNS[:count]) + " gamyba") for count in (4, 8, 12, 16)]
    steps = [larger - smaller for smaller, larger in pairwise(sizes)]
    assert max(steps) < 1.2 * min(steps)
    assert max(map(bytes_of_need, LISTS)) < 1500


def test_a_list_meets_offers_in_more_and_in_fewer_words_but_not_words_that_only_share_a_stem():
    meeting = {"medinių langų gamyba", "durys", "langų ir durų gamyba", "dažytų medinių langų ir durų gamyba"}
    factories.member("Alfa", offers=[*meeting, "plastikiniai langai", "durų rankenos"])
    factories.member("Beta", offers=["medžio statinės", "medaus statinės", "statinės"])
    assert Tag.covering(["Medinių langų ir durų gamyba", "liepų medaus statinės", "paslaugos"]) == {
        "Medinių langų ir durų gamyba": meeting,
        "liepų medaus statinės": {"medaus statinės", "statinės"},
        "paslaugos": set(),
    }


def test_a_phrase_is_saved_even_if_a_vocabulary_gives_its_word_to_very_many_terms():
    group = TagGroup.objects.create(slug="stendai", name_lt="Stendai", name_en="Stands")
    kinds = (f"stendai = exhibition stands for every trade fair, size {number}" for number in range(100))
    terms = Tag.objects.bulk_create(Tag(name_lt=kind[-20:], group=group, related=[kind]) for kind in kinds)
    TagName.objects.bulk_create(TagName(key=term.name_lt, tag=term) for term in terms)
    assert bytes_of_need("parodų stendai") > 8192
    member = factories.member("Alfa", offers=["parodų stendai"])
    assert list(Member.objects.offering(["parodų stendai"])) == [member]
