"""Tests that a person gets only one place, and that erasing a person keeps their colleagues' places."""

from io import StringIO

import pytest
from django.core.management import call_command

from members.models import Representative
from members.privacy.erasure import anonymise
from news.events import registering
from news.events.registering import RegistrationRefused
from news.models import Registration
from news.respondents import Respondent
from tests.support import factories
from tests.support.news.registrations import mails, register, subjects

pytestmark = pytest.mark.django_db
PAGE = "/naujienos/mokymai/"


@pytest.fixture
def aedilis(db):
    """Create a member whose representatives are Rūta Žilė and Jonas Bitė."""
    member = factories.member("Aedilis")
    for who, first_name, last_name in (("ruta", "Rūta", "Žilė"), ("jonas", "Jonas", "Bitė")):
        user = factories.person(f"{who}@example.org", first_name=first_name, last_name=last_name)
        Representative.objects.create(member=member, user=user, role="editor")
    return member


def listed(event) -> list[tuple[str, str]]:
    return list(event.registrations.listed().values_list("name", "email"))


def log_in(client, who: str):
    client.force_login(Respondent(f"{who}@example.org").account())
    return client


@pytest.mark.parametrize("typed", ["Rūta Žilė", "ruta zile", "ŽILĖ Rūta", "Rūta-Žilė."])
@pytest.mark.parametrize("added_as", ["member", "UAB „Aedilis“", ""])
def test_whom_the_coordinator_added_keeps_that_place_and_gets_its_emails(aedilis, typed, added_as):
    event = factories.event(online_url="https://meet.example.org/a")
    origin = {"member": aedilis} if added_as == "member" else {"organisation": added_as}
    registering.add_by_hand(event, Registration(name="Rūta Žilė", **origin))

    assert register(event, "ruta", typed) == []

    assert listed(event) == [("Rūta Žilė", "ruta@example.org")]
    assert "https://meet.example.org/a" in mails("ruta")[0].text


def test_whom_a_colleague_registered_sees_it_and_keeps_that_place(aedilis, client):
    event = factories.event(places=2)
    register(event, "jonas", "Jonas Bitė", "Ruta Zile")
    page = log_in(client, "ruta").get(PAGE)
    assert [row.name for row in page.context["colleagues"]] == ["Jonas Bitė", "Ruta Zile"]
    assert "Jūs jau esate sąraše." in page.text

    answer = client.post("/renginiai/mokymai/registracija/", {"names": "Rūta Žilė\nJonas Bitė"}, follow=True)

    assert "Registracija patvirtinta: Ruta Zile." in answer.text
    assert "Jau yra sąraše: Jonas Bitė." in answer.text
    assert listed(event) == [("Jonas Bitė", "jonas@example.org"), ("Ruta Zile", "ruta@example.org")]


def test_neither_a_colleague_nor_the_coordinator_adds_her_again(aedilis):
    event = factories.event()
    register(event, "ruta", "Rūta Žilė")
    assert register(event, "jonas", "Ruta Zile") == []
    with pytest.raises(RegistrationRefused, match="jau yra sąraše"):
        registering.add_by_hand(event, Registration(name="Žilė Rūta", member=aedilis))
    assert (listed(event), subjects("jonas")) == ([("Rūta Žilė", "ruta@example.org")], [])


@pytest.mark.parametrize("added_as", ["member", "Aedilis", "Kita firma", ""])
@pytest.mark.parametrize("who", ["svetimas", "beta"])
def test_a_stranger_does_not_take_over_a_registration_without_an_address(aedilis, added_as, who):
    factories.member("Beta", contact_email="beta@example.org")
    event = factories.event()
    origin = {"member": aedilis} if added_as == "member" else {"organisation": added_as}
    hers = registering.add_by_hand(event, Registration(name="Eglė Eglaitė", **origin))
    registering.register(event, Respondent(f"{who}@example.org"), ["Eglė Eglaitė"], "lt", hers.comes_from)
    hers.refresh_from_db()
    assert hers.email == ""


def test_a_representative_gets_the_place_that_was_taken_in_her_name_as_a_guest(aedilis):
    event = factories.event()
    registering.register(event, Respondent("namai@example.org"), ["Rūta Žilė"], "lt", "Aedilis")
    register(event, "ruta", "Rūta Žilė")
    assert listed(event) == [("Rūta Žilė", "ruta@example.org")]


def test_a_name_that_is_typed_twice_gets_one_place():
    assert len(register(factories.event(), "ona", "Rūta Žilė", "Ruta Zile", "Žilė Rūta")) == 1


def test_a_namesake_from_elsewhere_gets_a_place_and_sees_no_other_name(aedilis, client):
    event = factories.event()
    register(event, "jonas", "Jonas Bitė", "Rūta Žilė")
    factories.member("Beta", contact_email="beta@example.org")
    factories.person("beta@example.org")
    assert len(register(event, "beta", "Rūta Žilė")) == 1
    assert len(register(event, "svecias", "Rūta Žilė")) == 1
    assert "Jonas Bitė" not in log_in(client, "beta").get(PAGE).text


@pytest.mark.parametrize("own_name", ["Rūta Žilė", "R. Zile", "Rūta"])
def test_erasing_a_person_leaves_the_places_of_their_colleagues(desk, own_name):
    ruta = factories.person("r@example.org", first_name="Rūta", last_name="Žilė")
    event = factories.event(places=3)
    register(event, "r", "Rūta Petraitė", own_name, "Jonas Bitė")
    register(event, "petras")
    preview = desk.get(f"/admin/members/user/{ruta.pk}/anonymise/").text
    assert "laiškų apie jį nebegaus: Rūta Petraitė, Jonas Bitė." in preview

    anonymise(ruta)

    assert list(event.registrations.values_list("name", "email", "status")) == [
        ("Rūta Petraitė", "", "coming"),
        ("", "", "cancelled"),
        ("Jonas Bitė", "", "coming"),
        ("Petras", "petras@example.org", "coming"),
    ]


@pytest.mark.parametrize(("typed", "is_hers"), [("Onutė Onaitė", True), ("Ona Petrienė", True), ("Eglė Onaitė", False)])
def test_a_pet_name_or_another_surname_is_erased_too(typed, is_hers):
    ona = factories.person("o@example.org", first_name="Ona", last_name="Onaitė")
    event = factories.event()
    register(event, "o", "Jonas Bitė", typed)
    anonymise(ona)
    assert ((typed, "") not in listed(event), ("Jonas Bitė", "") in listed(event)) == (is_hers, True)


def test_a_guest_whose_name_is_unknown_is_taken_to_have_registered_first():
    event = factories.event()
    register(event, "info", "Ona Onaitė", "Jonas Bitė")
    call_command("forget", "info@example.org", stdout=StringIO())
    assert listed(event) == [("Jonas Bitė", "")]
