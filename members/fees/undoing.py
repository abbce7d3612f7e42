"""Undoing a payment as a mistake or moving it to another fee, with the payments by hand that this concerns."""

from collections.abc import Mapping, Sequence
from decimal import Decimal

from django.db import transaction
from django.db.models import QuerySet

from cluster_portal.base.money import ZERO
from cluster_portal.base.required import require_not_none
from members.fees import ledger
from members.fees.payer_erasure import erase_payer_if_unassigned
from members.fees.statements.credits import YEAR
from members.models import Fee, Payment, ReplacedPayment, User


def manual_payments_replaced_by(payment: Payment) -> list[ReplacedPayment]:
    if payment.bank_entry is None:
        return []
    replaced = payment.bank_entry.replacements.filter(payment__fee__in=Fee.objects.all())
    return list(replaced.select_related("payment__fee__member"))


def possible_duplicate_payments(payment: Payment) -> QuerySet[Payment]:
    """Return the payments that may be the same money: those by hand for a credit, and credits for one by hand."""
    others = Payment.objects.filter(reverses=None)
    if payment.bank_entry_id:
        return others.filter(bank_entry=None)
    return others.filter(bank_entry__isnull=False, day__range=(payment.day - YEAR, payment.day + YEAR))


def active_duplicate_candidates(payment: Payment, member_pk: int) -> list[Payment]:
    """Return the payment's counterparts of this member, except those that were undone or replaced."""
    others = possible_duplicate_payments(payment).filter(fee__member=member_pk).select_related("fee__member")
    return [other for other in others.prefetch_related("reversals", "replacements") if amount_received(other)]


def amount_received(payment: Payment) -> Decimal:
    """Return what remains of the payment, together with its refunds that no credit has taken over."""
    causes = (Payment.Cause.RETURNED, Payment.Cause.RESTORED)
    refunds = sum(row.amount for row in payment.reversals.all() if row.cause in causes)
    return payment.remaining - refunds - sum(link.refunded for link in payment.replacements.all())


def amount_of_credit(payment: Payment) -> Decimal:
    """Return what the member has received with this payment's credit, which may be split over several fees."""
    return sum(map(amount_received, _payments_from_same_credit(payment)), ZERO)


def _payments_from_same_credit(payment: Payment) -> QuerySet[Payment]:
    """Return the member's payments that come from the same credit as this one, which is among them."""
    return require_not_none(payment.bank_entry).payments.filter(fee__member=payment.fee.member_id, reverses=None)


def amount_to_restore(replaced: ReplacedPayment, other_credit: Payment | None) -> Decimal:
    """Return how much of a wrongly replaced payment is recorded again, given the credit that it really is, if any."""
    if other_credit is None:
        return replaced.amount
    return max(replaced.amount - amount_of_credit(other_credit), ZERO)


def manual_excess_over_bank(payment: Payment, amount: Decimal, same_money: Sequence[Payment]) -> Decimal:
    """Return how much more was recorded by hand than the bank shows, if this amount of the payment is `same_money`."""
    if not same_money:
        return ZERO
    others = sum(map(amount_received, same_money), ZERO)
    if payment.bank_entry_id:
        return max(others - amount, ZERO)
    return max(amount - others, ZERO)


@transaction.atomic
def reverse_or_move_payment(
    payment: Payment,
    amount: Decimal,
    *,
    by: User,
    not_replaced: Mapping[ReplacedPayment, Payment | None],
    move_to: Fee | None = None,
    same_money: Sequence[Payment] = (),
    corrects_amount: bool = False,
) -> None:
    """Reverse this amount of a payment as a mistake, and record it for the fee `move_to` if that is given.

    `not_replaced` has the payments by hand that the credit should not have replaced. Each is recorded again, unless it
    is given with the other credit that it really is. `same_money` has those `active_duplicate_candidates` at the new
    fee that are the moved money. With `corrects_amount`, their `manual_excess_over_bank` is reversed too. The caller
    must hold the ledger's lock.
    """
    entry = payment.bank_entry
    rows = [_build_mistake_reversal(payment, amount, by)]
    for replaced, other_credit in not_replaced.items():
        link = ReplacedPayment.objects.filter(pk=replaced.pk)
        by_hand = replaced.payment
        restored = amount_to_restore(replaced, other_credit)
        rows.append(Payment(fee=by_hand.fee, amount=restored, day=by_hand.day, recorded_by=by))
        if other_credit:
            to_deduct = min(replaced.refunded, max(amount_of_credit(other_credit) - replaced.amount, ZERO))
            refunded = ZERO
            for share in _payments_from_same_credit(other_credit):
                part = min(to_deduct - refunded, share.remaining)
                rows.append(_build_mistake_reversal(share, part, by))
                refunded += part
            link.update(bank_entry=other_credit.bank_entry, amount=replaced.amount - restored, refunded=refunded)
        else:
            link.delete()

    # The credit was recorded without the refunds of those payments. That part of it goes where the rest of it goes.
    unrecorded = sum((replaced.refunded for replaced in not_replaced), ZERO)
    if amount == payment.remaining:
        amount += unrecorded
    else:
        rows.append(Payment(fee=payment.fee, amount=unrecorded, day=payment.day, bank_entry=entry, recorded_by=by))

    links = []
    if move_to:
        moved = Payment(fee=move_to, amount=amount, day=payment.day, bank_entry=entry, recorded_by=by)
        rows.append(moved)
        if entry:
            links = _build_moved_credit_links(moved, same_money, corrects_amount)
        else:
            links = _build_moved_manual_payment_links(moved, same_money, corrects_amount)
        moved.amount -= sum(new_link.refunded for new_link in links)
    for new_link in links:
        by_hand = new_link.payment
        rows.append(
            ledger.build_reversal(by_hand, Payment.Cause.REPLACED, day=by_hand.day, by=by, amount=new_link.amount)
        )
    ledger.record_payments([row for row in rows if row.amount], links)

    if entry:
        erase_payer_if_unassigned(entry)


def _build_mistake_reversal(payment: Payment, amount: Decimal, by: User) -> Payment:
    """Return an unsaved reversal on the payment's own day, so that no period shows money that never came."""
    return ledger.build_reversal(payment, Payment.Cause.MISTAKE, day=payment.day, by=by, amount=amount)


def _build_moved_credit_links(
    moved: Payment, by_hand: Sequence[Payment], corrects_amount: bool
) -> list[ReplacedPayment]:
    """Return the unsaved links by which a moved credit replaces these payments: whole, or else up to its amount."""
    entry = require_not_none(moved.bank_entry)
    links = []
    rest = moved.amount
    for payment in by_hand:
        amount = payment.remaining
        if not corrects_amount:
            amount = min(amount, rest)
            rest -= amount
        refunded = min(amount_received(payment) - payment.remaining, rest)
        rest -= refunded
        if amount or refunded:
            links.append(ReplacedPayment(payment=payment, bank_entry=entry, amount=amount, refunded=refunded))
    return links


def _build_moved_manual_payment_links(
    moved: Payment, credits: Sequence[Payment], corrects_amount: bool
) -> list[ReplacedPayment]:
    """Return the unsaved links by which these credits replace a moved payment: whole, or else up to their amounts."""
    links = []
    rest = moved.amount
    for credit in credits:
        if amount := min(rest, amount_received(credit)):
            links.append(ReplacedPayment(payment=moved, bank_entry=require_not_none(credit.bank_entry), amount=amount))
            rest -= amount
    if corrects_amount:
        links[-1].amount += rest
    return links
