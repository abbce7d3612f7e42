"""Tests of browsing the directory by group, and of matching offers with needs by what the offers cover."""

import json
from unittest.mock import patch

import pytest

from members.directory.partners import find_potential_customers, find_potential_partners
from members.directory.views import SMALL_DIRECTORY_MAX
from members.models import Member, TagGroup
from members.vocabulary.loading import load_vocabulary
from tests.support import factories
from tests.support.markup import markup

METAL = "metalo-apdirbimas"


@pytest.fixture(scope="module", autouse=True)
def shared_vocabulary(module_rows):
    with module_rows():
        load_vocabulary()


@pytest.fixture
def members(db) -> dict[str, Member]:
    made = [
        factories.member("Alfa", offers=["CNC frezavimas", "miltelinis dažymas"]),
        factories.member("Beta", offers=["mechaninis apdirbimas"], seeks=["CNC frezavimas"]),
        factories.member("Gama", offers=["žvakės"], seeks=["mechaninis apdirbimas"]),
        factories.member("Buvusi", offers=["baldai"], status="former"),
    ]
    return {member.name: member for member in made}


def test_a_group_selects_the_same_members_on_the_page_in_the_api_and_in_the_export(client, members):
    on_page = [card.member.name for card in client.get(f"/nariai/?group={METAL}").context["cards"]]
    in_api = client.get(f"/api/v1/members?group={METAL}").json()["results"]
    exported = json.loads(b"".join(client.get(f"/nariai/export.json?group={METAL}")))["results"]
    assert on_page == [row["name"] for row in in_api] == [row["name"] for row in exported] == ["Alfa", "Beta"]
    assert client.get("/api/v1/members?group=nowhere").status_code == 422


@pytest.mark.parametrize(
    ("offer", "group"),
    [
        ("Statybinių skiedinių gamyba", "tekstile-maistas-chemija"),
        ("Gipso gaminiai statybinėms reikmėms", "tekstile-maistas-chemija"),
        ("Santechnikos gaminių gamyba", "tekstile-maistas-chemija"),
        ("Statybos mašinų gamyba", "masinos-ir-irankiai"),
    ],
)
def test_a_maker_of_things_for_building_is_listed_only_by_what_it_makes(client, db, offer, group):
    factories.member("Alfa", offers=[offer])
    listed = [slug for slug in TagGroup.objects.values_list("slug", flat=True) if in_group(client, slug)]
    assert listed == [group]


@pytest.mark.parametrize("offer", ["laivų statyba", "valčių priekabos", "automobilių dalys"])
def test_vehicles_are_a_group_of_their_own(client, db, offer):
    factories.member("Alfa", offers=[offer])
    assert (in_group(client, "transporto-priemones"), in_group(client, "masinos-ir-irankiai")) == (1, 0)


def in_group(client, slug) -> int:
    return client.get(f"/api/v1/members?group={slug}").json()["count"]


def test_only_groups_with_members_lead_into_the_directory_and_out_of_an_empty_search(client, members):
    for path in ("/nariai/", "/nariai/?q=qwxkjh"):
        page = client.get(path)
        groups = [(group.slug, count) for group, count in page.context["groups"]]
        assert groups == [(METAL, 2), ("pavirsiu-apdorojimas", 1)]
        assert f'href="/nariai/?group={METAL}"' in markup(page)


def test_within_a_group_its_own_offers_narrow_the_list_down(client, members):
    assert client.get(f"/nariai/?group={METAL}").context["offers"] == [
        ("CNC frezavimas", f"/nariai/?group={METAL}&offers=CNC+frezavimas"),
        ("mechaninis apdirbimas", f"/nariai/?group={METAL}&offers=mechaninis+apdirbimas"),
    ]
    for _number in range(SMALL_DIRECTORY_MAX):
        factories.member()
    context = client.get(f"/nariai/?group={METAL}").context
    assert "offers" not in context
    counts = {each.name: dict(each.counts) for each in context["filters"]}
    assert counts["group"] == {METAL: 2, "pavirsiu-apdorojimas": 1}
    assert counts["offers"] == {"CNC frezavimas": 1, "mechaninis apdirbimas": 1}


@pytest.mark.django_db
def test_without_groups_the_offers_lead_into_the_directory(client):
    factories.member(offers=["žvakės"])
    factories.member(offers=["žvakės", "vaškas"])
    assert client.get("/nariai/").context["offers"] == [("žvakės", "/nariai/?offers=%C5%BEvak%C4%97s")]


def test_a_narrower_offer_meets_a_broader_need_and_says_how(members):
    def reasons(partners) -> list[tuple[str, str]]:
        return [(partner.member.name, partner.shared_tags) for partner in partners]

    customers = [("Beta", "CNC frezavimas"), ("Gama", "mechaninis apdirbimas (CNC frezavimas)")]
    assert reasons(find_potential_partners(members["Alfa"], 5).customers) == customers
    assert sorted(reasons(find_potential_customers([members["Alfa"]], 5).partners)) == customers
    assert reasons(find_potential_partners(members["Gama"], 5).suppliers) == [
        ("Alfa", "CNC frezavimas (mechaninis apdirbimas)"),
        ("Beta", "mechaninis apdirbimas"),
    ]


def test_offers_that_meet_the_same_need_name_it_once(db):
    factories.member(offers=["CNC frezavimas", "mechaninis apdirbimas", "tekinimas"])
    [supplier] = find_potential_partners(factories.member(seeks=["mechaninis apdirbimas"]), 5).suppliers
    assert supplier.shared_tags == "mechaninis apdirbimas; CNC frezavimas, tekinimas (mechaninis apdirbimas)"


def test_offers_that_meet_the_same_two_needs_share_their_brackets(db):
    factories.member(offers=["varpų derinimas", "bokšto varpų derinimas"])
    buyer = factories.member(seeks=["senų bokšto varpų derinimas", "didelių bokšto varpų derinimas"])
    [supplier] = find_potential_partners(buyer, 5).suppliers
    assert supplier.shared_tags.startswith("varpų derinimas, bokšto varpų derinimas (senų bokšto varpų derinimas, ")


def test_a_need_in_other_words_is_met_and_only_the_partners_that_are_shown_are_loaded(members):
    factories.member("Zeta", seeks=["frezavimo CNC darbai", "dažymas milteliais", "žvakės"])
    with patch.object(Member, "__init__", autospec=True, side_effect=Member.__init__) as loading:
        [partner] = find_potential_partners(members["Alfa"], 1).customers
    assert (partner.member.name, loading.call_count) == ("Zeta", 1)
    assert "frezavimo CNC darbai (CNC frezavimas)" in partner.shared_tags


def test_the_table_names_a_supplier_with_the_offer_that_covers_the_need(client, members):
    rows = client.get(f"/nariai/?view=matches&group={METAL}").context["page_obj"]
    assert {
        row.tag.value: [(each.member.name, each.shared_tags) for each in row.suppliers_cell.named] for row in rows
    } == {
        "mechaninis apdirbimas": [("Beta", ""), ("Alfa", "CNC frezavimas")],
        "CNC frezavimas": [("Alfa", "")],
    }
