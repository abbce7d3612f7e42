"""Finds last year's exemptions and amounts set by hand, about which the coordinator decides again."""

from collections.abc import Sequence
from decimal import Decimal

from members.fees.yearly_amounts import SuggestedFee, months_to_charge, prorate_amount
from members.models import Fee, FeeClass, FeeClassEvent


def find_special_amounts(suggestions: Sequence[SuggestedFee], year: int) -> dict[int, Decimal]:
    """Return by member's primary key last year's amounts that were those of no class and differ from this year's.

    A fee does not record how its amount came about, so it is compared with what the classes cost when it was charged.
    A waived fee is special even if another class pays nothing.
    """
    # A waived duplicate from a merge comes first, so the fee that stayed replaces it.
    fees = Fee.objects.filter(year=year - 1, kind=Fee.Reason.YEARLY).order_by("amount")
    fee_by_member = {fee.member_id: fee for fee in fees}
    todays_prices = dict(FeeClass.objects.values_list("pk", "amount"))
    class_history = list(FeeClassEvent.objects.order_by("pgh_created_at", "pk"))
    amounts = {}
    for suggestion in suggestions:
        fee = fee_by_member.get(suggestion.member.pk)
        months = months_to_charge(suggestion.member.joined_on, year - 1)
        # Without months, the fee belongs to an earlier membership.
        if fee is None or not months:
            continue
        prices = todays_prices | {
            row.pgh_obj_id: row.amount for row in class_history if row.pgh_created_at <= fee.created_at
        }
        usual_amounts = [prorate_amount(price, months) for price in prices.values() if price]
        if fee.amount not in [*usual_amounts, suggestion.amount]:
            amounts[fee.member_id] = fee.amount
    return amounts
