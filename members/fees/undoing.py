"""Undoing a payment as a mistake or moving it to another fee, with the payments by hand that this concerns."""

from collections.abc import Sequence
from decimal import Decimal

from django.db import transaction
from django.db.models import Sum

from cluster_portal.base.money import ZERO
from members.fees import ledger
from members.fees.payers import erase_payers
from members.models import BankEntry, Fee, Payment, ReplacedPayment, User


def replaced_by(payment: Payment) -> list[ReplacedPayment]:
    """Return the payments by hand that this payment's credit has replaced."""
    if payment.bank_entry is None:
        return []
    replaced = payment.bank_entry.replacements.filter(payment__fee__in=Fee.objects.all())
    return list(replaced.select_related("payment__fee__member"))


def payments_by_hand(member_pk: int) -> list[Payment]:
    """Return the member's payments by hand that still count, which no statement has therefore confirmed."""
    payments = Payment.objects.filter(fee__member=member_pk, bank_entry=None, reverses=None)
    return [one for one in payments.select_related("fee__member").prefetch_related("reversals") if one.remaining]


@transaction.atomic
def undo_mistake(
    payment: Payment,
    amount: Decimal,
    *,
    by: User,
    separate: Sequence[ReplacedPayment] = (),
    move_to: Fee | None = None,
    same_money: Payment | None = None,
) -> None:
    """Reverse this amount of a payment as a mistake, and record it for the fee `move_to` if that is given.

    The `separate` payments by hand, which the credit should not have replaced, are recorded again. A credit that is
    moved replaces the payment by hand `same_money`. The caller must hold the ledger's lock.
    """
    entry = payment.bank_entry
    # A mistake is cancelled on its own day, so that no period shows money that never came.
    rows = [ledger.reversal_of(payment, Payment.Cause.MISTAKE, day=payment.day, by=by, amount=amount)]
    for replaced in separate:
        if replaced.amount:
            by_hand = replaced.payment
            rows.append(Payment(fee=by_hand.fee, amount=replaced.amount, day=by_hand.day, recorded_by=by))
    ReplacedPayment.objects.filter(pk__in=[replaced.pk for replaced in separate]).delete()

    # The credit was recorded without the refunds of those payments. That part of it goes where the rest of it goes.
    unrecorded = sum((replaced.refunded for replaced in separate), ZERO)
    if amount == payment.remaining:
        amount += unrecorded
    elif unrecorded:
        rows.append(Payment(fee=payment.fee, amount=unrecorded, day=payment.day, bank_entry=entry, recorded_by=by))

    if move_to:
        rows.append(Payment(fee=move_to, amount=amount, day=payment.day, bank_entry=entry, recorded_by=by))
    if entry and same_money:
        part = min(amount, same_money.remaining)
        rows.append(ledger.reversal_of(same_money, Payment.Cause.REPLACED, day=same_money.day, by=by, amount=part))
        ReplacedPayment.objects.create(payment=same_money, bank_entry=entry, amount=part)
    ledger.record(rows)

    if entry and not entry.payments.aggregate(assigned=Sum("amount"))["assigned"]:
        # The credit pays no fee now, so the cluster has no reason to keep who paid it.
        erase_payers(BankEntry.objects.filter(pk=entry.pk))
