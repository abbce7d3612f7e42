"""Tests of telling a person from their relatives."""

import pytest

from members.models import User
from members.people.names import names_somebody_else

ONA = User(first_name="Ona", last_name="Onaitė")


@pytest.mark.parametrize("typed", ["Rasa Onaitė", "Onaitė Odeta", "R. Onaitė", "Rasa Bitė"])
def test_another_first_name_is_another_person(typed):
    assert names_somebody_else(typed, ONA)


@pytest.mark.parametrize("typed", ["Ona Jonienė", "ONAITE Ona, vadovė", "O. Onaitė", "Onutė Onaitė", "Biuras", ""])
def test_another_surname_or_form_of_the_name_is_not(typed):
    assert not names_somebody_else(typed, ONA)


@pytest.mark.parametrize("first_name", ["Dr. Ona", "Marija Ona"])
def test_a_title_or_an_unused_first_name_decides_nothing(first_name):
    user = User(first_name=first_name, last_name="Onaitė")
    assert not names_somebody_else("Ona Onaitė", user)
    assert names_somebody_else("Dr. Rasa Bitė", user)


@pytest.mark.parametrize(
    ("one", "other", "differ"),
    [
        ("Marius", "Martynas", True),
        ("Mariaus", "Markas", True),
        ("Lina", "Linda", True),
        ("Rasa", "Rasma", True),
        ("Lina", "Linas", True),
        ("Mariutė", "Rasa", True),
        ("Marija", "Marius", True),
        ("Anna", "Andrius", True),
        ("Maite", "Rasa", True),
        ("Lina", "Linos", False),
        ("Ana", "Anna", False),
        ("Sergej", "Sergei", False),
        ("Sergej", "Sergejus", False),
        ("Marija", "Maria", False),
        ("Marija", "Marytė", False),
        ("Jonas", "J.", False),
        ("Algis", "Algirdas", False),
        ("Marius", "M.", False),
        ("Marius", "Mariaus", False),
        ("Marius", "Mariui", False),
        ("Marius", "Mariukas", False),
        ("Šarūnas", "Sarunui", False),
        ("Vytautas", "Vytas", False),
    ],
)
def test_first_names_that_begin_alike_are_compared_by_their_stems(one, other, differ):
    for typed, own in [(one, other), (other, one)]:
        assert names_somebody_else(f"{typed} Bitė", User(first_name=own, last_name="Bitė")) == differ


@pytest.mark.parametrize("surname", ["Onaitė", "Kazlauskienė", "Stankevičiūtė", "Petrova"])
def test_a_surname_in_the_place_of_the_first_name_decides_nothing(surname):
    user = User(first_name=surname, last_name="Ona")
    assert names_somebody_else(f"Rasa {surname}", user)
    assert not names_somebody_else("Ona Jonienė", user)
