"""What becomes of a member's open fees when its membership ends, and when that is undone."""

from collections.abc import Sequence
from datetime import date, timedelta
from decimal import Decimal
from itertools import groupby

from django.db.models import QuerySet

from cluster_portal.base.money import ZERO
from cluster_portal.base.required import require_not_none
from cluster_portal.base.saving import save_fields
from cluster_portal.mail.outbox import Letter, MailPreview
from members.fees import ledger, notices
from members.fees.allocation import load_member_ledgers
from members.fees.collectable import OnLeaving, collectable_fees, fees_on_hold, sent_fees_and_debts
from members.fees.mail.emails import email_remaining_debt
from members.fees.mail.recipients import payer_of
from members.fees.yearly_amounts import MONTHS, months_to_charge, prorate_amount
from members.models import Departure, Fee, FeeSettings, Member, MembershipStep, User


def last_day_of_membership(leaves_on: date) -> date:
    """Return the day before `leaves_on`, from which the register no longer counts the organisation as a member."""
    return leaves_on - timedelta(days=1)


def is_for_year_after_leaving(fee: Fee, leaves_on: date) -> bool:
    """Return whether this is the yearly fee of a year in which the organisation is no longer a member."""
    return fee.kind == Fee.Reason.YEARLY and fee.year > last_day_of_membership(leaves_on).year


def readmission_undone_by(member_pk: int, leaves_on: date) -> MembershipStep | None:
    """Return the readmission that an ending on this day undoes. One that itself undid an ending does not count."""
    kinds = [MembershipStep.Kind.END, MembershipStep.Kind.READMIT]
    first = MembershipStep.objects.filter(member=member_pk, kind__in=kinds, day=leaves_on).order_by("pk").first()
    if first and first.kind == MembershipStep.Kind.READMIT:
        return first
    return None


def is_charged_after_readmission(fee: Fee, readmission: MembershipStep) -> bool:
    """Return whether this is an entry fee or a yearly fee of the membership that began with the readmission."""
    return fee.kind != Fee.Reason.DEBT and fee.year >= readmission.day.year and fee.created_at >= readmission.made_at


def is_dropped_by_departure(fee: Fee) -> bool:
    """Return whether a confirmed departure will drop this unpaid fee, whatever its amount is by then."""
    departure = Departure.waiting_of(fee.member)
    if departure is None or departure.confirmed_day is None:
        return False
    return is_for_year_after_leaving(fee, departure.confirmed_day) and fees_on_hold().filter(pk=fee.pk).exists()


def fees_affected_by_leaving(member: Member, leaves_on: date) -> list[Fee]:
    """Return the member's unpaid fees, and those that its leaving may drop even if they are paid.

    A fee of its last year also counts as unpaid if it takes an overpayment to cover it.
    """
    last_year = last_day_of_membership(leaves_on).year
    readmission = readmission_undone_by(member.pk, leaves_on)
    fees = []
    for fee in Fee.objects.filter(member=member, amount__gt=0).select_related("member"):
        uses_overpayment = fee.year == last_year and ledger.paid_without_overpayment(fee) < fee.paid
        may_be_dropped = is_for_year_after_leaving(fee, leaves_on) or (
            readmission and is_charged_after_readmission(fee, readmission)
        )
        if fee.left or uses_overpayment or may_be_dropped:
            fees.append(fee)
    return fees


def amount_on_leaving(fee: Fee, choice: str, leaves_on: date) -> Decimal:
    """Return the amount that an open fee gets from the coordinator's choice.

    A fee for a year after the membership, or for a readmission that is undone, is dropped. What was paid for it becomes
    an overpayment. No other fee falls below what was paid for it, because statutes differ on refunds.
    """
    if readmission := readmission_undone_by(fee.member_id, leaves_on):
        if is_charged_after_readmission(fee, readmission):
            return ZERO
        if choice != OnLeaving.WAIVE:
            # The earlier ending has settled this fee.
            return fee.amount
    if choice == OnLeaving.KEEP_ALL:
        return fee.amount
    if is_for_year_after_leaving(fee, leaves_on):
        return ZERO
    if choice == OnLeaving.KEEP:
        return fee.amount
    paid = ledger.paid_without_overpayment(fee)
    if choice == OnLeaving.WAIVE:
        return paid
    last_day = last_day_of_membership(leaves_on)
    if fee.kind != Fee.Reason.YEARLY or fee.year < last_day.year or _was_cut_by_earlier_ending(fee):
        return fee.amount
    # The fee of a member that joined during the year is already for fewer months.
    months_charged = months_to_charge(fee.member.joined_on, fee.year)
    months_after_leaving = MONTHS - last_day.month
    earlier = _part_for_earlier_membership(fee)
    if not earlier and (readmission := _first_return_since_charging(fee)):
        # The earlier ending left the fee whole, so it is still for all the months for which it was charged.
        months_charged = max(months_charged, months_to_charge(readmission.joined_on, fee.year))
    if months_charged <= months_after_leaving or leaves_on == fee.member.joined_on:
        return max(earlier, paid)
    latest = prorate_amount(fee.amount - earlier, months_charged - months_after_leaving, of=months_charged)
    return max(earlier + latest, paid)


def _part_for_earlier_membership(fee: Fee) -> Decimal:
    """Return what the end of an earlier membership left of the fee. Only the rest is for the months since a return."""
    joined_on = fee.member.joined_on
    for ending in _membership_endings(fee.member_id).filter(lowered_fees__has_key=str(fee.pk)):
        if joined_on and ending.day < joined_on:
            _old_amount, new_amount = require_not_none(ending.lowered_fees)[str(fee.pk)]
            return min(Decimal(new_amount), fee.amount)
    return ZERO


def _first_return_since_charging(fee: Fee) -> MembershipStep | None:
    """Return the readmission that followed the membership for which the fee was charged, if there is one."""
    joined_on = fee.member.joined_on
    returns = MembershipStep.objects.filter(member=fee.member_id, kind=MembershipStep.Kind.READMIT)
    if joined_on is None or not returns.exists() or _was_charged_again(fee):
        return None
    return returns.filter(day__lte=joined_on, made_at__gt=fee.created_at).order_by("pk").first()


def _was_charged_again(fee: Fee) -> bool:
    """Return whether the fee was dropped and then revived with another amount. An undo brings back the same one."""
    amounts = [amount for amount, _rows in groupby(fee.events.order_by("pgh_id").values_list("amount", flat=True))]
    changes = zip(amounts, amounts[1:], amounts[2:], strict=False)
    return any(between == ZERO and after != before for before, between, after in changes)


def _membership_endings(member_pk: int) -> QuerySet[MembershipStep]:
    """Return the steps that ended a membership of this member, the latest first."""
    return MembershipStep.objects.filter(member=member_pk, kind=MembershipStep.Kind.END)


def _was_cut_by_earlier_ending(fee: Fee) -> bool:
    """Return whether the fee has the amount that the end of an earlier membership gave it."""
    return any(fee in _amounts_before_ending(ending) for ending in _membership_endings(fee.member_id))


def adjust_fees_on_leaving(member: Member, fees: Sequence[Fee], choice: str, leaves_on: date, by: User) -> None:
    """Give these open fees their new amounts, and store the old ones with the step that has just ended the membership.

    The caller must hold the ledger's lock.
    """
    # All amounts are worked out first, because one change can move an overpayment to the next fee.
    amounts = {fee: amount_on_leaving(fee, choice, leaves_on) for fee in fees}
    changes = {fee: amount for fee, amount in amounts.items() if amount != fee.amount}
    ending = _membership_endings(member.pk)[0]
    save_fields(ending, lowered_fees={str(fee.pk): [str(fee.amount), str(amount)] for fee, amount in changes.items()})
    _change_amounts_and_notify(member, changes, by)


def _change_amounts_and_notify(member: Member, amounts: dict[Fee, Decimal], by: User) -> None:
    """Give the fees these amounts, and tell the member about those for which it had a notice."""
    for fee, amount in amounts.items():
        ledger.change_amount(fee, amount)
    notices.notify_of_new_amounts(member, list(amounts), by)


def notify_of_remaining_debt(member: Member) -> None:
    """Email a member whose membership has just ended what it still owes, unless new notices have just said all of it.

    Fees without a notice count too, unless the ending undoes a readmission. The caller must hold the ledger's lock.

    The debt has its own email, because editors and staff without the area “Fees” can read the one about the membership.
    """
    ending = _membership_endings(member.pk)[0]
    owed = collectable_fees()
    if readmission_undone_by(member.pk, ending.day):
        owed = sent_fees_and_debts()
    fees = list(owed.filter(member=member).prefetch_related("notices"))
    lowered = _amounts_before_ending(ending)
    if all(fee.notice and fee in lowered for fee in fees):
        return
    if account := FeeSettings.current():
        email_remaining_debt(payer_of(member.pk), fees, account)


def preview_remaining_debt(member: Member, new_amounts: dict[Fee, Decimal]) -> list[Letter]:
    """Render the email that `notify_of_remaining_debt` sends once the fees have these amounts. Nothing is saved.

    The list is empty if a fee gets a new notice, whose number and last day are not known yet.
    """
    books = load_member_ledgers([member.pk])[member.pk]
    for fee, amount in new_amounts.items():
        books.fees[fee.pk].amount = amount
    for pk, coverage in books.allocate_payments().items():
        books.fees[pk].paid = coverage.total
    owed = [fee for fee in books.fees.values() if fee.left]
    account = FeeSettings.current()
    if not account or not owed or any(fee.notice and fee.notice.amount != fee.amount for fee in owed):
        return []
    preview = MailPreview()
    email_remaining_debt(payer_of(member.pk), owed, account, put=preview)
    return preview.letters


def _amounts_before_ending(ending: MembershipStep) -> dict[Fee, Decimal]:
    """Return the fees that this ending has lowered and nobody has changed since, with the amounts that they had."""
    lowered = ending.lowered_fees or {}
    amounts = {}
    for fee in Fee.objects.filter(pk__in=list(lowered)):
        old_amount, new_amount = lowered[str(fee.pk)]
        if fee.amount == Decimal(new_amount):
            amounts[fee] = Decimal(old_amount)
    return amounts


def amounts_to_restore(member: Member, left_on: date) -> dict[Fee, Decimal]:
    """Return the amounts that undoing the ending of this day gives back. A fee that was entered again is left out."""
    amounts = {}
    ending = _membership_endings(member.pk).filter(day=left_on)[0]
    for fee, amount in _amounts_before_ending(ending).items():
        same = Fee.objects.filter(member=member, year=fee.year, kind=fee.kind, amount__gt=0)
        if fee.kind == Fee.Reason.DEBT:
            # A member can have several debts for one year.
            same = same.filter(created_at__gt=ending.made_at)
        if fee.amount or not same.exists():
            amounts[fee] = amount
    return amounts


def restore_fees_cut_on_leaving(member: Member, by: User) -> None:
    """Undo what the member's last ending did to its fees. The caller must hold the ledger's lock."""
    ending = _membership_endings(member.pk)[0]
    _change_amounts_and_notify(member, amounts_to_restore(member, ending.day), by)
    save_fields(ending, lowered_fees=None)


def unmark_fee_as_dropped(fee: Fee) -> None:
    """Take a returned member's revived fee out of its endings, so that it is not proposed again once it is waived."""
    for ending in fee.member.steps.filter(lowered_fees__isnull=False):
        if require_not_none(ending.lowered_fees).pop(str(fee.pk), None):
            ending.save(update_fields=["lowered_fees"])


def store_departure_fee_choice(departure: Departure, fees: Sequence[Fee], choice: str) -> None:
    """Store the choice with a confirmed departure. No amount changes before its day, as it can still be withdrawn."""
    decision = {"choice": choice, "amounts": {str(fee.pk): str(fee.amount) for fee in fees}}
    Departure.objects.filter(pk=departure.pk).update(about_fees=decision)


def update_notices_for_departure(member: Member, by: User | None = None) -> None:
    """Send the new notice of each sent fee whose amount changed during a hold that has now ended.

    Without `by`, it is issued in the name of whoever issued the old one. The caller must hold the ledger's lock.
    """
    fees = collectable_fees().filter(member=member).prefetch_related("notices")
    if changed := [fee for fee in fees if fee.notice and fee.notice.amount != fee.amount]:
        notices.notify_of_new_amounts(member, changed, by or require_not_none(changed[0].notice).issued_by)


def apply_departure_fee_choice(departure: Departure, leaves_on: date, by: User) -> None:
    """Apply the choice that was stored with a departure, or else the usual one, now that the membership has ended.

    The choice holds for all years after the membership. Any other fee that was added or changed since then stays owed,
    because the coordinator did not decide about that amount. The caller must hold the ledger's lock.
    """
    decision = departure.about_fees or {"choice": OnLeaving.KEEP, "amounts": {}}
    fees = fees_affected_by_leaving(departure.member, leaves_on)
    decided = [
        fee
        for fee in fees
        if is_for_year_after_leaving(fee, leaves_on) or decision["amounts"].get(str(fee.pk)) == str(fee.amount)
    ]
    adjust_fees_on_leaving(departure.member, decided, decision["choice"], leaves_on, by)
