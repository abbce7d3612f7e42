"""What becomes of a member's open fees when its membership ends."""

from collections.abc import Sequence
from datetime import date, timedelta
from decimal import Decimal

from django.db import models

from cluster_portal.base.money import ZERO
from members.fees import ledger, notices
from members.fees.proposals import MONTHS, months_left, share
from members.models import Departure, Fee, Member, User


class OnLeaving(models.TextChoices):
    """What the coordinator can decide about the open fees. Only KEEP_ALL keeps those of years after the membership."""

    KEEP = "keep"
    MONTHS = "months"
    WAIVE = "waive"
    KEEP_ALL = "all"


def last_day_of_membership(leaves_on: date) -> date:
    """Return the day before `leaves_on`, from which the register no longer counts the organisation as a member."""
    return leaves_on - timedelta(days=1)


def is_for_later_year(fee: Fee, leaves_on: date) -> bool:
    """Return whether this is the yearly fee of a year in which the organisation is no longer a member."""
    return fee.kind == Fee.Reason.YEARLY and fee.year > last_day_of_membership(leaves_on).year


def open_fees(member: Member, leaves_on: date) -> list[Fee]:
    """Return the member's unpaid fees, and its yearly fees for the years after it leaves even if they are paid."""
    charged = Fee.objects.filter(member=member, amount__gt=0).select_related("member")
    return [fee for fee in charged if fee.left or is_for_later_year(fee, leaves_on)]


def amount_on_leaving(fee: Fee, choice: str, leaves_on: date) -> Decimal:
    """Return the amount that an open fee gets from the coordinator's choice.

    A fee for a year after the membership is dropped, and what was paid for it becomes an overpayment. No other fee
    falls below what has been paid, because statutes differ on refunds.
    """
    if choice == OnLeaving.KEEP_ALL:
        return fee.amount
    if is_for_later_year(fee, leaves_on):
        return ZERO
    if choice == OnLeaving.KEEP:
        return fee.amount
    if choice == OnLeaving.WAIVE:
        return fee.paid
    last_day = last_day_of_membership(leaves_on)
    if fee.kind != Fee.Reason.YEARLY or fee.year < last_day.year:
        return fee.amount
    # The fee of a member that joined during the year is already for fewer months.
    months_charged = months_left(fee.member.joined_on, fee.year)
    months_after_leaving = MONTHS - last_day.month
    if months_charged <= months_after_leaving:
        return fee.paid
    return max(share(fee.amount, months_charged - months_after_leaving, of=months_charged), fee.paid)


def close_fees(fees: Sequence[Fee], choice: str, leaves_on: date, by: User) -> None:
    """Give these open fees their new amounts, and tell the member about those for which it had a notice.

    The caller must hold the ledger's lock.
    """
    # All amounts are worked out first, because one change can move an overpayment to the next fee.
    amounts = [(fee, amount_on_leaving(fee, choice, leaves_on)) for fee in fees]
    changed = []
    for fee, amount in amounts:
        if amount != fee.amount:
            ledger.change_amount(fee, amount)
            changed.append(fee)
    for fee in changed:
        fee.refresh_from_db()
        notices.amount_changed(fee, by)


def decide_ahead(departure: Departure, fees: Sequence[Fee], choice: str) -> None:
    """Store the choice with a confirmed departure. Nothing changes before its day, as it can still be withdrawn."""
    decision = {"choice": choice, "amounts": {str(fee.pk): str(fee.amount) for fee in fees}}
    Departure.objects.filter(pk=departure.pk).update(about_fees=decision)


def carry_out_decision(departure: Departure, leaves_on: date, by: User | None) -> None:
    """Apply the choice that was stored with a departure, now that the membership has ended.

    A fee that was added or changed since then stays owed, because the coordinator did not decide about that amount. The
    caller must hold the ledger's lock.
    """
    decision = departure.about_fees
    if not decision or by is None:
        return
    fees = open_fees(departure.member, leaves_on)
    decided = [fee for fee in fees if decision["amounts"].get(str(fee.pk)) == str(fee.amount)]
    close_fees(decided, decision["choice"], leaves_on, by)
