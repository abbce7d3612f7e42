"""A browser test of the cluster's own questions, from the settings to a submitted application."""

import pytest
from playwright.sync_api import expect

from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.journeys.trial import fill
from tests.support import factories
from tests.support.applications.own_questions import WORDS
from tests.support.uploads import PDF

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_the_coordinator_asks_and_an_applicant_answers_on_a_phone(person, applicant, coordinator):
    desk = person(coordinator.email)
    hand = Hand(desk)
    desk.goto("/admin/settings/")
    hand.press("link", "Narių priėmimo tvarka")
    hand.press("link", "Klausimai pareiškėjams")
    for kind, words in WORDS.items():
        hand.press("link", "Naujas klausimas pareiškėjams")
        desk.check(f"[name=kind][value={kind}]")
        expect(desk.locator("[name=options_lt]")).to_be_visible(visible=kind == "choice")
        fill(desk, **words)
        desk.check("[name=is_required]")
        hand.press("button", "Išsaugoti")

    phone = person(applicant.email, 360)
    phone.goto(f"/prasymai/{factories.application(applicant).pk}/questions/")
    assert faults(phone) == []
    # A browser refuses an autosave of this size, so the file must stay out of it.
    extract = {"name": "išrašas.pdf", "mimeType": "application/pdf", "buffer": PDF + bytes(100_000)}
    with phone.expect_response("**/questions/"):
        phone.get_by_label("Registro išrašas").set_input_files(extract)
    expect(phone.locator("[data-kept]")).to_contain_text("neišsaugota")
    phone.get_by_label("rekomenduoja").fill("Alfa ir Beta")
    phone.get_by_label("1–5 mln. €").check()
    phone.get_by_label("Laikysimės įstatų").check()
    phone.get_by_role("button", name="Išsaugoti ir tęsti", exact=True).click()
    phone.check("[name=consent]")
    phone.get_by_role("button", name="Pateikti prašymą").click()
    expect(phone.locator(".status-submitted")).to_be_visible()
    expect(phone.get_by_role("link", name="išrašas.pdf")).to_be_visible()
