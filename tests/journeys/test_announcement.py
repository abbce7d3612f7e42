"""Browser tests of the two ways from an application to its announcement: by letter, and online with a logo."""

import pytest
from playwright.sync_api import expect

from applications.models import Application
from applications.workflow import balloting, voting
from news.models import Post
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import factories
from tests.support.photographs import logo
from tests.support.uploads import PDF

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def vote_in_favour(founders):
    for founder in founders[:3]:
        voting.cast_vote(Application.objects.get(), founder.voter, "for")


def test_a_letter_reaches_the_announcement_in_eight_presses(person, coordinator, founders):
    desk = person(coordinator.email)
    hand = Hand(desk)
    hand.begin()
    hand.press("link", "Prašymai")
    hand.press("link", "Įvesti prašymą")
    desk.set_input_files("[name=document]", {"name": "raštas.pdf", "mimeType": "application/pdf", "buffer": PDF})
    desk.fill("[name=name]", 'UAB "Medžio raštas"')
    desk.fill("[name=contact_name]", "Ona Smilgytė")
    desk.fill("[name=contact_email]", "ona@example.org")
    hand.press("button", "Peržiūra")
    expect(desk.locator(".module strong").first).to_have_text("ona@example.org")
    assert faults(desk) == []
    hand.press("button", "Įvesti ir siųsti patvirtinimą")
    hand.press("link", "Pradėti balsavimą")
    hand.press("button", "Pradėti steigėjų balsavimą")
    hand.said("Balsavimas pradėtas")
    vote_in_favour(founders)

    desk.goto("/admin/")
    hand.press("link", "Priimti… : Priimti į klasterį: Medžio raštas")
    hand.press("button", "Priimti nariu")
    hand.said("Priimta")
    assert hand.presses == 8
    desk.goto("/naujienos/medzio-rastas-tapo-nare/")
    expect(desk.locator(".prose")).to_contain_text("Prie klasterio prisijungė UAB „Medžio raštas“.")


def test_an_applicants_logo_and_quotation_reach_the_announcement(person, applicant, coordinator, founders):
    draft = factories.application(applicant, name="Alfa")
    page = person(applicant.email, 360)
    page.goto(f"/prasymai/{draft.pk}/activity/")
    page.get_by_text("Citata naujienai apie").click()
    page.fill("[name=quotation]", "Kartu eksportuosime.")
    page.fill("[name=quotation_speaker]", "Ona Smilgytė, direktorė")
    page.get_by_role("button", name="Išsaugoti ir tęsti", exact=True).click()
    page.get_by_role("link", name="Įkelti logotipą").click()
    page.set_input_files("[name=logo]", {"name": "alfa.png", "mimeType": "image/png", "buffer": logo().read()})
    page.get_by_role("button", name="Išsaugoti ir tęsti", exact=True).click()
    page.check("[name=consent]")
    page.get_by_role("button", name="Pateikti prašymą").click()
    expect(page.locator(".status-submitted")).to_be_visible()
    balloting.open_voting(draft, coordinator)
    vote_in_favour(founders)

    desk = person(coordinator.email)
    desk.goto(f"/admin/applications/application/{draft.pk}/admit/")
    desk.get_by_text("Logotipas", exact=True).click()
    expect(desk.get_by_label("alfa.png")).to_be_checked()
    with desk.expect_navigation():
        desk.get_by_label("alfa.png").press("Enter")
    expect(desk.locator("#post img.logo")).to_be_visible()
    assert not Post.objects.exists()
    desk.wait_for_load_state()
    assert faults(desk) == []
    desk.get_by_role("button", name="Priimti nariu").click()
    expect(desk.locator(".messagelist")).to_be_visible()

    page.goto("/naujienos/alfa-tapo-nare/")
    expect(page.locator("blockquote")).to_have_text("„Kartu eksportuosime.“ Ona Smilgytė, direktorė")
    expect(page.locator("aside img.logo")).to_be_visible()
    assert faults(page) == []
