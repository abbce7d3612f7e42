"""Works out which of a member's fees its payments cover. Nothing here changes the books.

A payment covers the fee for which it was recorded, then the notices that had been sent by its day, and then the debts
that had been entered. The rest is an overpayment, which covers any other fee. In each group the oldest fee comes first.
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


@dataclass
class Cover:
    """The money that covers one fee."""

    paid_for_it: Decimal = ZERO
    from_overpayment: Decimal = ZERO

    @property
    def total(self) -> Decimal:
        """Return the value for `Fee.paid`."""
        return self.paid_for_it + self.from_overpayment


@dataclass
class MemberBooks:
    """One member's fees and receipts, each with the oldest first. The keys are the fees' primary keys."""

    fees: dict[int, Fee] = field(default_factory=dict)
    first_notice_at: dict[int, datetime | None] = field(default_factory=dict)
    receipts: list[NetPayment] = field(default_factory=list)

    def allocate_payments(self) -> dict[int, Cover]:
        """Return what covers each fee, by its primary key."""
        covers = {pk: Cover() for pk in self.fees}
        surpluses = []
        for receipt in self.receipts:
            cover = covers[receipt.fee_pk]
            part = min(receipt.amount, self.fees[receipt.fee_pk].amount - cover.total)
            cover.paid_for_it += part
            if part < receipt.amount:
                surpluses.append((receipt, receipt.amount - part))

        short = [fee for fee in self.fees.values() if covers[fee.pk].total < fee.amount]
        for receipt, surplus in surpluses:
            rest = surplus
            sent = [fee for fee in short if self._was_sent_before(fee, receipt)]
            debts = [fee for fee in short if fee.kind == Fee.Reason.DEBT and fee.created_at <= receipt.recorded_at]
            for fee in [*sent, *debts]:
                part = min(rest, fee.amount - covers[fee.pk].total)
                covers[fee.pk].paid_for_it += part
                rest -= part
            for fee in short:
                part = min(rest, fee.amount - covers[fee.pk].total)
                covers[fee.pk].from_overpayment += part
                rest -= part
        return covers

    def _was_sent_before(self, fee: Fee, receipt: NetPayment) -> bool:
        """Return whether the fee had a notice by the payment's day. One sent after its recording never counts."""
        sent_at = self.first_notice_at[fee.pk]
        return sent_at is not None and sent_at <= receipt.recorded_at and timezone.localdate(sent_at) <= receipt.day


def load_books(member_pks: Collection[int]) -> defaultdict[int, MemberBooks]:
    """Return the books of each of these members by its primary key, in two queries."""
    books: defaultdict[int, MemberBooks] = defaultdict(MemberBooks)
    fees = Fee._base_manager.filter(member__in=member_pks).order_by("year", "pk")
    for fee in fees.annotate(first_notice_at=Min("notices__issued_at")):
        books[fee.member_id].fees[fee.pk] = fee
        books[fee.member_id].first_notice_at[fee.pk] = fee.first_notice_at

    # The reversals come last, because one can be dated before its payment.
    payments = Payment.objects.filter(fee__member__in=member_pks).order_by("cause", "day", "pk")
    rows = payments.values_list("pk", "reverses", "fee__member", "fee", "amount", "day", "recorded_at")
    receipts: dict[int, NetPayment] = {}
    for pk, reversed_pk, member_pk, fee_pk, amount, day, recorded_at in rows:
        if reversed_pk:
            receipts[reversed_pk].amount += amount
        else:
            receipts[pk] = NetPayment(fee_pk, amount, day, recorded_at)
            books[member_pk].receipts.append(receipts[pk])
    return books
