"""Browser test of the coordinator giving the members' texts their English."""

import pytest
from playwright.sync_api import expect

from tests.journeys.audit import faults
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_texts_are_copied_pasted_corrected_and_saved(person, coordinator):
    factories.member("Alfa", summary_lt="Gydykla.", offers=["masažai"])
    desk = person(coordinator.email, width=360, permissions=["clipboard-read", "clipboard-write"])
    desk.goto("/admin/members/member/translate/")
    desk.get_by_role("button", name="Kopijuoti tekstus").click()
    expect(desk.get_by_role("button", name="Nukopijuota")).to_be_visible()
    summary, _offer = desk.evaluate("navigator.clipboard.readText()").splitlines()
    desk.get_by_label("Čia įklijuokite vertimą").fill("Here it is:\n" + summary.replace("Gydykla", "A spa"))
    desk.get_by_role("button", name="Tęsti").press("Enter")
    desk.get_by_label("masažai").fill("massages")
    assert faults(desk) == []
    desk.get_by_role("button", name="Išsaugoti").click()
    expect(desk.get_by_text("Išsaugota vertimų: 2.")).to_be_visible()
