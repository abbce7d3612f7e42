"""Tests of lists with a director and a contact person in each row."""

import pytest

from cluster_portal.desk.models import Note
from members.models import Member
from tests.support.forms import filled_in
from tests.support.members.import_export import PAGE, choose, press, preview

pytestmark = pytest.mark.django_db
WARNING = "balsuos nario vardu"


@pytest.mark.parametrize(
    ("titles", "cells", "address"),
    [
        ("Vadovas;Kontaktinis asmuo;El. paštas", "Jonas;Ona;ona@a.lt", "ona@a.lt"),
        ("Vadovas;El. paštas;Kontaktinis asmuo;El. paštas", "Jonas;jonas@a.lt;Ona;ona@a.lt", "ona@a.lt"),
        ("Contact;Email;CEO;Email", "Ona;ona@a.lt;Jonas;jonas@a.lt", "ona@a.lt"),
        ("Atstovas;Vadovas;El. paštas;Kontaktinio asmens el. paštas", "Ona;Jonas;jonas@a.lt;ona@a.lt", "ona@a.lt"),
        ("El. paštas;Direktorius (-ė);Kontaktinis asmuo", "info@a.lt;Jonas;Ona", "info@a.lt"),
        ("Kontaktinis asmuo;Direktorė;El. paštas", "Ona;Rūta;info@a.lt", "info@a.lt"),
        ("Vadovas (vardas, pareigos);El. paštas;Atstovas;El. paštas", "Jonas;jonas@a.lt;Ona;ona@a.lt", "ona@a.lt"),
    ],
)
def test_the_contact_person_is_proposed_with_their_own_address_or_the_only_one(desk, titles, cells, address):
    page = preview(desk, f"Pavadinimas;{titles}\nUAB Alfa;{cells}\n")
    assert WARNING in page.text
    press(desk, page)
    assert Member.objects.values_list("contact_name", "contact_email").get() == ("Ona", address)


def test_the_director_can_be_chosen_and_the_contact_person_becomes_a_note(desk):
    page = choose(desk, "Pavadinimas;Vadovas;Vadovo el. paštas;Atstovas;El. paštas\nUAB Alfa;Jonas;j@a.lt;Ona;o@a.lt\n")
    assert WARNING in page.text
    chosen = {"1": "contact_name", "2": "contact_email", "3": "", "4": "", "keeps_rest": "on", "match": ""}
    page = desk.post(PAGE, filled_in(page) | chosen, follow=True)
    assert "Jonas (j@a.lt)" in page.text
    press(desk, page)
    assert Note.objects.get().text == "Atstovas: Ona\nEl. paštas: o@a.lt"


def test_a_mistake_in_changing_the_columns_is_shown_with_what_was_chosen(desk):
    preview(desk, "Pavadinimas;Vadovas;Atstovas\nUAB Alfa;Jonas;Ona\n")
    page = desk.post(PAGE, filled_in(desk.get(f"{PAGE}?columns")) | {"1": "contact_name", "match": ""})
    assert "Tai nurodyta dviem stulpeliams." in page.text
    assert filled_in(page)["1"] == "contact_name"


def test_a_list_with_one_person_in_a_row_says_nothing_of_votes(desk):
    assert WARNING not in choose(desk, "Pavadinimas;Atstovas;Pareigos;Vadovo tel.\nUAB Alfa;Ona;vadovė;1\n").text
