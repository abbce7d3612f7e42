"""Browser test of what a member's person comes back for, on a phone and with a real worker and SMTP server."""

import re

import pytest
from playwright.sync_api import expect

from members.models import Representative
from news.document_list import ON_START_PAGE
from news.models import Post
from news.tasks import mail_new_posts
from tests.journeys import audit
from tests.journeys.hand import Hand
from tests.support import factories
from tests.support.processes import eventually

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
PHONE = 390
SEARCH = "Ieškome rėmų dažytojo"


def create_records():
    """Create two members with a representative each, a training and minutes. Return the minutes."""
    for name, first_name, last_name in (("Alfa", "Ona", "Onaitė"), ("Beta", "Jonas", "Jonaitis")):
        user = factories.person(f"{first_name.lower()}@example.org", first_name=first_name, last_name=last_name)
        Representative.objects.create(member=factories.member(name), user=user, role="owner")
    factories.event(admits_guests=False)
    meeting = Post.objects.create(slug="taryba", title_lt="Taryba", body_lt="A", status="published", members_only=True)
    minutes = factories.document(meeting, "Protokolas.pdf")
    # Newer files push the minutes off the start page, so that she has to take the longer way.
    for number in range(ON_START_PAGE):
        factories.document(meeting, f"Priedas {number}.pdf")
    return minutes


def from_the_start_page(page) -> Hand:
    page.goto("/nariams/")
    return Hand(page)


def test_she_registers_opens_the_minutes_and_finds_a_partner(person, inbox, coordinator, live_server, settings):
    settings.SITE_URL = live_server.url
    minutes = create_records()
    faults = []

    def arrived(page, heading: str) -> None:
        """Wait for the page with this heading, and audit it."""
        expect(page.get_by_role("heading", level=1)).to_contain_text(heading)
        faults.extend(audit.faults(page))

    def email_to_ona(subject: str):
        return eventually(lambda: [one for one in inbox.to("ona@example.org") if subject in one["Subject"]])[0]

    ona = person(width=PHONE)
    ona.goto("/paskyra/login/")
    ona.locator("[name=login]").fill("ona@example.org")
    ona.locator("[name=password]").fill(factories.PASSWORD)
    ona.locator("[name=password]").press("Enter")
    arrived(ona, "Sveiki")

    hand = Hand(ona)
    hand.press("link", "Registruotis")
    arrived(ona, "Mokymai")
    hand.press("button", "Registruotis")
    confirmation = ona.get_by_role("status").filter(has_text="Ona Onaitė")
    expect(confirmation).to_be_in_viewport()
    expect(ona.get_by_role("region", name="Dalyvaus šie nariai")).to_contain_text("Alfa")
    arrived(ona, "Mokymai")
    assert hand.presses == 2

    hand = from_the_start_page(ona)
    expect(ona.get_by_role("region", name="Artimiausi renginiai")).to_contain_text("Jūs užsiregistravote")
    hand.press("link", "Visi dokumentai")
    arrived(ona, "Dokumentai")
    with ona.expect_response(f"**{minutes.get_absolute_url()}") as opened:
        hand.press("link", "Protokolas")
    assert (opened.value.status, opened.value.headers["content-type"]) == (200, "application/pdf")
    assert hand.presses == 2

    # The browser may still be busy with the PDF file, so she goes on in another tab.
    ona = ona.context.new_page()
    script_errors = audit.note_complaints(ona)
    hand = from_the_start_page(ona)
    hand.press("link", "Pasidalyti naujiena ar ieškoti partnerio")
    expect(ona.locator("#id_body_editor")).to_be_visible()
    hand.press("radio", "Partnerių paieška")
    ona.get_by_label("Antraštė").fill(SEARCH)
    ona.locator("#id_body_editor").press_sequentially("Turime 40 rėmų.")
    # The audit follows the typing, because a browser shows no focus outlines after a tap.
    arrived(ona, "Pasiūlyti įrašą")
    hand.press("button", "Siųsti koordinatoriui")
    arrived(ona, "Mano pasiūlyti įrašai")
    expect(ona.get_by_role("main")).to_contain_text(SEARCH)
    assert hand.presses <= 4

    desk = person(coordinator.email, PHONE)
    hand = Hand(desk)
    hand.begin()
    hand.open(SEARCH)
    expect(desk.get_by_role("article")).to_contain_text("Turime 40 rėmų.")
    faults.extend(audit.faults(desk))
    hand.press("button", "Paskelbti dabar")
    hand.said("Paskelbta")
    assert hand.presses == 2
    mail_new_posts()
    email_to_ona("Jūsų pasiūlytas įrašas paskelbtas")

    jonas = person("jonas@example.org", PHONE)
    hand = from_the_start_page(jonas)
    hand.press("link", SEARCH)
    arrived(jonas, SEARCH)
    jonas.get_by_label("Kuo galėtumėte prisidėti?").fill("Nudažysime per savaitę.")
    hand.press("button", "Mus domina")

    answer = email_to_ona("Beta atsakė į Jūsų partnerių paiešką")
    text = answer.get_body(["plain"]).get_content()
    assert "Nudažysime per savaitę." in text
    assert "jonas@example.org" in answer["Reply-To"]
    ona.goto(re.search(rf"{live_server.url}\S+", text)[0])
    arrived(ona, SEARCH)
    expect(ona.get_by_role("main")).to_contain_text("Nudažysime per savaitę.")
    assert faults + script_errors == []
