"""What an ordinary statement holds besides notice numbers: fees in words, invoices, seminars and refunds."""

from dataclasses import replace
from datetime import date, timedelta
from decimal import Decimal

import pytest

from members.fees import ledger
from members.fees.desk.statement import _load_signed_statement
from members.models import Payment
from tests.support import factories
from tests.support.fees.factories import fee, notice, payment, staff_member
from tests.support.fees.invented_statements import ExampleEntry
from tests.support.fees.ordinary_month import create_month
from tests.support.fees.statement_review import URL, choice, form_of, groups, offered, save, ticked, upload

DAY = date(2024, 3, 1)
IN_WORDS = ExampleEntry(DAY, Decimal(600), "Nario mokestis", "UAB Alfa", "LT1", reference="1")
REFUND = ExampleEntry(DAY + timedelta(40), Decimal(-600), "Pavedimas", "UAB Alfa", "LT1", reference="back")
pytestmark = pytest.mark.usefixtures("in_english")


@pytest.fixture
def alfa(desk):
    created = fee(factories.member("Alfa"), year=2024)
    notice(created)
    return created


def test_an_ordinary_month_takes_six_answers_and_leaves_every_balance_right(desk):
    entries, owed = create_month()
    page = upload(desk, *entries)
    assert {title: len(purposes) for title, purposes in groups(page).items()} == {
        "These look like fees": 8,
        "Answer one by one": 4,
        "These do not look like fees": 5,
        "Recognised payments": 11,
        "Other money received": 9,
    }
    assert len(ticked(page)) == 11
    data = form_of(page, "All are fees", "None of them is a fee", "Only €600 of this is a fee")
    data |= choice(page, "Membership fee", "answer-19") | choice(page, "Membership fee", "answer-20")
    desk.post(URL, data | choice(page, "Not a fee", "answer-22"))
    assert {member: ledger.balance(member) for member in owed} == owed
    assert list(groups(upload(desk, *entries))) == ["Other money received", "Dismissed earlier"]


@pytest.mark.parametrize(
    "changes",
    [
        [{"purpose": "Už stendą parodoje"}],
        [{"purpose": "Nario mokestis už 2025 m."}],
        [{"purpose": "Nario dalyvio mokestis parodoje"}],
        [{"amount": Decimal(300), "purpose": "Pagal sąskaitą KLA-17"}],
        [{"amount": Decimal(250), "purpose": "Metinis įnašas"}],
        [{"payer_name": "Rimas Pavyzdys", "purpose": "Nario mokestis už Alfą"}],
        [{"payer_name": "Rimas Pavyzdys"}],
        [{}, {"day": DAY + timedelta(20), "reference": "2"}],
    ],
)
def test_a_credit_that_only_nearly_looks_like_the_fee_is_answered_by_itself(desk, alfa, changes):
    assert list(groups(upload(desk, IN_WORDS))) == ["These look like fees"]
    assert list(groups(upload(desk, *[replace(IN_WORDS, **change) for change in changes]))) == ["Answer one by one"]


def test_a_fee_without_a_notice_does_not_keep_the_sent_one_from_its_group(desk, alfa):
    fee(alfa.member, year=2025)
    beta = fee(factories.member("Beta Betaitė (ind. veikla)"), year=2024)
    save(desk, upload(desk, IN_WORDS, ExampleEntry(DAY, beta.amount, "Nario mokestis", "BETAITE BETA")), "All are fees")
    assert {paid.fee for paid in Payment.objects.all()} == {alfa, beta}


def test_a_recognised_payment_that_falls_short_says_so(desk, alfa):
    page = upload(desk, replace(IN_WORDS, amount=Decimal(585), purpose="MP-2024-001"))
    assert "Left to pay after it: €15." in page.text


def test_the_part_of_a_credit_that_is_no_fee_is_asked_about_again_only_if_the_fee_is_undone(desk, alfa):
    with_seminar = replace(IN_WORDS, amount=Decimal(660))
    save(desk, upload(desk, with_seminar), "Only €600")
    save(desk, upload(desk, with_seminar))
    assert list(groups(upload(desk, with_seminar))) == ["Dismissed earlier"]
    mistake = ledger.build_reversal(Payment.objects.get(), Payment.Cause.MISTAKE, day=DAY, by=staff_member())
    ledger.record_payments([mistake])
    assert list(groups(upload(desk, with_seminar))) == ["Answer one by one"]


def test_choosing_the_member_shows_the_list_of_fees_and_saves_nothing(desk, alfa):
    page = desk.post(URL, form_of(upload(desk, replace(IN_WORDS, payer_name="Rimas Pavyzdys")), "Choose the member"))
    assert not Payment.objects.exists()
    desk.post(URL, form_of(page) | {"fee-0": alfa.pk})
    assert ledger.balance(alfa.member) == 0


def test_a_refund_by_transfer_leaves_next_years_fee_open(desk, alfa):
    for _payment in range(2):
        payment(alfa, day=DAY)
    next_year = fee(alfa.member, year=2025)
    page = upload(desk, REFUND)
    assert ticked(page) == []
    assert "€600 too much was paid for 2024" in page.text
    assert "No such overpayment" not in page.text
    save(desk, page, "A refund")
    next_year.refresh_from_db()
    assert next_year.left == 600
    assert groups(upload(desk, REFUND)) == {}


def test_a_refund_is_found_beside_the_two_credits_that_caused_it(desk, alfa):
    page = upload(desk, IN_WORDS, replace(IN_WORDS, day=DAY + timedelta(20), reference="2"), REFUND)
    data = form_of(page, "A refund of this statement’s credit: €600, 21 March")
    desk.post(URL, data | choice(page, "Membership fee", "answer-0") | choice(page, "Membership fee", "answer-1"))
    assert list(Payment.objects.values_list("amount", flat=True)) == [600, 600, -600]


def test_the_return_of_money_that_is_no_fee_is_not_deducted_from_the_fee(desk, alfa):
    entries = [replace(IN_WORDS, amount=Decimal(660)), replace(REFUND, amount=Decimal(-60))]
    page = upload(desk, *entries)
    assert "No such overpayment is recorded" in page.text
    page = desk.post(URL, form_of(page, "Only €600", "A refund"))
    assert "You leave an equal credit unrecorded" in page.text
    desk.post(URL, form_of(page) | choice(page, "Not a fee", "answer-1"))
    assert ledger.balance(alfa.member) == 0


def test_an_overpayment_makes_no_question_of_a_wage_or_of_a_debit_that_only_names_the_member(desk, alfa):
    payment(alfa, "700", day=DAY)
    wage = replace(REFUND, purpose="Darbo užmokestis")
    to_another = replace(REFUND, purpose="Projektas su Alfa", payer_name="Ona", payer_iban="LT2")
    assert groups(upload(desk, wage, to_another)) == {}


def test_a_refund_that_was_typed_by_hand_is_not_counted_twice(desk, alfa):
    payment(alfa, day=DAY)
    second = payment(alfa, day=DAY)
    ledger.record_payments([ledger.build_reversal(second, Payment.Cause.RETURNED, day=REFUND.day, by=staff_member())])
    save(desk, upload(desk, replace(REFUND, purpose="Permokos grąžinimas MP-2024-001")), "It is already recorded")
    assert ledger.balance(alfa.member) == 0


@pytest.mark.parametrize(
    ("changes", "is_asked"),
    [
        ({}, False),
        ({"purpose": "Permokos grąžinimas"}, True),
        ({"purpose": "Permokos grąžinimas", "payer_name": "Ona"}, False),
        ({"purpose": "MP-2024-001", "payer_name": "Ona"}, True),
    ],
)
def test_only_a_debit_that_may_be_a_refund_reaches_the_page_or_its_form(desk, alfa, changes, is_asked):
    payment(alfa, day=DAY)
    page = upload(desk, replace(REFUND, **changes))
    carried = _load_signed_statement(form_of(page)["statement"], page.wsgi_request.user)
    assert (bool(offered(page)), bool(carried.entries), carried.debits) == (is_asked, is_asked, [])
