"""Browser test of a coordinator who takes the fees of twenty members from no settings to the year's report."""

from decimal import Decimal

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from members.fees import ledger
from members.models import BankEntry, Fee, PaymentNotice
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import factories, pdf
from tests.support.fees.factories import IBAN, fee_settings
from tests.support.fees.invented_statements import ExampleEntry, statement_xml
from tests.support.fees.ordinary_month import create_month
from tests.support.processes import eventually

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_twenty_members_get_notices_in_eight_presses_then_pay_or_are_reminded(person, coordinator, inbox):
    today = timezone.localdate()
    joined_on = today.replace(year=today.year - 2, month=1, day=1)
    for number in range(1, 21):
        factories.member(f"Įmonė {number:02}", joined_on=joined_on, contact_email=f"imone{number}@example.org")

    desk = person(coordinator.email)
    hand = Hand(desk)
    hand.begin()
    hand.press("link", "Nustatymai")
    hand.press("link", "Nario mokesčiai")
    desk.locator("[name=class-0-amount]").fill("1 200,50")
    desk.locator("[name=payee]").fill("Asociacija „Slėnis“")
    desk.locator("[name=iban]").fill("lt12 1000 0111 0100 1000")
    hand.press("button", "Išsaugoti")
    hand.press("link", "Priskaičiuoti mokesčius")
    assert faults(desk) == []
    hand.press("button", "Išsaugoti mokesčius")
    hand.press("link", "Siųsti mokėjimo pranešimus 20")
    hand.press("button", "Siųsti mokėjimo pranešimus")
    expect(desk.get_by_role("link", name="Įkelti banko išrašą")).to_be_visible()
    assert hand.presses <= 8

    eventually(lambda: len(inbox.mails) == 20)
    notices = list(PaymentNotice.objects.order_by("member_name"))
    [email] = inbox.to("imone1@example.org")
    [attachment] = email.iter_attachments()
    assert notices[0].number in pdf.text(attachment.get_content())

    # Sixteen members pay in full, and one pays a part. The statement also has a wage.
    credits = [
        ExampleEntry(today, notice.to_pay, notice.number.lower().replace("-", " "), notice.member_name)
        for notice in notices[:16]
    ]
    credits.append(ExampleEntry(today, Decimal(200), f"Dalis pagal {notices[16].number}", notices[16].member_name))
    statement = statement_xml(IBAN, [*credits, ExampleEntry(today, Decimal(-900), "Atlyginimas")])
    hand.press("link", "Įkelti banko išrašą")
    desk.locator("[name=file]").set_input_files({"name": "israsas.xml", "mimeType": "text/xml", "buffer": statement})
    hand.press("button", "Rodyti mokėjimus")
    expect(desk.get_by_text("Dalis pagal")).to_be_attached()
    assert faults(desk) == []
    assert not BankEntry.objects.exists()
    hand.press("button", "Įrašyti mokėjimus")
    expect(desk.get_by_role("link", name="Nesumokėti 4")).to_be_visible()

    # One more payment is recorded by hand, in two presses.
    desk.locator(f"#fee-{notices[19].fee_id}").get_by_role("link", name="Įrašyti mokėjimą").first.click()
    hand.press("button", "Įrašyti mokėjimą")
    hand.said("Įrašytas 1 200,50 € mokėjimas")

    # The time to pay runs out.
    Fee.objects.update(due_on=joined_on)
    desk.reload()
    hand.press("link", "Priminti 3")
    hand.press("button", "Siųsti priminimus")
    eventually(lambda: len(inbox.mails) == 23)
    reminders = {to: " ".join(message.get_body(["plain"]).get_content().split()) for to, message in inbox.mails[20:]}
    assert sorted(reminders) == ["imone17@example.org", "imone18@example.org", "imone19@example.org"]
    assert "1 000,50 €" in reminders["imone17@example.org"]

    hand.press("link", "Ataskaitos")
    with desk.expect_download() as download:
        hand.press("button", "Atsisiųsti PDF")
    report = pdf.text(download.value.path().read_bytes())
    charged, received, owed = "24 010 €", "20 608,50 €", "3 401,50 €"
    assert [amount for amount in (charged, received, owed) if amount not in report] == []


def test_an_ordinary_statement_fits_three_screens_and_is_answered_by_keyboard_without_scripts(person, coordinator):
    fee_settings()
    entries, owed = create_month()
    file = {"name": "israsas.xml", "mimeType": "text/xml", "buffer": statement_xml(IBAN, entries)}
    wide = person(coordinator.email)
    phone = person(coordinator.email, width=360, java_script_enabled=False)
    for desk in (wide, phone):
        desk.goto("/admin/fees/statement/")
        desk.locator("[name=file]").set_input_files(file)
        Hand(desk).press("button", "Rodyti mokėjimus")
    assert wide.evaluate("document.documentElement.scrollHeight") <= 2400
    wide.set_viewport_size({"width": 360, "height": 800})
    assert faults(wide) == []

    for group_answer in ("Visos šios įplaukos – nario mokesčiai", "Nė viena iš šių įplaukų nėra mokestis"):
        phone.get_by_label(group_answer).press("Space")
    for purpose, steps_down in {"už UAB": 1, "I pusm.": 1, "ir seminaras": 2, "KLA-2024-017": 2}.items():
        for _step in range(steps_down):
            phone.get_by_role("combobox", name=purpose).press("ArrowDown")
    phone.get_by_role("button", name="Įrašyti mokėjimus").press("Enter")
    Hand(phone).said("Įrašyta mokėjimų: 22")
    assert {member: ledger.balance(member) for member in owed} == owed
