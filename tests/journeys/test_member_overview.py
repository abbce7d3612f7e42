"""Browser test of finding a member's phone number at the desk, and of noting the call."""

import pytest
from playwright.sync_api import expect

from members.models import Representative
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_members_phone_number_is_two_presses_from_the_start_page(person, coordinator):
    member = factories.member("Lygi siūlė", contact_name="Ona Smilgytė", contact_phone="+37060000101")
    Representative.objects.create(member=member, user=factories.person(), role="owner")
    desk = person(coordinator.email)
    hand = Hand(desk)
    hand.begin()
    hand.press("link", "Nariai")
    hand.press("link", "Lygi siūlė")
    expect(desk.get_by_role("heading", name="Lygi siūlė")).to_be_visible()
    assert faults(desk, "overview") == []

    phone = person(coordinator.email, 390, java_script_enabled=False)
    phone.goto(desk.url)
    for page in (desk, phone):
        number = page.get_by_role("link", name="+370 600 00101")
        expect(number).to_have_attribute("href", "tel:+37060000101")
        for answer in (number, page.get_by_text("Aktyvus"), page.get_by_role("link", name="Rašyti", exact=True)):
            expect(answer).to_be_in_viewport(ratio=1)

    as_call = phone.get_by_role("button", name="Skambutis")
    expect(as_call).to_be_hidden()
    phone.get_by_label("Įrašykite vidinę pastabą").fill("Atsiųs brėžinius.")
    as_call.click()
    expect(phone.locator("#entry-1")).to_contain_text("Skambutis")
    expect(phone.locator("#entry-1")).to_contain_text("Atsiųs brėžinius.")
