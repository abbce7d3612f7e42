"""Works out which of a member's fees its payments cover. Nothing here changes the books.

A payment covers the fee for which it was recorded, then the notices that had been sent by its day, and then the debts
that had been entered. The rest is an overpayment, which covers any other fee. In each group the oldest fee comes first,
but a fee that is entered later takes no overpayment from one that was there before.
"""

from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal

from django.db.models import Min
from django.utils import timezone

from cluster_portal.base.money import ZERO
from members.models import Fee, Payment


@dataclass
class NetPayment:
    """A payment less its reversals."""

    fee_pk: int
    amount: Decimal
    day: date
    recorded_at: datetime
    # The money may have been in the books before, as a payment by hand.
    known_since: datetime


@dataclass
class FeeCoverage:
    """The money that covers one fee."""

    paid_for_it: Decimal = ZERO
    from_overpayment: Decimal = ZERO

    @property
    def total(self) -> Decimal:
        """Return the value for `Fee.paid`."""
        return self.paid_for_it + self.from_overpayment


@dataclass
class MemberLedger:
    """One member's fees and payments, each with the oldest first. The dictionaries are keyed by `Fee.pk`."""

    fees: dict[int, Fee] = field(default_factory=dict)
    first_notice_at: dict[int, datetime | None] = field(default_factory=dict)
    payments: list[NetPayment] = field(default_factory=list)

    def allocate_payments(self) -> dict[int, FeeCoverage]:
        """Return what covers each fee, by its primary key."""
        covers = {pk: FeeCoverage() for pk in self.fees}
        for payment in self.payments:
            self._allocate_payment(payment, covers)
        return covers

    def _allocate_payment(self, payment: NetPayment, covers: dict[int, FeeCoverage]) -> None:
        """Add one payment to the covers, which hold the earlier payments."""
        own_fee = self.fees[payment.fee_pk]
        own_cover = covers[own_fee.pk]
        part = min(payment.amount, own_fee.amount - own_cover.paid_for_it)
        own_cover.paid_for_it += part
        rest = payment.amount - part
        # The fee may no longer need an earlier overpayment.
        freed = max(own_cover.total - own_fee.amount, ZERO)
        own_cover.from_overpayment -= freed
        if not rest and not freed:
            return

        intended = self._next_fees_to_cover(payment)
        for fee in intended:
            part = min(rest, fee.amount - covers[fee.pk].total)
            covers[fee.pk].paid_for_it += part
            rest -= part

        overpaid = rest + freed
        # The fees that existed when the money became known keep their order. The others follow as they were entered.
        in_turn = sorted(self.fees.values(), key=lambda fee: max(fee.created_at, payment.known_since))
        for fee in [*intended, *in_turn]:
            part = min(overpaid, fee.amount - covers[fee.pk].total)
            covers[fee.pk].from_overpayment += part
            overpaid -= part

    def _next_fees_to_cover(self, payment: NetPayment) -> list[Fee]:
        """Return the fees that the payment pays after its own, in that order. A fee can be listed twice."""
        own_fee = self.fees[payment.fee_pk]
        fees = self.fees.values()
        # A merge waives one of two fees for the same thing. Its payments count for the other.
        successors = [
            fee for fee in fees if not own_fee.amount and (fee.kind, fee.year) == (own_fee.kind, own_fee.year)
        ]
        sent = [fee for fee in fees if self._had_notice_before_payment(fee, payment)]
        debts = [fee for fee in fees if fee.kind == Fee.Reason.DEBT and fee.created_at <= payment.known_since]
        return [*successors, *sent, *debts]

    def _had_notice_before_payment(self, fee: Fee, payment: NetPayment) -> bool:
        """Return whether the fee had a notice by the payment's day. One sent after its recording never counts."""
        sent_at = self.first_notice_at[fee.pk]
        return sent_at is not None and sent_at <= payment.recorded_at and timezone.localdate(sent_at) <= payment.day


def load_member_ledgers(member_pks: Collection[int]) -> defaultdict[int, MemberLedger]:
    """Return the books of each of these members by its primary key, in two queries."""
    books: defaultdict[int, MemberLedger] = defaultdict(MemberLedger)
    fees = Fee._base_manager.filter(member__in=member_pks).order_by("year", "pk")
    for fee in fees.annotate(first_notice_at=Min("notices__issued_at")):
        books[fee.member_id].fees[fee.pk] = fee
        books[fee.member_id].first_notice_at[fee.pk] = fee.first_notice_at

    # The reversals come last, because one can be dated before its payment.
    payments = Payment.objects.filter(fee__member__in=member_pks).order_by("cause", "day", "pk")
    typed = payments.annotate(typed_at=Min("bank_entry__replacements__payment__recorded_at"))
    columns = ("pk", "reverses_id", "cause", "fee__member", "fee_id", "amount", "day", "recorded_at", "typed_at")
    net_payments: dict[int, NetPayment] = {}
    for pk, reversed_pk, cause, member_pk, fee_pk, amount, day, recorded_at, typed_at in typed.values_list(*columns):
        if reversed_pk:
            net_payments[reversed_pk].amount += amount
        else:
            known_since = min(recorded_at, typed_at or recorded_at)
            net_payments[pk] = NetPayment(fee_pk, amount, day, recorded_at, known_since)
            books[member_pk].payments.append(net_payments[pk])
        if cause == Payment.Cause.REPLACED:
            # If the replacement was undone, the payment has been recorded again with its fee and its day.
            for again in books[member_pk].payments:
                if (again.fee_pk, again.day) == (fee_pk, day):
                    again.known_since = min(again.known_since, net_payments[reversed_pk].known_since)
    return books
