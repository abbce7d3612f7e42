"""Browser test of a budget that is put to all members, from the desk through real emails to the minutes."""

import re

import pytest
from playwright.sync_api import expect

from applications.models import Question
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import factories, pdf
from tests.support.applications import questions
from tests.support.processes import eventually

pytestmark = [pytest.mark.slow, pytest.mark.journey, pytest.mark.django_db(transaction=True)]
TITLE = "Kitų metų biudžetas"
BUDGET = b"%PDF-1.4\nbudget\n%%EOF"


def follow_email(hand, inbox, to, subject):
    """Wait for the email with this subject, and press its link to the ballot."""

    def arrived():
        return [mail for mail in inbox.to(to.email) if subject in mail["Subject"]]

    eventually(arrived)
    hand.page.goto(re.search(r"http\S+/balsavimai/\S+", arrived()[-1].get_body(("plain",)).get_content())[0])
    hand.presses = 1


def vote(hand, choice):
    for target in (f".choice-option.is-{choice}", ".btn-vote"):
        hand.page.locator(target).click()
        hand.presses += 1
    expect(hand.page.locator("main")).to_contain_text("Balsavote")


def fetch(hand, name):
    """Return what a link leads to. A browser without a window does not show a PDF."""
    hand.presses += 1
    return hand.page.request.get(hand.page.get_by_role("link", name=name).first.get_attribute("href")).body()


def test_a_budget_is_put_to_all_members_and_passes(committed, person, inbox, coordinator, settings, live_server):
    settings.SITE_URL = live_server.url
    founder = factories.founder("Alfa")
    ona = questions.member_with_owner("Beta", factories.person(first_name="Ona", last_name="Onaitė")).owner
    factories.member("Gama")

    desk = Hand(person(coordinator.email))
    desk.begin()
    desk.new("Balsavimas raštu")
    desk.page.fill("[name=title]", TITLE)
    desk.page.fill("[name=text]", "Patvirtinti pridėtą biudžetą.")
    desk.page.set_input_files("[type=file]", {"name": "Sąmata.pdf", "mimeType": "application/pdf", "buffer": BUDGET})
    desk.presses += 1
    assert faults(desk.page) == []
    desk.press("button", "Peržiūra")
    for words in ("bent 2 iš 3", "Sąmata.pdf", "Gama"):
        expect(desk.page.locator("#content")).to_contain_text(words)
    assert faults(desk.page) == []
    desk.press("button", "Pradėti balsavimą")
    expect(desk.page.locator("h1")).to_contain_text(TITLE)
    assert desk.presses == 5
    assert faults(desk.page) == []

    phone = Hand(person(width=360))
    follow_email(phone, inbox, ona, "Prašome balsuoti")
    assert faults(phone.page) == []
    vote(phone, "for")
    assert phone.presses == 3
    assert fetch(phone, "Sąmata.pdf") == BUDGET

    without_scripts = Hand(person(width=360, java_script_enabled=False))
    follow_email(without_scripts, inbox, founder.voter, "Prašome balsuoti")
    vote(without_scripts, "for")

    questions.closed(Question.objects.get())
    reader = Hand(person(ona.email, 360))
    follow_email(reader, inbox, ona, "Sprendimas priimtas")
    assert faults(reader.page) == []
    minutes = fetch(reader, "Lietuvių kalba")
    assert reader.presses == 2
    for words in ("Sprendimas priimtas", "Ona Onaitė", "Sąmata.pdf", "(parašas)"):
        assert words in pdf.text(minutes)

    desk.begin()
    desk.open(TITLE)
    assert fetch(desk, "Atverti protokolą") == minutes
    assert desk.presses == 2
