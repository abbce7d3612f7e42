"""Tests of the directory's filters, table of offers and needs, and map, with many members and with few."""

import random
import re

import pytest
from django.db import connection
from django.http import QueryDict
from django.test.utils import CaptureQueriesContext

from members.directory.offers_and_needs import tags_by_frequency
from members.directory.query import DirectoryQuery
from members.directory.views import SMALL_DIRECTORY_MAX
from members.models import Area, Tag, TagGroup
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


@pytest.fixture
def sidebar(monkeypatch):
    """Let a directory of two members count as a large one."""
    monkeypatch.setattr("members.directory.views.SMALL_DIRECTORY_MAX", 1)


@pytest.fixture
def mixed():
    """Create forty varied members from a fixed random seed."""
    chance = random.Random(5)
    areas = list(Area.objects.all()[:3])
    for number in range(40):
        member = factories.member(
            f"Narys {number:02}",
            kind=chance.choice(["company", "institution", "other"]),
            is_founder=chance.random() < 0.2,
            municipality_id=chance.choice([None, "LT-25", "LT-15", "LT-16", "LT-57"]),
            offers=chance.sample(["LED", "optika", "plienas"], chance.randint(0, 2)),
            seeks=chance.sample(["LED", "optika", "plienas"], chance.randint(0, 2)),
            summary_lt=chance.choice(["Gamyba.", "Prekyba."]),
        )
        member.areas.set(chance.sample(areas, chance.randint(0, 3)))
    factories.member("Buvęs", status="former", offers=["LED"])


FACETS = {"municipality": "place", "county": "place"}


def test_each_choice_leads_to_members_and_no_other_does(client, mixed, sidebar):
    """A filter offers exactly the values that would find members if they replaced its current selection."""
    for query in (
        "",
        "?q=gamyba",
        "?kind=other",
        "?municipality=LT-15&offers=LED",
        "?kind=company&role=founder&seeks=optika",
    ):
        params = QueryDict(query.removeprefix("?"))
        filters = client.get(f"/nariai/{query}").context["filters"]
        assert filters
        for each in filters:
            offered = {choice.value for choice in each.choices}
            for value in {*offered, "LED", "optika", "plienas", "LT-25", "LT-57", "company", "institution"}:
                instead = params.copy()
                for name in params:
                    if FACETS.get(name, name) == FACETS.get(each.name, each.name):
                        del instead[name]
                instead.appendlist(each.name, value)
                wanted = DirectoryQuery.from_params(instead)
                leads = value in each.chosen or (not wanted.errors and wanted.members.exists())
                assert (query, each.name, value, value in offered) == (query, each.name, value, leads)


def test_a_few_members_have_no_filters_map_or_order_and_what_an_address_chooses_stays(client):
    factories.member("Alfa", offers=["LED"], municipality_id="LT-25")
    factories.member("Beta", municipality_id="LT-15")
    page = client.get("/nariai/?municipality=LT-25")
    assert (page.context["filters"], page.context["sorts"], len(page.context["views"])) == ([], [], 1)
    assert [card.member.name for card in page.context["cards"]] == ["Alfa"]
    assert '<input type="hidden" name="municipality" value="LT-25">' in markup(page)
    for _number in range(SMALL_DIRECTORY_MAX):
        factories.member()
    context = client.get("/nariai/").context
    assert ([each.name for each in context["filters"]], len(context["views"])) == (["municipality"], 1)


def test_a_small_directory_links_to_the_places_of_its_list(client, monkeypatch):
    for code in ("LT-25", "LT-15", "LT-15", None):
        factories.member(offers=["LED"], municipality_id=code)
    factories.member(municipality_id="LT-57")
    page = client.get("/en/members/?offers=LED")
    assert page.context["places"] == [
        ("Kaunas City", 2, "/en/members/?municipality=LT-15&offers=LED"),
        ("Marijampolė", 1, "/en/members/?municipality=LT-25&offers=LED"),
    ]
    assert "By place" in page.text
    # One place leaves no choice, and the map and the sidebar have the places already.
    for query in ("?municipality=LT-15", "?view=map"):
        assert "By place" not in client.get(f"/en/members/{query}").text
    monkeypatch.setattr("members.directory.views.SMALL_DIRECTORY_MAX", 1)
    assert "By place" not in client.get("/en/members/").text


def test_the_map_is_offered_from_the_third_municipality(client):
    is_offered = []
    for code in (None, "LT-25", "LT-15", "LT-15", "LT-57"):
        factories.member(municipality_id=code)
        is_offered.append("view=map" in client.get("/nariai/").text)
    assert is_offered == [False, False, False, False, True]


def test_who_finds_nothing_asks_the_coordinator_for_it(client, coordinator):
    link = "/apie/rasyti/?q=stog%C5%B3%20dangos"
    assert f'href="{link}">Klausti koordinatoriaus' in markup(client.get("/nariai/?q=stogų+dangos"))
    page = client.get(link)
    assert page.context["form"]["subject"].value() == "Ieškome: stogų dangos"
    assert "gaus klasterio koordinatorius" in markup(page)


def test_of_equally_common_offers_those_looked_for_come_first():
    assert tags_by_frequency([["a", "b"], ["b", "c"]], [["c"]]) == ["b", "c", "a"]


def choices(client, query: str) -> list[tuple[str, bool]]:
    """Return the choices of the offers filter as (value, is ticked) pairs."""
    found = next(each for each in client.get(f"/nariai/{query}").context["filters"] if each.name == "offers")
    return [(choice.value, choice.value in found.chosen) for choice in found.choices]


def test_an_offer_of_one_member_is_a_filter_only_if_it_is_in_a_group_or_chosen(client, monkeypatch):
    factories.member(offers=["perukai", "nuoma"], kind="other")
    factories.member(offers=["garsas", "nuoma"])
    Tag.objects.get(name_lt="garsas").place(TagGroup.objects.create(slug="kinas", name_lt="Kinas"), [])
    for url in ("/", "/nariai/"):
        assert re.findall(r'class="tag" href="/nariai/\?offers=(\w+)', markup(client.get(url))) == ["nuoma", "garsas"]
    monkeypatch.setattr("members.directory.views.SMALL_DIRECTORY_MAX", 1)
    assert choices(client, "") == [("nuoma", False), ("garsas", False)]
    assert choices(client, "?kind=other&offers=perukai") == [("nuoma", False), ("perukai", True)]
    assert "ways-in" not in client.get("/nariai/").text


@pytest.mark.parametrize("side", ["offers", "seeks"])
def test_tags_with_the_same_english_name_are_one_filter_on_english_pages(client, sidebar, side):
    for names in (["lempos"], ["žibintai"], ["lempos", "žibintai"], []):
        factories.member(**{side: names})
    Tag.objects.get(name_lt="lempos").rename("lempos", "lamps")
    Tag.objects.get(name_lt="žibintai").rename("žibintai", "Lamps")
    for name in ("lempos", "žibintai"):
        found = client.get(f"/en/members/?{side}={name}").context
        assert (found["count"], [each.counts for each in found["filters"]]) == (3, [{name: 3}])
        assert client.get(f"/nariai/?{side}={name}").context["count"] == 2


def test_a_chosen_tag_stays_among_the_choices_past_the_most_frequent(client, sidebar):
    for number in range(40):
        factories.member(offers=[f"žyma {number:02}", f"žyma {39 - number:02}"])
    assert choices(client, "?offers=žyma+39") == [
        *((f"žyma {number:02}", False) for number in range(30)),
        ("žyma 39", True),
    ]
    assert choices(client, "?offers=žyma+39&offers=nieko&kind=other") == [("žyma 39", True), ("nieko", True)]


def test_as_many_queries_however_many_members(client):
    queries = [
        "",
        "?q=narys",
        "?q=nayrs",
        "?view=map",
        "?view=matches",
        "?page=2",
        "?q=narys&area=bendradarbiavimas&kind=company&role=member&county=LT-MR&municipality=LT-25&offers=led&seeks=led",
    ]
    addresses = [f"{language}{query}" for language in ("/nariai/", "/en/members/") for query in queries]
    like = {"municipality_id": "LT-25", "offers": ["LED"], "seeks": ["LED"]}

    def counts() -> dict[str, int]:
        found = {}
        for address in addresses:
            with CaptureQueriesContext(connection) as captured:
                assert client.get(address).status_code == 200
            found[address] = len(captured)
        return found

    for _few in range(SMALL_DIRECTORY_MAX + 1):
        factories.member(**like).areas.set(Area.objects.all()[:2])
    few = counts()
    for _more in range(40):
        factories.member(**like).areas.set(Area.objects.all()[:2])
    assert counts() == few
    assert max(few.values()) <= 16


def test_the_table_puts_offers_that_somebody_seeks_first(client):
    factories.member("A", offers=["medis", "LED"])
    factories.member("B", offers=["LED"], seeks=["plienas"])
    for number in range(8):
        factories.member(f"C{number}", seeks=["LED"])
    page = client.get("/nariai/?view=matches")
    rows = page.context["page_obj"].object_list
    assert [(row.tag.value, len(row.offers), len(row.seeks)) for row in rows] == [
        ("LED", 2, 8),
        ("medis", 1, 0),
        ("plienas", 0, 1),
    ]
    assert [member.name for member in rows[0].offers] == ["A", "B"]
    assert '<a href="/nariai/?seeks=LED">ir dar 2</a>' in markup(page)
    for page in ("9", "0", "x", "-1", "9" * 30, "٣"):
        assert len(client.get(f"/nariai/?view=matches&page={page}").context["page_obj"].object_list) == 3


def test_the_table_shows_who_seeks_what_it_is_filtered_by_beside_who_offers_it(client):
    factories.member("A", offers=["LED", "medis"], kind="company")
    factories.member("B", seeks=["LED", "plienas"], kind="institution")
    for query, count, words in (
        ("offers=LED", 1, ""),
        ("offers=plienas", 1, "kol kas niekas"),
        ("offers=medis&offers=LED", 2, "2 gaminiai ir paslaugos"),
        ("offers=LED&kind=company", 1, "nė vienas iš šių narių"),
        ("q=zzzz", 0, "Tokių narių nėra"),
    ):
        answer = client.get(f"/nariai/?view=matches&{query}")
        assert len(answer.context["page_obj"].object_list) == count
        assert words in answer.content.decode()
        if not words:
            [row] = answer.context["page_obj"].object_list
            assert (row.tag.value, row.supplier_customer_pair_count) == ("LED", 1)


def test_the_map_counts_members_and_leads_to_them(client):
    for place in ("LT-25", "LT-25", "LT-15"):
        factories.member(municipality_id=place, kind="other")
    factories.member(municipality_id="LT-57")
    response = client.get("/nariai/?view=map&kind=other&county=LT-MR")
    country = response.context["map"]
    assert len(country["places"]) == 60
    assert [(place["name"], place["count"], place["url"]) for place in country["peopled"]] == [
        ("Marijampolė", 2, "/nariai/?kind=other&municipality=LT-25"),
        ("Kauno miestas", 1, "/nariai/?kind=other&municipality=LT-15"),
    ]
    page = response.content.decode()
    assert "savivaldybės, tad" not in page
    assert 'aria-label="Marijampolė: 2 nariai"' in page
    assert page.count('<path class="level-') == 60


def test_tags_are_shown_in_the_language_of_the_page(client):
    factories.member("A", offers=["šviestuvai"])
    Tag.objects.get().rename("šviestuvai", "luminaires")
    assert "Luminaires" in client.get("/en/members/").content.decode()
    found = client.get("/en/members/?offers=Luminaires").context
    assert ([card.member.name for card in found["cards"]], found["chips"][0][0]) == (["A"], "offers: luminaires")


def test_the_map_says_that_some_members_have_no_place(client):
    factories.member(municipality_id="LT-25")
    factories.member()
    factories.member()
    assert "2 nariai nenurodė savivaldybės, tad žemėlapyje jų nėra." in client.get("/nariai/?view=map").content.decode()
    assert "2 members have not named their municipality" in client.get("/en/members/?view=map").content.decode()


def test_what_has_no_english_name_is_marked_as_lithuanian(client):
    factories.member("Alfa", offers=["žyma", "LED"], seeks=["kita"])
    factories.member("Beta", seeks=["žyma"], offers=["kita"])
    Tag.objects.get(name_lt="LED").rename("LED", "LED lights")
    pages = {
        path: markup(client.get(path))
        for path in (
            "/en/members/",
            "/en/members/?q=zyma",
            "/en/members/?view=matches",
            "/en/members/?offers=zyma",
            "/en/members/alfa/",
            "/nariai/?q=zyma",
            "/nariai/alfa/",
        )
    }
    unmarked = re.compile(r"(?<!lang=\"lt\")(?<!<mark)>(?:<mark>)?žyma")
    assert [path for path, page in pages.items() if path.startswith("/en/") and unmarked.search(page)] == []
    assert all('lang="lt"' in page for path, page in pages.items() if path.startswith("/en/"))
    assert [path for path, page in pages.items() if path.startswith("/nariai/") and 'lang="lt">žyma' in page] == []
    assert "LED lights" in pages["/en/members/"]


@pytest.mark.parametrize(
    ("path", "shown"),
    [
        ("/nariai/?q=sviestuvas", '<span class="tag"><mark>Šviestuvai</mark><span'),
        ("/en/members/?q=luminaire", '<span class="tag"><mark>Luminaires</mark><span'),
        ("/en/members/?q=sviestuvai", '<mark>Luminaires</mark> (<span lang="lt">šviestuvai</span>)'),
        ("/en/members/?q=steel", "Looking for: <mark>steel</mark>"),
        ("/en/members/?q=alfa", "Alfa</mark>"),
    ],
)
def test_a_card_tells_by_which_tag_it_was_found_in_the_language_of_the_page(client, path, shown):
    factories.member("Alfa", offers=["šviestuvai", "kita"], seeks=["plienas"])
    for name_lt, name_en in (("šviestuvai", "luminaires"), ("plienas", "steel")):
        Tag.objects.get(name_lt=name_lt).rename(name_lt, name_en)
    page = markup(client.get(path))
    assert shown in page
    assert ("Luminaires" in page) == ("/en/" in path)


def test_what_members_typed_stays_text_in_the_filters_and_on_the_cards(client):
    for number in range(SMALL_DIRECTORY_MAX + 1):
        factories.member(f"Narys {number}", offers=['"><i>led' if number % 2 else "plienas"], summary_lt="<i>led")
    for address in ("/nariai/", "/nariai/?q=led", "/en/members/?q=led"):
        page = markup(client.get(address))
        assert "<i>" not in page
        assert 'value="&quot;&gt;&lt;i&gt;led"' in page
