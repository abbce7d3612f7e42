"""Tests of a list's column of categories, which the desk adds to the members' offers."""

import pytest

from members.import_export.categories import propose_category
from members.import_export.column_titles import match_titles_to_fields
from members.import_export.reading import MemberTable
from members.models import Area, Member, Tag
from tests.support import factories
from tests.support.markup import markup
from tests.support.members.import_export import load, press, preview

pytestmark = pytest.mark.django_db
REPEATED = ["Studija", "Studija", "Nuoma"]
SENTENCE = "Trys studijos: įgarsinimas, suvedimas."


@pytest.mark.parametrize(
    ("title", "cells", "proposed"),
    [
        ("Sritis", REPEATED, "category"),
        ("Veiklos sritys", REPEATED, "category"),
        ("Sektorius / Sector", ["Studija, nuoma", "Nuoma", ""], "category"),
        ("Kategorija pagal apyvartą", REPEATED, None),
        ("Mokesčio kategorija", REPEATED, None),
        ("Sritis", [*REPEATED, "Mokykla"], None),
        ("Sritis", ["Studija", "Studija"], None),
        ("Sritis", [f"{cell} " * 20 for cell in REPEATED], None),
        ("Sritys", ["Mugės, parodos", "Mugės, parodos", "Nuoma"], "areas"),
    ],
)
def test_short_values_that_mostly_repeat_are_proposed_unless_they_are_interests(title, cells, proposed):
    Area.objects.create(slug="muges", name_lt="Mugės, parodos")
    table = MemberTable([title], [(line, [cell]) for line, cell in enumerate(cells)])
    assert propose_category(table, match_titles_to_fields([title])) == [proposed]


def test_a_list_of_another_trade_gives_three_filters_and_keeps_its_sentences_on_the_cards(desk):
    categories = ["Studija"] * 15 + ["Nuoma"] * 10 + ["Mokykla"] * 5
    rows = "".join(f"UAB Narys {number};{category};{SENTENCE}\n" for number, category in enumerate(categories))
    press(desk, preview(desk, f"Pavadinimas;Sritis;Paslaugos\n{rows}"))
    page = desk.get("/nariai/?offers=Mokykla")
    assert [label for label, _url in desk.get("/nariai/").context["offers"]] == ["Studija", "Nuoma", "Mokykla"]
    assert page.text.count(SENTENCE) == 5


def test_a_category_is_added_once_and_replaces_no_offer(desk):
    full = [f"paslauga {number}" for number in range(12)]
    for name, offers in {"Alfa": ["garsas"], "Beta": full, "Gama": ["šviesa"]}.items():
        factories.member(name, offers=offers)
    content = "name;Sritis\nAlfa;Studija\nBeta;Studija\nGama;\nUAB Delta;Nuoma\n"
    page = preview(desk, content)
    assert "nebėra vietos: Beta" in markup(page)
    press(desk, page)
    stored = dict(Member.objects.values_list("name", "offers"))
    assert stored == {"Alfa": ["garsas", "Studija"], "Beta": full, "Gama": ["šviesa"], "Delta": ["Nuoma"]}
    Tag.objects.get(name_lt="Studija").rename("Kino studija", "")
    assert preview(desk, content).context["upload"].outcome["changes"] == []


def test_a_category_follows_the_offers_of_its_row_but_the_command_ignores_it(desk, tmp_path):
    content = "name;offers;Sritis\nUAB Alfa;garsas;Studija\nUAB Beta;;Studija\nUAB Gama;nuoma;Nuoma / Kursai.\n"
    offers = Member.objects.order_by("name").values_list("offers", flat=True)
    load(tmp_path, content)
    assert list(offers.all()) == [["garsas"], [], ["nuoma"]]
    Member.objects.filter(name="Beta").update(offers=["šviesa"])
    press(desk, preview(desk, content))
    assert list(offers.all()) == [["garsas", "Studija"], ["šviesa", "Studija"], ["nuoma", "Kursai"]]
