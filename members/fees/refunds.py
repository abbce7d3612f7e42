"""Undoing a refund or a bank's reversal, and a credit that was taken for money which had been refunded.

The caller of a function that saves anything must hold the ledger's lock.
"""

from collections import defaultdict
from dataclasses import dataclass
from decimal import Decimal

from django.db import transaction
from django.db.models import F, Q, QuerySet, Sum

from cluster_portal.base.money import ZERO
from cluster_portal.base.required import require_not_none
from members.fees import ledger
from members.fees.payer_erasure import erase_payer_if_unassigned
from members.fees.statements.questions import reopen_question
from members.fees.undoing import amount_received
from members.models import BankEntry, DismissedEntry, Fee, Payment, ReplacedPayment, User


@dataclass(frozen=True)
class _CreditPart:
    """A part of a credit that went unrecorded, because the payment by hand that it replaced had been refunded."""

    link: ReplacedPayment
    amount: Decimal
    # This is None if the credit has been undone as a mistake.
    fee: Fee | None


def uncancelled_refunds() -> QuerySet[Payment]:
    """Return the refunds and the bank's reversals that have not been cancelled."""
    return Payment.objects.without_cancelled_refunds().filter(cause=Payment.Cause.RETURNED)


def _refund_rows_to_cancel(refund: Payment) -> list[Payment]:
    """Return the rows that are cancelled together. A bank's reversal has one for each payment that it took back."""
    if refund.bank_entry is None:
        return [refund]
    return list(uncancelled_refunds().filter(bank_entry=refund.bank_entry))


def _unrecorded_credit_parts(refund: Payment) -> list[_CreditPart]:
    """Return what credits would also have recorded if this refund of a payment by hand had never been there."""
    parts = []
    rest = -refund.amount
    for link in require_not_none(refund.reverses).replacements.all():
        if amount := min(rest, link.refunded):
            parts.append(_CreditPart(link, amount, _fee_of_credit(link)))
            rest -= amount
    return parts


def _fee_of_credit(link: ReplacedPayment) -> Fee | None:
    """Return the fee for which the link's credit counts, preferably one of the replaced payment's member."""
    by_hand = link.payment
    if refunded_credits().filter(pk=link.bank_entry_id).exists():
        return by_hand.fee
    shares = link.bank_entry.payments.filter(reverses=None).order_by("-pk")
    fees = [share.fee for share in shares if amount_received(share)]
    return min(fees, key=lambda fee: fee.member_id != by_hand.fee.member_id, default=None)


def amounts_restored_by_cancelling(refund: Payment) -> dict[Fee, Decimal]:
    """Return what each fee gets back if the refund is cancelled."""
    amounts: dict[Fee, Decimal] = defaultdict(Decimal)
    for row in _refund_rows_to_cancel(refund):
        amounts[row.fee] -= row.amount
        for part in _unrecorded_credit_parts(row):
            amounts[row.fee] -= part.amount
            if part.fee:
                amounts[part.fee] += part.amount
    return {fee: amount for fee, amount in amounts.items() if amount}


def reversals_dismissed_for_refund(refund: Payment) -> list[DismissedEntry]:
    """Return the bank's reversals that were dismissed because this refund had recorded them, or a part of them."""
    of_member = uncancelled_refunds().filter(fee__member=refund.fee.member_id, bank_entry=None)
    amounts = {str(pk): amount for pk, amount in of_member.values_list("pk", "amount")}
    # A dismissal names only the largest of its refunds. If that is less than the reversal, it counted on others too.
    return [
        reversal
        for reversal in DismissedEntry.objects.filter(duplicate_of__in=amounts)
        if reversal.duplicate_of == str(refund.pk)
        or (str(refund.pk) in amounts and amounts[reversal.duplicate_of] > reversal.amount)
    ]


def reversal_cut_short_by(refund: Payment) -> BankEntry | None:
    """Return a later reversal of the same money that was deducted only in part, because this refund had taken some."""
    is_same_money = Q()
    for row in _refund_rows_to_cancel(refund):
        payment = require_not_none(row.reverses)
        is_same_money |= Q(reverses=payment) | Q(reverses__bank_entry__replacements__payment=payment)
        if payment.bank_entry:
            is_same_money |= Q(reverses__bank_entry=payment.bank_entry)
    later = uncancelled_refunds().filter(is_same_money, pk__gt=refund.pk)
    entries = BankEntry.objects.filter(pk__in=later.values("bank_entry")).exclude(payments=refund)
    return entries.alias(deducted=Sum("payments__amount")).filter(deducted__gt=F("amount")).first()


@transaction.atomic
def cancel_refund(refund: Payment, *, by: User) -> None:
    """Give the books back what a wrong refund or a wrongly deducted reversal has taken.

    The bank's entry for it, if there is one, becomes an unanswered question again.
    """
    cancelled = _refund_rows_to_cancel(refund)
    duplicates = reversals_dismissed_for_refund(refund)
    rows = [ledger.build_refund_cancellation(row, by=by) for row in cancelled]
    unrecorded: dict[tuple[BankEntry, Fee], Decimal] = defaultdict(Decimal)
    for row in cancelled:
        for part in _unrecorded_credit_parts(row):
            rows.append(_increase_replaced_amount(part, by))
            if part.fee:
                unrecorded[part.link.bank_entry, part.fee] += part.amount
    for (credit, fee), amount in unrecorded.items():
        rows += _build_extra_credit_payments(credit, fee, amount, by)
    ledger.record_payments(rows)

    member_pks = {row.fee.member_id for row in cancelled}
    if entry := refund.bank_entry:
        erase_payer_if_unassigned(entry)
        reopen_question(entry, member_pks)
    for duplicate in duplicates:
        reopen_question(duplicate, member_pks)


def _increase_replaced_amount(part: _CreditPart, by: User) -> Payment:
    """Update the link, and return the unsaved row by which its credit replaces this much more of the payment."""
    link = part.link
    link.amount += part.amount
    link.refunded -= part.amount
    link.save()
    return ledger.build_reversal(link.payment, Payment.Cause.REPLACED, day=link.payment.day, by=by, amount=part.amount)


def _build_extra_credit_payments(credit: BankEntry, fee: Fee, amount: Decimal, by: User) -> list[Payment]:
    """Return the unsaved rows that record this much more of a credit for a fee.

    Its earlier payment is taken into the new one, so that one transfer is shown and undone as one payment.
    """
    untouched = credit.payments.filter(fee=fee, reverses=None, reversals=None)
    rows = [
        ledger.build_reversal(share, Payment.Cause.REPLACED, day=share.day, by=by, bank_entry=credit)
        for share in untouched
    ]
    total = amount + sum(share.amount for share in untouched)
    return [*rows, Payment(fee=fee, amount=total, day=credit.day, bank_entry=credit, recorded_by=by)]


def refunded_credits() -> QuerySet[BankEntry]:
    """Return the credits that have no payment of their own, because they are money that was typed and then refunded."""
    return BankEntry.objects.alias(refunded=Sum("replacements__refunded", default=ZERO)).filter(
        amount__gt=0, refunded__gte=F("amount")
    )


@transaction.atomic
def reopen_refunded_credit(credit: BankEntry, *, by: User) -> None:
    """Undo the answer that made this one of the `refunded_credits`. It becomes an unanswered question again."""
    links = list(credit.replacements.select_related("payment__fee"))
    credit.replacements.all().delete()
    ledger.record_payments(
        [
            Payment(fee=link.payment.fee, amount=link.amount, day=link.payment.day, recorded_by=by)
            for link in links
            if link.amount
        ]
    )
    erase_payer_if_unassigned(credit)
    reopen_question(credit, {link.payment.fee.member_id for link in links})
