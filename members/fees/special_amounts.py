"""Finds last year's exemptions and amounts set by hand, so that the coordinator can keep them."""

from collections.abc import Sequence
from decimal import Decimal

from members.fees.yearly_amounts import SuggestedFee, months_to_charge, prorate_amount
from members.models import Fee, FeeClassEvent


def find_special_amounts(suggestions: Sequence[SuggestedFee], year: int) -> dict[int, Decimal]:
    """Return by member's primary key last year's amounts that differ from its class's and from this year's.

    A fee does not record how its amount came about, so it is compared with what the class cost when it was charged.
    A member that has moved to another class is therefore found too.
    """
    # A waived duplicate from a merge comes first, so the fee that stayed replaces it.
    fees = Fee.objects.filter(year=year - 1, kind=Fee.Reason.YEARLY).order_by("amount")
    fee_by_member = {fee.member_id: fee for fee in fees}
    class_history = list(FeeClassEvent.objects.order_by("pgh_created_at", "pk"))
    amounts = {}
    for suggestion in suggestions:
        fee = fee_by_member.get(suggestion.member.pk)
        months = months_to_charge(suggestion.member.joined_on, year - 1)
        # Without months, the fee belongs to an earlier membership.
        if fee is None or not months:
            continue
        price = suggestion.fee_class.amount
        for row in class_history:
            if row.pgh_obj_id == suggestion.fee_class.pk and row.pgh_created_at <= fee.created_at:
                price = row.amount
        if fee.amount not in (prorate_amount(price, months), suggestion.amount):
            amounts[fee.member_id] = fee.amount
    return amounts
