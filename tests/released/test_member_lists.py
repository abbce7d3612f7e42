"""Tests that the untidy member lists which a release has read are still read, with the right result."""

from pathlib import Path

import pytest

from members.models import Member
from tests.support.members.import_export import load

pytestmark = pytest.mark.django_db
LISTS = Path(__file__).parent / "member_lists"


def stored(*fields: str) -> list[tuple]:
    return list(Member.objects.values_list("name", *fields))


def test_an_item_that_is_too_long_is_split_at_its_commas_as_in_1_3_0(tmp_path):
    load(tmp_path, (LISTS / "commas-and-a-semicolon.csv").read_bytes())
    offers = ["tekinimas", "frezavimas", "suvirinimas", "lazerinis pjovimas", "lenkimas", "miltelinis dažymas"]
    seeks = [
        "dažymas",
        "plieno, aliuminio ir vario suvirinimas",
        "vamzdžiai iki 2,5 m",
        "cinkavimas (išskyrus karštąjį)",
    ]
    assert stored("offers", "seeks") == [("Alfa", offers, []), ("Beta", ["LED", "optika"], seeks)]


def test_an_item_that_fits_keeps_its_commas_as_in_1_4_0(tmp_path):
    load(tmp_path, (LISTS / "commas-within-offers.csv").read_bytes())
    assert stored("offers") == [
        ("Alfa", ["durys, langai ir vartai", "montavimas"]),
        ("Beta", ["metalo gaminiai, išskyrus mašinas"]),
    ]


@pytest.mark.parametrize(
    "cell",
    [
        "Metalo gaminių, išskyrus mašinas, stakles ir kitus įrenginius, gamyba",
        "Papuošalų, juvelyrinių, bižuterijos ir kitų panašių dirbinių gamyba\nGraviravimas",
    ],
)
def test_a_long_item_whose_parts_would_mean_something_else_is_refused(tmp_path, cell):
    _out, err = load(tmp_path, f'name;offers\nAlfa;"{cell}"')
    assert "column offers" in err
    assert stored() == []


def test_a_cell_that_names_no_language_of_emails_is_skipped_and_reported(tmp_path):
    _out, err = load(tmp_path, (LISTS / "spoken-languages.csv").read_bytes())
    assert stored("language", "employees") == [("Alfa", "lt", 12), ("Beta", "lt", 3), ("Gama", "en", 1250)]
    assert [line for line in err.splitlines() if "skipped" in line] == [
        "line 4, column language: “LT, EN” is not one of: lt, en. The cell was skipped.",
        "line 5, column language: “vokiečių” is not one of: lt, en. The cell was skipped.",
    ]
