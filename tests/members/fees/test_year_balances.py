"""Tests of the members' opening and closing balances."""

from datetime import date
from decimal import Decimal
from random import Random

import pytest
from django.utils import timezone

from members.desk.merging import merge_members
from members.fees import ledger
from members.fees.notices import overdue_fees_to_remind_of
from members.fees.register_corrections import waive_all_member_fees
from members.fees.reminders import debtors
from members.fees.year_balances import load_year_balances
from members.models import Fee, Member, Payment
from tests.support import factories
from tests.support.fees import factories as fees

pytestmark = pytest.mark.django_db
YEARS = range(2020, 2024)


def figures(year: int) -> list[tuple[Decimal, ...]]:
    return [(one.opening, one.charged, one.received, one.closing) for one in load_year_balances(year)]


def test_the_closing_balance_includes_earlier_debts_as_the_reminder_does():
    fees.fee_settings()
    yearly = fees.fee(year=2024)
    fees.notice(yearly, due_in=-1)
    fees.fee(yearly.member, "250", kind="debt", year=2023)
    assert figures(2024) == [(250, 600, 0, 850)]
    assert [debtor.left_to_pay for debtor in debtors(overdue_fees_to_remind_of(2024))] == [850]


def test_money_counts_on_its_day_and_a_settled_member_is_left_out():
    prepaid = fees.payment(fees.fee(year=2023), "700", day=date(2022, 12, 31))
    refund = {"day": date(2024, 1, 1), "by": prepaid.recorded_by, "amount": Decimal(100)}
    ledger.record_payments([ledger.build_reversal(prepaid, Payment.Cause.RETURNED, **refund)])
    assert [figures(year) for year in range(2021, 2026)] == [
        [],
        [(0, 0, 700, -700)],
        [(-700, 600, 0, -100)],
        [(-100, 0, -100, 0)],
        [],
    ]


def invent_books(member: Member, random: Random) -> None:
    """Give the member a debt and yearly fees, which are waived, paid in any year, refunded or undone at random."""
    charged = [fees.fee(member, "250", kind="debt", year=YEARS[0])]
    charged += [fees.fee(member, year=year) for year in random.sample(YEARS, 2)]
    for fee in charged:
        payment = fees.payment(fee, random.choice(["99.99", "600", "700"]), day=date(random.choice(YEARS), 12, 31))
        cause, day = random.choice([("mistake", payment.day), ("returned", date(YEARS[-1], 12, 31))])
        part = random.choice([payment.amount, Decimal(50)])
        ledger.record_payments([ledger.build_reversal(payment, cause, day=day, by=payment.recorded_by, amount=part)])
    ledger.change_amount(random.choice(charged), Decimal(0))


@pytest.mark.parametrize("seed", range(2))
def test_each_closing_balance_is_the_next_opening_and_the_last_is_the_ledgers(seed):
    random = Random(seed)
    kept, merged, former, mistake = (factories.member() for _number in range(4))
    for member in (kept, merged, former):
        invent_books(member, random)
    merge_members(kept, merged, {}, fees.staff_member())
    fees.fee(mistake, year=YEARS[0])
    Member.objects.filter(pk=former.pk).update(status="former")
    Member.objects.filter(pk=mistake.pk).update(status="mistake")

    closing = {}
    for year in range(YEARS[0], timezone.localdate().year + 1):
        balances = load_year_balances(year)
        assert {one.member.pk: one.opening for one in balances if one.opening} == closing
        assert sum(one.charged for one in balances) == sum(
            250 if fee.kind == "debt" else 600 for fee in Fee.objects.filter(year=year)
        )
        closing = {one.member.pk: one.closing for one in balances if one.closing}
    assert closing == {pk: owed for pk, owed in ledger.balances([kept.pk, former.pk]).items() if owed}


def corrections(year: int) -> list[Decimal]:
    return [one.corrections for one in load_year_balances(year)]


@pytest.mark.parametrize("amounts", [[0], [700, 450], [0, 600]])
def test_a_change_after_the_fees_year_is_a_correction_of_the_year_in_which_it_is_made(amounts):
    year = timezone.localdate().year
    old = fees.fee(year=year - 2)
    for amount in amounts:
        ledger.change_amount(old, Decimal(amount))
    assert figures(year - 2) == [(0, 600, 0, 600)]
    assert figures(year - 1) == [(600, 0, 0, 600)]
    assert figures(year) == [(600, 0, 0, old.amount)]
    assert corrections(year) == [old.amount - 600]
    assert sum(one.opening for one in load_year_balances(year + 1)) == old.amount


@pytest.mark.parametrize("years_ahead", [0, 1])
def test_a_change_before_the_end_of_the_fees_year_is_no_correction(years_ahead):
    fee = fees.fee(year=timezone.localdate().year + years_ahead)
    ledger.change_amount(fee, Decimal(400))
    assert (figures(fee.year), corrections(fee.year)) == ([(0, 400, 0, 400)], [0])


def test_a_merge_adds_up_an_ended_year_and_corrects_the_second_fee_in_this_one():
    year = timezone.localdate().year
    kept = fees.fee(year=year - 1).member
    merge_members(kept, fees.fee(amount="300", year=year - 1).member, {}, fees.staff_member())
    assert figures(year - 1) == [(0, 900, 0, 900)]
    assert [(one.member, one.corrections, one.closing) for one in load_year_balances(year)] == [(kept, -300, 600)]


def test_removing_a_record_as_a_mistake_leaves_an_ended_year_alone():
    year = timezone.localdate().year
    waive_all_member_fees(fees.fee(year=year - 1).member)
    Member.objects.update(status="mistake")
    assert [figures(year + step) for step in (-1, 0, 1)] == [[(0, 600, 0, 600)], [(600, 0, 0, 0)], []]
