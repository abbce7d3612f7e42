"""Tests of the rule that tells what an offer covers, and of the search, groups and calls that follow it."""

import pytest
from django.db import connection
from django.db.models import Count

from members.models import Member, Tag, TagCoverage, TagGroup, TagName
from members.vocabulary.loading import load_vocabulary
from tests.support import factories
from tests.support.members.searching import names_found, tag_named

SMALL = """
groups.metalas = {name_lt = "Metalas", name_en = "Metalworking", icon = "nut"}
groups.mediena = {name_lt = "Mediena", name_en = "Wood", icon = "trees"}
[terms]
apdirbimas = {group = "metalas", name_lt = "mechaninis apdirbimas", name_en = "machining"}
tekinimas = {group = "metalas", name_lt = "tekinimas", name_en = "turning", broader = ["apdirbimas"]}
frezavimas = {group = "metalas", name_lt = "frezavimas", name_en = "milling", broader = ["apdirbimas"]}
lazeris = {group = "metalas", name_lt = "lazerinis pjovimas", name_en = "laser cutting"}
medienos = {group = "mediena", name_lt = "medienos frezavimas", name_en = "wood routing"}
plokstes = {group = "mediena", name_lt = "plokštės", name_en = "boards"}
[terms.cnc]
group = "metalas"
name_lt = "CNC frezavimas"
name_en = "CNC milling"
same = ["frezavimas programinėmis staklėmis"]
broader = ["frezavimas"]
related = ["spindle", "sparnuotės = impellers", "korpusai = housings"]
"""


@pytest.fixture(autouse=True)
def small_vocabulary(db, tmp_path):
    (tmp_path / "small.toml").write_text(SMALL)
    load_vocabulary(tmp_path / "small.toml")


def offering(*names: str) -> list[str]:
    return [member.name for member in Member.objects.offering(names)]


def test_an_offer_keeps_its_wording_and_covers_the_terms_that_it_names_and_their_broader_terms():
    expected = {
        "CNC frezavimas": {"frezavimas", "mechaninis apdirbimas"},
        "aliuminio detalių frezavimas": {"frezavimas", "mechaninis apdirbimas"},
        "frezavimo ir tekinimo darbai": {"frezavimas", "tekinimas", "mechaninis apdirbimas"},
        "metalo pjovimas lazeriu": {"lazerinis pjovimas"},
        "tikslus frezavimas programine stakle": {"CNC frezavimas", "frezavimas", "mechaninis apdirbimas"},
        "high-speed spindles": {"CNC frezavimas", "frezavimas", "mechaninis apdirbimas"},
        "Precision turning": {"tekinimas", "mechaninis apdirbimas"},
        "ploksciu gamyba": {"plokštės"},
        "kietosios medienos frezavimas": {"medienos frezavimas"},
        "medienos frezavimas": set(),
        "packing machines": set(),
        "pjovimas vandeniu": set(),
        "+++": set(),
    }
    member = factories.member("A", offers=list(expected))
    member.refresh_from_db()
    assert {name: {term.name_lt for term in tag_named(name).covered_terms()} for name in member.offers} == expected


def test_a_name_with_exactly_the_same_meaning_becomes_the_term():
    member = factories.member("A", offers=["cnc milling", "Frezavimas programinemis staklemis", "spindle"])
    member.refresh_from_db()
    assert member.offers == ["CNC frezavimas", "spindle"]


def test_search_finds_an_offer_by_every_word_of_what_it_covers_also_with_a_typo():
    factories.member("A", offers=["plieno CNC frezavimas"])
    factories.member("B", offers=["medienos frezavimas"])
    queries = ["milling", "machining", "spindles", "programinės staklės", "machinning", "spindel"]
    assert {query: names_found(query) for query in queries} == {query: ["A"] for query in queries}


def test_the_words_of_a_kind_find_only_the_offers_that_name_that_kind():
    factories.member("A", offers=["sparnuočių gamyba"])
    factories.member("B", offers=["gearbox housings"])
    factories.member("C", offers=["CNC frezavimas"])
    assert names_found("impellers") == ["A"]
    assert names_found("korpusai") == ["B"]
    assert sorted(names_found("milling")) == ["A", "B", "C"]


@pytest.mark.parametrize("query", ["machining", "mechaninis apdirbimas"])
def test_a_direct_offer_ranks_above_a_narrower_one_and_both_above_a_need(query):
    factories.member("A", seeks=["frezavimas"])
    factories.member("B", seeks=["mechaninis apdirbimas"])
    factories.member("C", offers=["CNC frezavimas", "tekinimas", "frezavimas", "plieno tekinimas", "vario tekinimas"])
    factories.member("D", offers=["detalių mechaninis apdirbimas"])
    assert names_found(query) == ["D", "C", "B"]


def test_one_offer_with_all_the_words_ranks_above_two_that_share_them():
    factories.member("A", offers=["plasma cutting", "laser marking"])
    factories.member("B", offers=["lazerinis pjovimas", "tekinimas"])
    assert names_found("laser cutting") == ["B", "A"]


def test_certificates_are_searched_and_the_public_contact_is_not():
    factories.member("A", certifications=["ISO 9001:2015", "EN 1090-2"], public_contact="Ona Liepaitė")
    factories.member("B", certifications=["ISO14001"])
    assert [names_found(query) for query in ("ISO 9001", "iso9001", "9001", "EN 1090", "en1090-2")] == [["A"]] * 5
    assert (names_found("ISO 14001"), names_found("Liepaitė")) == (["B"], [])


def test_a_sought_name_is_met_by_narrower_offers_but_not_by_broader_ones():
    factories.member("A", offers=["CNC frezavimas"])
    factories.member("B", offers=["mechaninis apdirbimas", "stiklo pūtimas"], seeks=["frezavimas"])
    assert offering("machining") == ["A", "B"]
    assert offering("frezavimas") == offering("frezavimo paslaugos") == ["A"]
    assert offering("Stiklo pūtimas", "tekinimas") == ["B"]
    assert offering() == offering("paslaugos") == offering("nežinoma") == []
    assert Tag.covering(["milling", "x"]) == {"milling": {"frezavimas", "CNC frezavimas"}, "x": set()}


def test_the_offers_that_a_query_finds_are_named():
    words = ["machining", "spindle"]
    assert Tag.found_by(words, ["CNC frezavimas", "tekinimas", "plokštės"]) == {
        "CNC frezavimas": [("machining", False, "mechaninis apdirbimas"), ("spindle", False, "CNC frezavimas")],
        "tekinimas": [("machining", False, "mechaninis apdirbimas")],
    }


def test_groups_count_each_active_member_once():
    factories.member("A", offers=["plieno tekinimas", "frezavimas"], seeks=["plokštės"])
    factories.member("B", offers=["plokštės"], status="former")
    assert [(group.slug, group.member_count) for group in TagGroup.objects.with_members()] == [("metalas", 1)]
    assert "plieno tekinimas" in TagGroup.objects.with_offers().get(slug="metalas").offers


def test_placing_a_tag_reaches_the_offers_that_name_it_and_survives_a_cycle():
    factories.member("A", offers=["drožimas"])
    factories.member("B", offers=["plieno drožimas"])
    tag_named("drožimas").place(TagGroup.objects.get(slug="metalas"), [tag_named("mechaninis apdirbimas")])
    tag_named("mechaninis apdirbimas").place(TagGroup.objects.get(slug="metalas"), [tag_named("drožimas")])
    assert sorted(names_found("machining")) == offering("mechaninis apdirbimas") == ["A", "B"]
    tag_named("drožimas").place(None, [])
    assert names_found("machining") == []


def test_a_rename_and_a_merge_reach_narrower_offers_without_a_trace_in_their_history():
    member = factories.member("A", offers=["plieno CNC frezavimas"])
    factories.member("B", offers=["skutimas"])
    tag_named("mechaninis apdirbimas").rename("apdirbimas pjovimu", "swarfing")
    assert names_found("swarfing") == names_found("machining") == ["A"]

    merged = tag_named("frezavimas").pk
    tag_named("skutimas").absorb(Tag.objects.filter(pk=merged))
    assert offering("skutimas") == offering("apdirbimas pjovimu") == ["A", "B"]
    assert not TagCoverage.objects.filter(covers__contains=[merged]).exists()
    assert member.events.count() == 1


def test_changes_in_plain_sql_are_followed():
    factories.member("A", offers=["plieno tekinimas"])
    with connection.cursor() as cursor:
        cursor.execute("UPDATE members_tag SET related = '{lathe}' WHERE name_lt = 'tekinimas'")
        assert names_found("lathe") == ["A"]
        cursor.execute("DELETE FROM members_tagname WHERE key = 'tekinimas'")
    assert names_found("lathe") == []


def test_no_two_default_terms_have_a_name_with_the_same_stems(vocabulary):
    shared = TagName.objects.values("stems").annotate(terms=Count("tag", distinct=True)).filter(terms__gt=1)
    assert list(shared) == []
    factories.member("A", offers=["langų furnitūra"])
    assert offering("baldai") == []


def test_descriptions_and_needs_follow_the_changes_of_a_term():
    factories.member("A", description_lt="Atliekame drožimą. Turime lazerį, o pjovimas vyksta kitur.")
    factories.member("B", offers=["drožimas"], status="former")
    factories.member("C", seeks=["skutimas pagal brėžinius"])
    tag_named("drožimas").rename("drožimas", "slotting")
    assert names_found("slotting") == ["B"]
    tag_named("drožimas").place(TagGroup.objects.get(slug="metalas"), [])
    tag_named("drožimas").known_as("skutimas")
    assert (names_found("slotting"), offering("skutimas pagal brėžinius")) == (["B", "A"], ["B"])
    tag_named("drožimas").place(None, [])
    assert (names_found("slotting"), names_found("laser cutting")) == (["B"], [])
