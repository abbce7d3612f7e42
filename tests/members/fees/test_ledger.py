"""Tests of how payments cover fees, and of what the ledger and the database refuse."""

from datetime import UTC, date, datetime
from decimal import Decimal

import pytest
from django.db import DatabaseError, transaction

from cluster_portal.desk.steps import StepRefused
from members.fees import ledger
from members.models import BankEntry, Fee, Payment
from tests.support import factories
from tests.support.fees.factories import fee, notice, payment, staff_member

pytestmark = pytest.mark.django_db
DAY = date(2024, 3, 1)


def paid(member):
    return list(member.fees.values_list("paid", flat=True))


def reverse(original, cause=Payment.Cause.MISTAKE, **more):
    ledger.record_payments([ledger.build_reversal(original, cause, day=DAY, by=staff_member(), **more)])


def test_a_payment_covers_its_own_fee_before_older_ones():
    member = factories.member()
    fee(member, "100", year=2022)
    fee(member, "200", year=2023)
    payment(fee(member, "300", year=2024), "450.50")
    assert paid(member) == [100, Decimal("50.50"), 300]
    assert ledger.balance(member) == Decimal("149.50")


def test_the_rest_of_a_payment_covers_the_oldest_year_first_whenever_it_was_entered():
    member = factories.member()
    fee(member, "200", year=2023)
    fee(member, "100", year=2022)
    payment(fee(member, "300", year=2024), "450")
    assert paid(member) == [100, 50, 300]


@pytest.mark.parametrize(("paid_on", "covered"), [(DAY, [0, 600, 100]), (date(2024, 2, 29), [100, 600, 0])])
def test_the_rest_of_a_payment_covers_a_notice_sent_by_its_day_before_a_debt(paid_on, covered):
    member = factories.member()
    fee(member, year=2022, kind=Fee.Reason.DEBT)
    notice(fee(member, year=2024), issued_at=datetime(2024, 3, 1, 9, tzinfo=UTC))
    payment(fee(member, "600", year=2023), "700", day=paid_on)
    assert paid(member) == covered


def test_an_overpayment_waits_for_the_next_fee_and_its_reversal_reopens_that_fee():
    member = factories.member()
    too_much = payment(fee(member, "600", year=2023), "700")
    assert ledger.balance(member) == -100
    assert fee(member, "600", year=2024).left == 500

    reverse(too_much, Payment.Cause.RETURNED, amount=Decimal(100))
    assert paid(member) == [600, 0]


def test_an_overpayment_moves_on_when_the_fee_that_it_covered_is_paid_in_full():
    member = factories.member()
    payment(fee(member, "600", year=2022), "700")
    partly_covered = fee(member, "600", year=2023)
    fee(member, "600", year=2024)
    assert paid(member) == [600, 100, 0]
    payment(partly_covered, "600")
    assert paid(member) == [600, 600, 100]


def test_an_overpayment_never_covers_another_members_fee():
    generous, other = fee(), fee()
    ledger.record_payments(
        [
            Payment(fee=one, amount=amount, day=DAY, recorded_by=staff_member())
            for one, amount in [(generous, 900), (other, 1)]
        ]
    )
    assert ledger.balances([generous.member_id, other.member_id]) == {generous.member_id: -300, other.member_id: 599}
    assert paid(other.member) == [1]


def test_waiving_a_paid_fee_frees_its_payment():
    member = factories.member()
    waived = fee(member, "600", year=2023)
    payment(waived)
    fee(member, "250", year=2024)
    ledger.change_amount(waived, Decimal(0))
    assert waived.state == Fee.Standing.WAIVED
    assert paid(member) == [0, 250]
    assert ledger.balance(member) == -350


def test_a_waived_fee_is_not_revived_beside_another_for_its_year():
    waived = fee(amount="0", year=2024)
    fee(waived.member, year=2024)
    with pytest.raises(StepRefused):
        ledger.change_amount(waived, Decimal(5))


@pytest.mark.parametrize(("due_in", "state"), [(0, Fee.Standing.DUE), (-1, Fee.Standing.OVERDUE)])
def test_a_fee_is_overdue_only_after_its_last_day(due_in, state):
    open_fee = fee()
    assert open_fee.state == Fee.Standing.UNSENT
    notice(open_fee, due_in)
    payment(open_fee, "599.99")
    assert open_fee.state == state
    assert Fee.objects.overdue().exists() == (state == Fee.Standing.OVERDUE)


def test_no_more_is_reversed_than_was_paid():
    original = payment(fee())
    reverse(original, amount=Decimal(400))
    with pytest.raises(StepRefused):
        reverse(original, amount=Decimal("200.01"))
    assert original.remaining == 200


def test_a_reversal_without_an_amount_takes_what_remains_of_the_payment():
    original = payment(fee())
    reverse(original, amount=Decimal(400))
    reverse(original)
    assert original.remaining == 0


def test_no_more_is_returned_under_a_debit_than_the_bank_took():
    debit = BankEntry.objects.create(key="k", day=DAY, amount=-100)
    original = payment(fee())
    reverse(original, Payment.Cause.RETURNED, amount=Decimal(100), bank_entry=debit)
    with pytest.raises(StepRefused):
        reverse(original, Payment.Cause.RETURNED, amount=Decimal("0.01"), bank_entry=debit)
    assert original.remaining == 500


def test_a_credit_is_assigned_again_after_a_mistake_but_not_after_its_return():
    entry = BankEntry.objects.create(key="k", day=DAY, amount=600)
    wrong = payment(fee(), bank_entry=entry)
    right_fee = fee()
    with pytest.raises(StepRefused):
        payment(right_fee, bank_entry=entry)

    reverse(wrong)
    reverse(payment(right_fee, bank_entry=entry), Payment.Cause.RETURNED)
    with pytest.raises(StepRefused):
        payment(right_fee, bank_entry=entry)


def test_the_database_refuses_to_change_or_delete_payments_and_notices():
    open_fee = fee()
    for row in (notice(open_fee), payment(open_fee)):
        rows = type(row).objects.all()
        with pytest.raises(DatabaseError), transaction.atomic():
            rows.update(amount=700)
        with pytest.raises(DatabaseError), transaction.atomic():
            rows.delete()
