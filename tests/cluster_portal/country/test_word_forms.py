"""Tests of finding typed words in texts that have no search index."""

from itertools import permutations

import pytest
from django.contrib.contenttypes.models import ContentType
from django.db.models import Value

from cluster_portal.country.lt.word_forms import search_filter

pytestmark = pytest.mark.django_db


def finds(typed, text):
    return ContentType.objects.filter(search_filter(typed, Value(text))).exists()


@pytest.mark.parametrize(
    "forms",
    [
        "narys nario nariui narį nariai narių nariams nariais",
        "narystė narystės narystei narystėje",
        "mokestis mokesčio mokestį mokesčiai mokescius",
        "vamzdis vamzdžio vamzdžiuose",
        "skola skolos skolą skoloms skolomis",
        "šalis šalies šalyje šalims",
        "priminimas priminimo priminimams",
        "viešoji viešosios viešųjų viešasis viešojo viešieji",
        "naujas naujame naujiems",
        "Vilnius Vilniaus Vilniuje",
        "Ona Onos Onai",
        "Jonaitis Jonaičio Jonaičiui",
        "vote votes voted voting",
        "fee fees",
        "task tasks",
    ],
)
def test_each_form_of_a_word_finds_the_others(forms):
    assert [(typed, text) for typed, text in permutations(forms.split(), 2) if not finds(typed, f"Dėl {text}.")] == []


@pytest.mark.parametrize(
    ("typed", "text"),
    [
        ("Petraitis Jonas", "Jonas Petraitis"),
        ("J. Petraitis", "Petraitis, Jonas"),
        ("UAB „Šešupės staklės“", "Sesupes stakles"),
        ("noji alf", "Senoji Alfa"),
        ("Nowak Michał", "Michal Nowak"),
        ("Ona_Z@example.org", "ona_z@example.org"),
        ("2027-01-08", "iki 2027-01-08"),
        ("Иванов Андрей", "Иванов Андрей"),
        ("İzmir", "İzmir"),
        ("100 m²", "100 m²"),
        ("8 612 999", "+370 612 99999"),
        ("861234567", "8/612\N{NO-BREAK SPACE}34567"),
        ("suvirinti", "suvirinimas"),
    ],
)
def test_a_text_is_found_as_people_type_it(typed, text):
    assert finds(typed, text)


@pytest.mark.parametrize(
    "typed",
    [
        "+37037301234",
        "00370 37 301234",
        "(8-37) 30 12 34",
        "0 37 301 234",
        "8.37.30.12.34",
        "Tel. 8 37 301234, vid. 12",
        "+370 (0)37 301234",
        "301234",
    ],
)
def test_a_phone_is_found_in_any_spelling(typed):
    assert finds(typed, "+370 37 301234")
    assert not finds(typed, "+370 37 301243")


@pytest.mark.parametrize(
    ("typed", "text"),
    [
        ("Jonas", "Jonava"),
        ("Jonaitis", "Jonas"),
        ("ISO", "iš Kauno"),
        ("Ona", "Jonas"),
        ("logo", "log in"),
        ("Ona Petraitis", "Jonas Petraitis"),
        ("ona@alfa.lt", "Ona, UAB Alfa"),
        ("Alfa 12345", "Beta 12345"),
        ("a.*z", "abėcėlė"),
        ("%", "100 %"),
    ],
)
def test_another_text_is_not_found(typed, text):
    assert not finds(typed, text)
