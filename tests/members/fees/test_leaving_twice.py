"""Tests of a yearly fee that covers two memberships of one organisation."""

from datetime import date
from decimal import Decimal

import pytest

from members.fees import ledger
from members.fees.access import amount_on_leaving
from tests.support import factories
from tests.support.fees import factories as fee_factories
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db


def test_a_second_ending_cuts_only_the_months_since_the_return(coordinator):
    member = factories.member(joined_on=date(2025, 9, 1))
    fee = fee_factories.fee(member, year=2025, amount=Decimal(60))
    member.steps.create(
        kind="end", day=date(2025, 3, 1), reason="Išeina", by=coordinator, lowered_fees={str(fee.pk): ["120", "20"]}
    )
    assert amount_on_leaving(fee, "months", date(2025, 10, 1)) == 30


@pytest.mark.parametrize(("later_amounts", "expected"), [([], 70), ([0, 100], 70), ([0, 40], 10)])
def test_a_fee_that_the_first_ending_left_whole_loses_only_the_months_after_the_second(later_amounts, expected):
    member = factories.member(joined_on=date(2025, 3, 1))
    fee = fee_factories.fee(member, year=2025, amount=Decimal(100))
    for kind, month in [("end", 8), ("readmit", 9)]:
        apply_step_by_kind(member, kind, day=date(2025, month, 1), reason="Išeina")
        member.refresh_from_db()
    for amount in later_amounts:
        ledger.change_amount(fee, Decimal(amount))
    fee.refresh_from_db()
    assert amount_on_leaving(fee, "months", date(2025, 10, 1)) == expected
