"""Tests of the directory pages and of the form in which a member edits its details."""

import pytest
from django.core.paginator import Paginator

from members.directory.query import PAGE_SIZE, DirectoryQuery
from members.models import Area, Member, Representative
from tests.support import factories

pytestmark = pytest.mark.django_db


def names(client, query: str, **extra) -> list[str]:
    return [card.member.name for card in client.get(f"/nariai/{query}", **extra).context["cards"]]


@pytest.fixture
def three(db):
    areas = list(Area.objects.all())
    one = factories.member("Alfa", municipality_id="LT-25", offers=["LED"], seeks=["plienas"], joined_on="2020-05-01")
    two = factories.member("Beta", kind="institution", municipality_id="LT-15", joined_on="2024-05-01")
    three = factories.member("Gama", kind="other", offers=["LED", "optika"])
    one.areas.set(areas[:2])
    two.areas.set(areas[1:3])
    factories.member("Buvusi", status="former")
    factories.member("Sustabdyta", status="suspended")
    return one, two, three


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("", ["Alfa", "Beta", "Gama"]),
        ("?sort=joined", ["Beta", "Alfa", "Gama"]),
        ("?kind=company", ["Alfa"]),
        ("?kind=company&kind=other", ["Alfa", "Gama"]),
        ("?municipality=LT-25", ["Alfa"]),
        ("?municipality=Marijampolė&municipality=lt-15", ["Alfa", "Beta"]),
        ("?area=informacija-ir-komunikacija", ["Alfa"]),
        ("?area=bendradarbiavimas", ["Alfa", "Beta"]),
        ("?offers=LED", ["Alfa", "Gama"]),
        ("?offers=LED&seeks=plienas", ["Alfa"]),
        ("?offers=optika&offers=", ["Gama"]),
        ("?q=beta&kind=company", []),
    ],
)
def test_filters_and_sorting(client, three, query, expected):
    assert names(client, query) == expected


@pytest.mark.parametrize(
    "query",
    [
        "?page=0",
        "?page=-1",
        "?page=x",
        "?page=" + "9" * 5000,
        "?q=%00",
        "?q=%ff%fe",
        "?area=%00",
        "?kind=x",
        "?sort=x",
        "?municipality=nowhere",
        "?offers=%00",
        "?seeks=" + "x" * 4000,
        "?" + "area=a&" * 500,
        "?q=" + "a+" * 4000,
    ],
)
def test_garbage_in_the_address_is_answered_readably(client, three, query):
    assert client.get(f"/nariai/{query}").status_code == 200


@pytest.mark.parametrize(
    ("name", "title"),
    [
        ("area", "Interesai klasteryje"),
        ("kind", "Organizacijos tipas"),
        ("role", "Vaidmuo klasteryje"),
        ("county", "Vieta"),
        ("municipality", "Savivaldybė"),
        ("sort", "Rikiuoti"),
        ("view", "Peržiūros būdai"),
    ],
)
def test_unknown_value_is_told_with_the_filters_name(client, three, name, title):
    assert f"Reikšmės „niekur“ nėra ({title})." in client.get(f"/nariai/?{name}=niekur").content.decode()


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("suvirinimas", ["Robotai", "Virintojai"]),
        ("dažyti", ["Dažytojai"]),
        ("milteliniai dažai", ["Dažytojai"]),
        ("metalo dažymas", ["Dažytojai", "Virintojai"]),
        ("matuoti", ["Matuotojai"]),
        ("⑴ ‘:*", []),
        ("suvirinimas&kind=institution", []),
    ],
)
def test_where_nobody_has_all_the_words_those_with_words_of_the_same_roots_are_the_nearest(client, query, expected):
    factories.member("Robotai", summary_lt="Robotai, kurie suvirina.")
    factories.member("Virintojai", offers=["metalinių rėmų gamyba", "suvirinti rėmai"])
    factories.member("Dažytojai", summary_lt="Miltelinis dažymas.")
    factories.member("Matuotojai", offers=["matavimo paslaugos"])
    assert names(client, f"?q={query}") == expected


def test_up_to_60_members_are_one_page_but_the_api_and_longer_lists_have_24(client):
    for number in range(60):
        factories.member(f"Narys {number:02}")
    assert len(names(client, "")) == 60
    assert len(client.get("/api/v1/members").json()["results"]) == 24
    factories.member("Žiedas", kind="other")
    assert [len(names(client, query)) for query in ("", "?page=3", "?kind=company")] == [24, 13, 60]


def test_anonymous_pages_set_no_cookie(client, three):
    assert not client.get("/nariai/").cookies
    assert not client.get("/nariai/alfa/").cookies


@pytest.mark.parametrize(("slug", "status"), [("alfa", 200), ("buvusi", 410), ("sustabdyta", 410), ("nera", 404)])
def test_only_active_members_have_a_page(client, three, slug, status):
    assert client.get(f"/nariai/{slug}/").status_code == status


def test_the_state_is_an_address():
    wanted = DirectoryQuery(q=" led  x ", kind=["company", "other"], sort="name")
    assert wanted.query_string() == "?q=led+x&kind=company&kind=other&sort=name"
    assert wanted.query_string(without=("kind", "other"), sort="") == "?q=led+x&kind=company"
    assert Paginator(wanted.members, PAGE_SIZE).count == 0


@pytest.fixture
def owner(client, three):
    person = factories.person()
    Representative.objects.create(member=three[0], user=person, role="owner")
    client.force_login(person)
    return person


def test_the_owner_edits_the_page(client, owner):
    response = client.post(
        "/mano-organizacija/alfa/",
        {"summary_lt": "Nauja santrauka.", "offers": "LED\n led\nstiklo  pjovimas", "seeks": ""},
    )
    assert response.status_code == 302
    member = Member.objects.get(slug="alfa")
    assert (member.summary_lt, member.offers, member.seeks) == ("Nauja santrauka.", ["LED", "stiklo pjovimas"], [])


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("offers", ",".join(f"t{number}" for number in range(13))),
        ("seeks", "x" * 61),
        ("website", "javascript:alert(1)"),
        ("website", "java\tscript:alert(1)//a.lt"),
        ("website", "ftp://a.lt"),
        ("website", "data:text/html,a.lt"),
        ("email", "nobody"),
        ("summary_lt", "x" * 201),
    ],
)
def test_wrong_input_is_told_beside_its_field(client, owner, field, value):
    response = client.post("/mano-organizacija/alfa/", {field: value})
    assert (response.status_code, list(response.context["form"].errors)) == (200, [field])


def test_others_may_not_edit(client, three):
    client.force_login(factories.person())
    assert [client.get(page).status_code for page in ("/mano-organizacija/", "/mano-organizacija/alfa/")] == [403, 403]
