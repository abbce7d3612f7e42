"""Browser tests of a yearly meeting in writing, from the desk through real emails to the minutes."""

import re

import pytest
from playwright.sync_api import expect

from applications.models import Question
from applications.workflow.voting import cast_vote
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import factories, pdf
from tests.support.applications import questions
from tests.support.processes import eventually

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
TITLE = "Kitų metų biudžetas"
REPORT = "Metinė ataskaita"
FEES = "Nario mokesčiai"
FEE_TABLE = "Nustatyti mokesčius:\nDarbuotojai\tEur\n10–49\t300\nnuo 50\t{}\n* be PVM"
REMARK = "„Gama“ apie balsavimą informuota paštu."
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


def write_question(desk, title, text):
    desk.begin()
    desk.new("Balsavimas raštu")
    desk.page.fill("[name=title]", title)
    desk.page.fill("[name=text]", text)


def preview_and_open(desk, *words):
    desk.press("button", "Peržiūra")
    for expected in words:
        expect(desk.page.locator("#content")).to_contain_text(expected)
    desk.press("button", "Pradėti balsavimą")
    desk.said("Balsavimas pradėtas")


def choose_under_more(desk, name):
    desk.page.locator("summary", has_text="Daugiau").first.click()
    desk.press("link", name)


def test_a_report_a_budget_and_fees_are_put_to_all_members(
    committed, person, inbox, coordinator, settings, live_server
):
    settings.SITE_URL = live_server.url
    Identity.objects.update(company_code="305000001", seat="Sodų g. 1, Kaunas")
    founder = factories.founder("Alfa")
    ona = questions.member_with_owner("Beta", factories.person(first_name="Ona", last_name="Onaitė")).owner
    by_post = factories.member("Gama")

    desk = Hand(person(coordinator.email))
    write_question(desk, TITLE, "Patvirtinti pridėtą biudžetą.")
    desk.page.set_input_files("[type=file]", {"name": "Sąmata.pdf", "mimeType": "application/pdf", "buffer": BUDGET})
    desk.presses += 1
    preview_and_open(desk, "bent 2 iš 3", "Sąmata.pdf", "Gama")
    assert desk.presses == 5
    write_question(desk, REPORT, "Patvirtinti metinę ataskaitą.")
    preview_and_open(desk)
    write_question(desk, FEES, FEE_TABLE.format(6000))
    preview_and_open(desk)

    phone = Hand(person(width=360))
    follow_email(phone, inbox, ona, TITLE)
    vote(phone, "for")
    assert phone.presses == 3
    assert fetch(phone, "Sąmata.pdf") == BUDGET
    expect(phone.page.locator("main")).to_contain_text("dar 2 klausimai")
    assert faults(phone.page) == []
    follow_email(phone, inbox, ona, FEES)
    vote(phone, "against")

    choose_under_more(desk, "Atšaukti ir pataisyti")
    expect(desk.page.locator("[name=text]")).to_have_value(FEE_TABLE.format(6000))
    desk.page.fill("[name=text]", FEE_TABLE.format(600))
    desk.page.fill("[name=reason]", "Lentelėje buvo įrašyta 6000 Eur vietoj 600 Eur.")
    assert faults(desk.page) == []
    desk.press("button", "Peržiūra")
    expect(desk.page.locator("#content")).to_contain_text("nebus skaičiuojami: 1")
    assert faults(desk.page) == []
    desk.press("button", "Pradėti balsavimą")

    without_scripts = Hand(person(width=360, java_script_enabled=False))
    follow_email(without_scripts, inbox, founder.voter, "Pataisytas klausimas")
    vote(without_scripts, "for")
    desk.press("link", "Įrašyti popieriuje gautą balsą")
    desk.page.select_option("[name=member]", str(by_post.pk))
    desk.page.check("[name=choice][value=for]")
    desk.page.fill("[name=decided_on]", questions.in_days(0).isoformat())
    desk.page.fill("[name=reference]", "Balsavimo lapas")
    desk.press("button", "Įrašyti popieriuje gautą balsą")
    choose_under_more(desk, "Pastabos protokolui")
    desk.page.fill("[name=remarks]", REMARK)
    desk.press("button", "Išsaugoti")
    expect(desk.page.locator("#content")).to_contain_text(REMARK)
    assert faults(desk.page) == []

    for question in Question.objects.filter(status="voting"):
        questions.closed(question)
    reader = Hand(person(ona.email, 360))
    follow_email(reader, inbox, ona, f"Sprendimas priimtas: {FEES}")
    assert faults(reader.page) == []
    minutes = fetch(reader, "Lietuvių kalba")
    assert reader.presses == 2
    text = " ".join(pdf.text(minutes).split())
    for words in ("305000001", "Visuotinio narių", "Nutarta", "Už – 2, prieš – 0", REMARK, "6000 Eur", "(parašas)"):
        assert words in text

    desk.page.reload()
    assert fetch(desk, "Atverti protokolą") == minutes


def test_twenty_five_members_vote_on_a_whole_agenda_at_once(
    committed, person, inbox, coordinator, settings, live_server
):
    settings.SITE_URL = live_server.url
    ona, *others = [questions.member_with_owner().owner for _member in range(25)]
    desk = Hand(person(coordinator.email))
    write_question(desk, "Metinis susirinkimas", "")
    desk.page.get_by_text("Keli sprendimai").click()
    expect(desk.page.locator("[name=decision_3]")).to_be_hidden()
    for number, decision in enumerate(questions.AGENDA, start=1):
        desk.page.fill(f"[name=decision_{number}]", decision["text"])
        desk.page.select_option(f"[name=majority_{number}]", decision["majority"])
    expect(desk.page.locator("[name=text]")).to_have_accessible_name("Įžanga (neprivaloma):")
    desk.page.keyboard.press("Tab")
    assert faults(desk.page) == []
    preview_and_open(desk, "bent 13 iš 25", "4. Pakeisti įstatus.", "du trečdaliai")

    phone = Hand(person(width=360))
    follow_email(phone, inbox, ona, "Prašome balsuoti")
    assert faults(phone.page) == []
    for decision in questions.AGENDA:
        phone.page.get_by_role("group", name=decision["text"]).get_by_label("Už").check()
    phone.press("button", "Balsuoti")
    follow_email(phone, inbox, ona, "Balsavimo patvirtinimas")
    expect(phone.page.locator("main")).to_contain_text("už – Nr. 1, 2, 3, 4")

    # 16 of 25 are a majority, but one short of two thirds.
    question = Question.objects.get()
    for voter, choice in zip(others, ["for"] * 15 + ["against"] * 9, strict=True):
        cast_vote(question, voter, ["for", "for", choice, choice])
    questions.closed(question)

    reader = Hand(person(ona.email, 360))
    follow_email(reader, inbox, ona, "3 iš 4")
    assert OutgoingMail.objects.filter(to=ona.email, topic=question.topic).count() == 3
    assert faults(reader.page) == []
    text = " ".join(pdf.text(fetch(reader, "Lietuvių kalba")).split())
    assert "3. Sprendimas priimtas Patvirtinti kitų metų sąmatą. Už – 16, prieš – 9" in text
    assert "4. Sprendimas nepriimtas Pakeisti įstatus. Už – 16, prieš – 9" in text
    assert text.count("prieš – Nr. 3, 4") == 9
