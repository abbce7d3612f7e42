"""Tests of what becomes of the contact person's phone when a member's form changes that person."""

import pytest
from django.contrib.admin.models import LogEntry

from members.models import Member
from tests.support import factories
from tests.support.members.admin_forms import page, record, sent_back

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("in_english")]
PHONE = "+37061234567"


@pytest.fixture
def alfa():
    return factories.member("Alfa", contact_name="Ona Onaitė", contact_email="ona@alfa.example", contact_phone=PHONE)


def stored_contact(member: Member) -> tuple[str, str]:
    return Member.objects.values_list("contact_name", "contact_phone").get(pk=member.pk)


@pytest.mark.parametrize(
    ("name", "address"),
    [
        ("Jonas Jonaitis", "jonas@alfa.example"),
        ("Ona Petraitė", "petraite@alfa.example"),
        ("", "jonas@alfa.example"),
    ],
)
def test_a_new_contact_person_does_not_get_the_previous_ones_phone(desk, alfa, name, address):
    url = page("member_change", alfa.pk)
    asked = desk.post(url, record(desk, alfa, contact_name=name, contact_email=address))
    assert stored_contact(alfa) == ("Ona Onaitė", PHONE)
    assert "The previous contact person’s phone, +370 612 34567, will be removed." in asked.text

    desk.post(url, sent_back(asked))
    assert stored_contact(alfa) == (name, "")
    assert LogEntry.objects.filter(change_message__contains="phone").exists()


@pytest.mark.parametrize(("public", "is_named"), [("Ona Onaitė", True), ("Rūta Žilė", False), ("", False)])
def test_the_form_says_if_the_public_page_still_names_the_previous_person(desk, alfa, public, is_named):
    changes = {"contact_name": "Jonas Jonaitis", "contact_email": "jonas@alfa.example", "public_contact": public}
    asked = desk.post(page("member_change", alfa.pk), record(desk, alfa, **changes))
    assert ("The public page still names" in asked.text) == is_named


@pytest.mark.parametrize(
    "changes",
    [
        {"contact_name": "Onutė Petrienė"},
        {"contact_email": "onaite@alfa.example"},
        {"contact_name": "Jonas Jonaitis", "contact_phone": "+37060000001"},
    ],
)
def test_a_corrected_person_keeps_the_phone_and_a_typed_one_is_saved(desk, alfa, changes):
    desk.post(page("member_change", alfa.pk), record(desk, alfa, **changes))
    assert stored_contact(alfa) == (changes.get("contact_name", "Ona Onaitė"), changes.get("contact_phone", PHONE))
