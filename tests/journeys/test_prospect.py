"""Browser test of a business card, from its entry on a phone to the page of the member that it becomes."""

import pytest
from playwright.sync_api import expect

from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_a_card_goes_through_a_note_a_task_and_an_application_to_the_member(person, coordinator, applicant, founders):
    phone = person(coordinator.email, 390, permissions=["clipboard-read", "clipboard-write"])
    hand = Hand(phone)
    phone.goto("/admin/applications/application/open/")
    hand.press("link", "Galimi nariai")
    hand.press("link", "Naujas galimas narys")
    phone.get_by_label("Organizacija").fill("Kita įmonė")
    phone.get_by_label("Kur susipažinote").fill("Paroda „Balttechnika“")
    hand.press("button", "Išsaugoti ir pridėti kitą")
    hand.said("Išsaugota: Kita įmonė")
    phone.get_by_label("Organizacija").fill("Šešupės staklės")
    phone.get_by_label("El. pašto adresas").fill(applicant.email)
    hand.press("button", "Išsaugoti")

    phone.get_by_label("Įrašykite vidinę pastabą").fill("Domisi bendru stendu.")
    hand.press("button", "Skambutis")
    phone.locator("#invitations summary").press("Enter")
    assert faults(phone, "prospect") == []
    hand.press("button", "Kopijuoti tekstą")
    expect(phone.get_by_role("button", name="Nukopijuota")).to_be_visible()
    assert "Paroda „Balttechnika“" in phone.evaluate("navigator.clipboard.readText()")
    phone.get_by_text("Daugiau", exact=True).click()
    hand.press("link", "Pridėti užduotį")
    phone.locator("[name=text]").fill("Paskambinti Mantui")
    hand.press("button", "Išsaugoti")
    hand.begin()
    expect(phone.get_by_role("link", name="Paskambinti Mantui")).to_be_visible()

    application = factories.approved(applicant, coordinator, founders)
    phone.goto(f"/admin/applications/application/{application.pk}/")
    expect(phone.locator("#timeline")).to_contain_text("Domisi bendru stendu.")
    hand.press("link", "Priimti į klasterį")
    expect(phone.get_by_text("„Šešupės staklės“ bus perkeltos į nario puslapį")).to_be_visible()
    hand.press("button", "Priimti nariu")
    application.refresh_from_db()
    phone.goto(f"/admin/members/member/{application.member_id}/")
    expect(phone.locator("#timeline")).to_contain_text("Domisi bendru stendu.")
    expect(phone.locator("#timeline")).to_contain_text("Paskambinti Mantui")
