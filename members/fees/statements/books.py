"""The ledger as matching needs it, read in a fixed number of queries."""

from collections import defaultdict
from decimal import Decimal
from hashlib import sha256

from django.utils import timezone

from cluster_portal.base.money import ZERO
from members.fees.statements.findings import Receipt
from members.models import BankEntry, Fee, Payment, PaymentNotice

_FEE_COLUMNS = ("year", "kind", "amount", "paid", "invoice_number")
_MEMBER_COLUMNS = ("member__name", "member__legal_name", "member__company_code")
_PAYMENT_COLUMNS = ("pk", "fee_id", "amount", "day", "bank_entry_id", "reverses_id", "cause", "recorded_at")


class Books:
    """All fees, notices, payments and stored entries of bank statements at one moment."""

    def __init__(self) -> None:
        """Read the ledger. A caller that goes on to save must hold its lock."""
        # Payments are read first. Without the lock, all that they refer to is then sure to be found.
        payments = list(Payment.objects.order_by("pk").values_list(*_PAYMENT_COLUMNS, named=True))
        self.entries = {entry.key: entry for entry in BankEntry.objects.order_by("pk")}
        fees = Fee.objects.select_related("member").only(*_FEE_COLUMNS, *_MEMBER_COLUMNS)
        self.fees = {fee.pk: fee for fee in fees.order_by("member__sort_key", "year", "pk")}
        self.fees_of: dict[int, list[Fee]] = defaultdict(list)
        for fee in self.fees.values():
            self.fees_of[fee.member_id].append(fee)
        self.notices = {
            (year, sequence): self.fees[fee_pk]
            for year, sequence, fee_pk in PaymentNotice.objects.values_list("year", "sequence", "fee")
            if fee_pk in self.fees
        }
        # These two are by the key of a stored entry.
        self.assigned: dict[str, Decimal] = defaultdict(lambda: ZERO)
        self.credits: dict[str, Receipt] = {}
        # These are the payments that were recorded by hand, by the primary key of their member.
        self.by_hand: dict[int, list[Receipt]] = defaultdict(list)

        entries = {entry.pk: entry for entry in self.entries.values()}
        receipts: dict[int, Receipt] = {}
        for payment in payments:
            entry = entries.get(payment.bank_entry_id)
            if entry:
                self.assigned[entry.key] += payment.amount
            if payment.fee_id not in self.fees:
                continue
            fee = self.fees[payment.fee_id]
            if payment.reverses_id:
                receipt = receipts[payment.reverses_id]
            elif entry:
                receipt = self.credits.setdefault(entry.key, Receipt(entry.day, {}, entry))
            else:
                recorded_on = timezone.localdate(payment.recorded_at)
                receipt = Receipt(payment.day, {}, hand_payment_pk=payment.pk, recorded_on=recorded_on)
                self.by_hand[fee.member_id].append(receipt)
            receipts[payment.pk] = receipt
            receipt.standing[fee] = receipt.standing.get(fee, ZERO) + payment.amount
            if payment.cause == Payment.Cause.RETURNED:
                receipt.returned -= payment.amount
                receipt.returned_on = max(receipt.returned_on, payment.day)
                receipt.is_reversed_by_bank |= entry is not None

        # Payments and notices are never changed or deleted, so their numbers tell whether there are new ones.
        facts = [len(payments), len(self.notices), [(fee.pk, fee.member_id, fee.amount) for fee in self.fees.values()]]
        self.state = sha256(repr(facts).encode()).hexdigest()

    def open_fees(self, member_pk: int) -> list[Fee]:
        """Return the member's unpaid fees, the oldest first. If it owes nothing, return its latest fee."""
        fees = self.fees_of[member_pk]
        return [fee for fee in fees if fee.left] or [fee for fee in fees if fee.amount][-1:] or fees[-1:]
