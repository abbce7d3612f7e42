"""Tests of recording and undoing payments by hand, and of noting the accountant's invoice."""

from datetime import date, timedelta
from decimal import Decimal

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from members.fees import ledger
from members.models import BankEntry, Fee, Payment
from tests.support.fees import camt_files as camt
from tests.support.fees.factories import fee, notice, payment
from tests.support.fees.invented_statements import ExampleEntry
from tests.support.fees.statement_review import save, upload
from tests.support.forms import filled_in

DAY = date(2024, 3, 1)


def opened(desk, name, key):
    """Open a step's page, and return its URL and the data that its form would post."""
    url = reverse(f"admin:{name}", args=[key])
    return url, filled_in(desk.get(url), "seen")


def test_a_payment_of_what_is_left_needs_no_typing_and_a_double_press_records_it_once(desk, coordinator):
    open_fee = fee(amount="1500.50")
    payment(open_fee, "300")
    url, data = opened(desk, "fee-pay", open_fee.pk)
    assert desk.post(url, data).status_code == 302
    assert desk.post(url, data).context["step"].has_error("__all__", "stale")

    recorded = open_fee.payments.latest("pk")
    assert (recorded.amount, recorded.day, recorded.recorded_by) == (
        Decimal("1200.50"),
        timezone.localdate(),
        coordinator,
    )
    assert ledger.balance(open_fee.member) == 0


def test_the_result_of_an_overpayment_names_it(desk):
    url, data = opened(desk, "fee-pay", fee().pk)
    page = desk.post(url, {**data, "amount": "1 200,50"}, follow=True)
    assert "600,50\N{NO-BREAK SPACE}€" in str(next(iter(page.context["messages"])))


@pytest.mark.parametrize(
    ("name", "days_ahead", "amount"), [("amount", 0, "0"), ("amount", 0, "6OO"), ("day", 1, "600")]
)
def test_a_wrong_amount_or_day_is_refused_and_kept(desk, name, days_ahead, amount):
    url, data = opened(desk, "fee-pay", fee().pk)
    page = desk.post(url, {**data, "amount": amount, "day": timezone.localdate() + timedelta(days=days_ahead)})
    assert list(page.context["step"].errors) == [name]
    assert filled_in(page, "seen")["amount"] == amount
    assert not Payment.objects.exists()


def test_several_fees_are_marked_as_paid_without_notices(desk):
    whole, part, unticked = (fee(year=2024) for _ in range(3))
    payment(part, "100")
    url, data = opened(desk, "fees-mark-paid", 2024)
    data |= {"fees": [whole.pk, part.pk], "day": DAY}
    desk.post(url, data)
    desk.post(url, data)

    assert sorted(Payment.objects.filter(day=DAY).values_list("amount", flat=True)) == [500, 600]
    assert list(Fee.objects.unpaid()) == [unticked]
    assert not OutgoingMail.objects.exists()


def test_marking_several_is_refused_once_if_an_amount_has_changed(desk):
    changed = fee(year=2024)
    url, data = opened(desk, "fees-mark-paid", 2024)
    ledger.change_amount(changed, Decimal(900))
    page = desk.post(url, {**data, "fees": [changed.pk]})
    assert not Payment.objects.exists()
    desk.post(url, filled_in(page, "seen"))
    assert Payment.objects.get().amount == 900


def test_a_wrong_payment_is_reversed_on_its_own_day_and_not_deleted(desk):
    open_fee = fee()
    notice(open_fee, due_in=-1)
    url, data = opened(desk, "fees-undo", payment(open_fee, day=DAY).pk)
    desk.post(url, {**data, "cause": "mistake"})

    assert list(Payment.objects.values_list("amount", "day", "cause")) == [(600, DAY, ""), (-600, DAY, "mistake")]
    assert list(Fee.objects.overdue()) == [open_fee]
    assert desk.get(url).context["obstacles"]


def test_a_returned_overpayment_is_undone_once(desk):
    overpaid = fee()
    url, data = opened(desk, "fees-undo", payment(overpaid, "650").pk)
    assert not data.get("amount")
    assert "Visa mokėjimo suma – 650 €. Nario permoka – 50 €." in desk.get(url).text.replace("\xa0", " ")
    for _press in range(2):
        desk.post(url, {**data, "cause": "returned", "amount": "50"})
    assert ledger.balance(overpaid.member) == 0


def test_a_credit_moves_to_another_members_fee_with_its_entry(desk):
    wrong, right = fee(), fee()
    entry = BankEntry.objects.create(key="k", day=DAY, amount=600)
    url, data = opened(desk, "fees-undo", payment(wrong, day=DAY, bank_entry=entry).pk)
    desk.post(url, {**data, "cause": "moved", "other_fee": right.pk})

    assert list(Fee.objects.unpaid()) == [wrong]
    assert list(right.payments.values_list("amount", "day", "bank_entry")) == [(600, DAY, entry.pk)]


@pytest.mark.parametrize(
    ("cause", "amount", "names_fee", "wrong_field"),
    [("returned", "600,01", False, "amount"), ("moved", "600", False, "other_fee"), ("mistake", "600", True, "cause")],
)
def test_undoing_refuses_too_much_and_contradictions(desk, cause, amount, names_fee, wrong_field):
    other = fee()
    url, data = opened(desk, "fees-undo", payment(fee()).pk)
    page = desk.post(url, {**data, "cause": cause, "amount": amount, "other_fee": other.pk if names_fee else ""})
    assert list(page.context["step"].errors) == [wrong_field]
    assert Payment.objects.count() == 1


def test_the_number_of_the_accountants_invoice_is_kept_with_its_history(desk):
    open_fee = fee()
    url, data = opened(desk, "fee-invoice", open_fee.pk)
    desk.post(url, {**data, "invoice_number": " GIS 0042 "})
    assert list(open_fee.events.order_by("pk").values_list("invoice_number", flat=True)) == ["", "GIS 0042"]


def test_money_from_a_statement_is_not_typed_in_again_without_a_word(desk):
    open_fee = fee(year=2024)
    number = notice(open_fee).number
    save(desk, upload(desk, ExampleEntry(DAY, Decimal(300), number, open_fee.member.name, camt.PAYER, reference="1")))
    url, data = opened(desk, "fee-pay", open_fee.pk)
    assert list(desk.post(url, data).context["step"].errors) == ["is_other_money"]
    assert ledger.balance(open_fee.member) == 300
    assert desk.post(url, {**data, "is_other_money": "on"}).status_code == 302
    assert ledger.balance(open_fee.member) == 0


def from_statement(paid_fee, amount="600", day=DAY):
    entry = BankEntry.objects.create(key=f"{paid_fee.pk} {day}", day=day, amount=Decimal(amount))
    return payment(paid_fee, amount, day=day, bank_entry=entry)


@pytest.mark.parametrize(
    ("amount", "days", "is_asked"),
    [("50", 31, True), ("50", -31, True), ("50", 32, False), ("600", 300, True), ("600", 310, False)],
)
def test_money_on_another_fee_is_asked_about_if_a_statement_has_a_near_or_equal_credit(desk, amount, days, is_asked):
    other = fee(from_statement(fee(year=2024)).fee.member, year=2023)
    from_statement(fee(year=2024), amount, DAY + timedelta(days))
    url, data = opened(desk, "fee-pay", other.pk)
    data |= {"amount": amount, "day": DAY + timedelta(days)}
    page = desk.post(url, data)
    assert other.payments.exists() != is_asked
    if is_asked:
        assert "2024-03-01" in page.context["step"]["is_other_money"].help_text
        desk.post(url, {**data, "is_other_money": "on"})
        assert other.payments.count() == 1


@pytest.mark.parametrize("amount", ["600", "200"])
def test_a_split_credit_is_known_by_its_whole_amount_and_by_its_parts(desk, amount):
    credit = from_statement(fee(year=2024))
    second, third = (fee(credit.fee.member, year=year) for year in (2022, 2023))
    url, data = opened(desk, "fees-undo", credit.pk)
    desk.post(url, {**data, "cause": "moved", "other_fee": second.pk, "amount": "200"})
    url, data = opened(desk, "fee-pay", third.pk)
    page = desk.post(url, {**data, "amount": amount, "day": DAY + timedelta(100)})
    assert list(page.context["step"].errors) == ["is_other_money"]


def test_a_credit_that_was_undone_raises_no_question(desk):
    credit = from_statement(fee(year=2024))
    url, data = opened(desk, "fees-undo", credit.pk)
    desk.post(url, {**data, "cause": "mistake"})
    url, data = opened(desk, "fee-pay", credit.fee_id)
    assert desk.post(url, {**data, "day": DAY}).status_code == 302


@pytest.mark.parametrize(("is_same_fee", "days", "is_asked"), [(True, 99, True), (False, 9, True), (False, 99, False)])
def test_a_refund_from_a_statement_is_not_typed_in_again_unasked(desk, coordinator, is_same_fee, days, is_asked):
    credit = from_statement(fee(year=2024), "700")
    debit = BankEntry.objects.create(key="debit", day=DAY, amount=-100)
    refund = ledger.build_reversal(
        credit, Payment.Cause.RETURNED, day=DAY, by=coordinator, amount=Decimal(100), bank_entry=debit
    )
    ledger.record_payments([refund])
    paid = credit if is_same_fee else from_statement(fee(credit.fee.member, year=2023))
    url, data = opened(desk, "fees-undo", paid.pk)
    data |= {"cause": "returned", "amount": "90", "day": DAY + timedelta(days)}
    if is_asked:
        assert list(desk.post(url, data).context["step"].errors) == ["is_other_money"]
        data["is_other_money"] = "on"
    assert desk.post(url, data).status_code == 302


def test_marking_several_leaves_out_and_names_members_with_money_from_a_statement_in_that_year(desk):
    partly_paid = from_statement(fee(year=2024), "100", date(2025, 6, 1)).fee
    paid_elsewhere = fee(from_statement(fee(year=2023)).fee.member, year=2024)
    url = reverse("admin:fees-mark-paid", args=[2024])
    assert partly_paid.member.name in " ".join(desk.get(url).context["obstacles"])
    offered = fee(year=2024)
    page = desk.get(url)
    assert list(page.context["step"].fields["fees"].queryset) == [offered]
    assert paid_elsewhere.member.name in " ".join(page.context["preview"].lines)
    desk.post(url, {"fees": [paid_elsewhere.pk], "day": DAY})
    assert not Payment.objects.filter(bank_entry=None).exists()


def test_marking_several_asks_about_a_credit_of_the_year_before(desk):
    open_fee = fee(from_statement(fee(year=2023), day=date(2023, 12, 28)).fee.member, year=2024)
    url, data = opened(desk, "fees-mark-paid", 2024)
    data |= {"fees": [open_fee.pk], "day": DAY}
    assert list(desk.post(url, data).context["step"].errors) == ["is_other_money"]
    assert desk.post(url, {**data, "is_other_money": "on"}).status_code == 302
