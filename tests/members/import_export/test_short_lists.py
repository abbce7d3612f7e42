"""Tests of lists with two or three columns, whose rows have few cells to tell a member from a heading."""

import pytest

from members.models import Member
from tests.support.members.import_export import press, preview

pytestmark = pytest.mark.django_db


def import_list(desk, *rows: str) -> tuple[list[str], list[str]]:
    """Import the rows, and return the members' names and the texts of the rows that were left out."""
    page = press(desk, preview(desk, "\n".join(rows)))
    left_out = [text for _line, text in page.context["upload"].outcome["left_out"]]
    return list(Member.objects.order_by("pk").values_list("name", flat=True)), left_out


@pytest.mark.parametrize(
    "heading",
    [
        "Klasterio nariai;;",
        "Klasterio nariai;2026 m.;",
        "Sąrašas;Sąrašas;Sąrašas",
        "VšĮ Baldų klasteris;;\n;;2026-11-05",
        "Klasterio nariai;;\nParengė:;Ona Onaitė;2026-11-05",
    ],
)
def test_a_heading_above_the_titles_changes_nothing(desk, heading):
    rows = ["Pavadinimas;Sritis;Paslaugos", "Alfa;Metalas;Tekinimas, frezavimas", "Beta;Mediena;Pjovimas"]
    assert import_list(desk, heading, *rows) == (["Alfa", "Beta"], [])
    assert Member.objects.get(name="Alfa").offers == ["Tekinimas", "frezavimas"]


@pytest.mark.parametrize("top", ["Pavadinimas;Kas tai\nAlfa;Mokykla", "Pavadinimas;\nAlfa;", "UAB Alfa;301844044"])
def test_a_value_that_could_be_a_title_hides_no_rows_above_it(desk, top):
    assert import_list(desk, top, "Beta;Įmonė", "Gama;Įmonė")[0] == ["Alfa", "Beta", "Gama"]


def test_a_numbered_name_is_a_member_and_a_heading_is_none(desk):
    rows = ["Nr.;Pavadinimas;Svetainė", "1;UAB Alfa;alfa.lt", ";Kaunas;", "2;UAB Beta;beta.lt", "3;Omikronas;"]
    assert import_list(desk, *rows, "4.;Mokslo įstaigos;") == (
        ["Alfa", "Beta", "Omikronas"],
        ["Kaunas", "Mokslo įstaigos"],
    )


def test_numbered_brands_need_no_legal_form_and_no_other_cell(desk):
    rows = ["Nr.;Pavadinimas;Svetainė", "1;Alfa;alfa.lt", "2;Beta;", "3;Gama;gama.lt", "4;Delta;delta.lt"]
    assert import_list(desk, *rows) == (["Alfa", "Beta", "Gama", "Delta"], [])


def test_the_numbered_groups_of_a_list_are_no_members(desk):
    rows = ["Nr.;Pavadinimas;Svetainė", "1.;Gamyba;", "1.1.;UAB Alfa;alfa.lt", "2.;Baldai;", "2.1.;UAB Beta;beta.lt"]
    assert import_list(desk, *rows) == (["Alfa", "Beta"], ["Gamyba", "Baldai"])
