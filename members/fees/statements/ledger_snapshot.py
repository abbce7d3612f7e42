"""The ledger as matching needs it, read in a fixed number of queries."""

from collections import defaultdict
from datetime import date
from decimal import Decimal
from hashlib import sha256

from django.db.models.functions import Coalesce
from django.utils import timezone

from cluster_portal.base.money import ZERO
from cluster_portal.identity.models import Identity
from members.fees.statements.findings import WEEK, PossibleDuplicate, Receipt
from members.fees.statements.reading import StatementEntry
from members.models import (
    BankEntry,
    DismissedEntry,
    Fee,
    FeeSettings,
    Member,
    MemberEvent,
    Payment,
    PaymentNotice,
    ReplacedPayment,
    UnansweredEntry,
)

_FEE_COLUMNS = ("member", "year", "kind", "amount", "paid", "due_on", "invoice_number")
_MEMBER_COLUMNS = ("name", "legal_name", "company_code", "number", "mistaken_names")


class LedgerSnapshot:
    """All fees, notices, payments and stored entries of bank statements at one moment."""

    def __init__(self) -> None:
        """Read the ledger. A caller that goes on to save must hold its lock."""
        # Each table is read before those that it refers to. Without the lock, every reference is then still found.
        replacements = list(ReplacedPayment.objects.filter(refunded__gt=0))
        payments = list(Payment.objects.order_by("pk"))
        self.entries = {entry.key: entry for entry in BankEntry.objects.order_by("pk")}
        fees = list(Fee.objects.only(*_FEE_COLUMNS).order_by("member__sort_key", "year", "pk"))
        self.members = Member.objects.unmerged().only(*_MEMBER_COLUMNS).in_bulk()
        self.fees = {fee.pk: fee for fee in fees if fee.member_id in self.members}
        self.fees_of: dict[int, list[Fee]] = {}
        for fee in self.fees.values():
            fee.member = self.members[fee.member_id]
            self.fees_of.setdefault(fee.member_id, []).append(fee)
        self.notices = {
            (year, sequence): self.fees[fee_pk]
            for year, sequence, fee_pk in PaymentNotice.objects.values_list("year", "sequence", "fee")
            if fee_pk in self.fees
        }
        # `Member.former_names` lacks a name that is part of the current one, as "Alfa" is of "Alfa Group".
        revisions = MemberEvent.objects.values_list(Coalesce("pgh_obj__merged_into", "pgh_obj"), "name", "legal_name")
        self.names_in_history = [
            (name, pk)
            for pk, *names in revisions.order_by().distinct()
            for name in names
            if pk in self.members and name not in self.members[pk].mistaken_names
        ]
        self.cluster_names = [
            *(Identity.objects.values_list("name_lt", "name_en", "official_name_lt").first() or ()),
            *FeeSettings.objects.values_list("payee", flat=True),
        ]
        self.unanswered = list(UnansweredEntry.objects.all())
        self.dismissed = {entry.key: entry for entry in DismissedEntry.objects.all()}
        self._left_out: dict[Decimal, dict[str, date]] = defaultdict(dict)
        for rows in (self.unanswered, self.dismissed.values()):
            for row in rows:
                self._left_out[row.amount][row.key] = row.day

        # Unlike `Fee.paid`, this is what was recorded for each fee, including what has passed on to other fees.
        self.paid_for: dict[Fee, Decimal] = defaultdict(Decimal)
        # These three are by the key of a stored entry.
        self.assigned: dict[str, Decimal] = defaultdict(lambda: ZERO)
        self.assigned_to: dict[str, dict[Fee, Decimal]] = defaultdict(lambda: defaultdict(Decimal))
        self.credits: dict[str, Receipt] = {}
        # These are the payments and the refunds that were recorded by hand, by the primary key of their member.
        self.by_hand: dict[int, list[Receipt]] = defaultdict(list)
        self.refunds: dict[int, list[PossibleDuplicate]] = defaultdict(list)
        self._entries_by_pk: dict[int | None, BankEntry] = {entry.pk: entry for entry in self.entries.values()}
        self._receipts: dict[int, Receipt] = {}
        cancelled_pks = {payment.cancels_id for payment in payments}
        for payment in payments:
            if not payment.cancels_id and payment.pk not in cancelled_pks:
                self._add_payment(payment)
        for replacement in replacements:
            self._count_refund_with_credit(replacement)

        # Payments and notices are never changed or deleted, so their numbers tell whether there are new ones.
        amounts = [(fee.pk, fee.member_id, fee.amount) for fee in self.fees.values()]
        facts = [len(payments), len(self.notices), [replacement.pk for replacement in replacements], amounts]
        self.state = sha256(repr(facts).encode()).hexdigest()

    def _add_payment(self, payment: Payment) -> None:
        """Count a payment or a reversal with its receipt. A reversal must be added after its payment."""
        entry = self._entries_by_pk.get(payment.bank_entry_id)
        if entry:
            self.assigned[entry.key] += payment.amount
        fee = self.fees.get(payment.fee_id)
        if fee is None:
            return
        self.paid_for[fee] += payment.amount
        if entry:
            self.assigned_to[entry.key][fee] += payment.amount
        if payment.reverses_id:
            receipt = self._receipts[payment.reverses_id]
        elif entry:
            receipt = self.credits.setdefault(entry.key, Receipt(entry.day, {}, entry))
        else:
            recorded_on = timezone.localdate(payment.recorded_at)
            receipt = Receipt(payment.day, {}, hand_payment_pk=payment.pk, recorded_on=recorded_on)
            self.by_hand[fee.member_id].append(receipt)
        self._receipts[payment.pk] = receipt
        receipt.standing[fee] = receipt.standing.get(fee, ZERO) + payment.amount
        if payment.cause == Payment.Cause.RETURNED:
            receipt.returned -= payment.amount
            receipt.returned_on = max(receipt.returned_on, payment.day)
            if entry:
                receipt.is_reversed_by_bank |= -entry.amount >= receipt.amount
            else:
                self.refunds[fee.member_id].append(
                    PossibleDuplicate(str(payment.pk), payment.day, payment.amount, [fee])
                )

    def _count_refund_with_credit(self, replacement: ReplacedPayment) -> None:
        """Count the refunded part of a payment by hand with the credit that has replaced the payment."""
        entry = self._entries_by_pk[replacement.bank_entry_id]
        payment = self._receipts[replacement.payment_id]
        credit = self.credits.setdefault(entry.key, Receipt(entry.day, {}, entry))
        (fee,) = payment.standing
        self.assigned[entry.key] += replacement.refunded
        self.assigned_to[entry.key][fee] += replacement.refunded
        payment.returned -= replacement.refunded
        credit.returned += replacement.refunded
        credit.standing.setdefault(fee, ZERO)
        credit.is_reversed_by_bank |= payment.is_reversed_by_bank

    def fees_paid_by_entry(self, key: str) -> list[Fee]:
        """Return the fees for which a stored entry is recorded, without those from which it was moved or undone."""
        return [fee for fee, amount in self.assigned_to[key].items() if amount]

    def was_dismissed_or_unanswered(self, entry: StatementEntry) -> bool:
        """Return whether an earlier review has dismissed the entry, or left it unanswered."""
        return any(entry.is_same_payment(key, day) for key, day in self._left_out.get(entry.amount, {}).items())

    def is_refund_for_other_reversal(self, refund: PossibleDuplicate, entry: StatementEntry) -> bool:
        """Return whether a review has taken the refund for a reversal that this entry cannot repeat."""
        taken_for = [row for row in self.dismissed.values() if row.duplicate_of == refund.identity]
        may_be_same = (abs(row.day - entry.day) <= WEEK or entry.is_same_payment(row.key, row.day) for row in taken_for)
        return bool(taken_for) and not any(may_be_same)

    def possible_duplicate(self, identity: str) -> PossibleDuplicate | None:
        """Return the stored entry or the refund with this `PossibleDuplicate.identity`, unless it has been undone."""
        if fees := self.fees_paid_by_entry(identity):
            entry = self.entries[identity]
            return PossibleDuplicate(identity, entry.day, entry.amount, fees)
        return next(
            (refund for refunds in self.refunds.values() for refund in refunds if refund.identity == identity), None
        )

    def unpaid_fees_or_latest(self, member_pk: int) -> list[Fee]:
        """Return the member's unpaid fees, the oldest first. If it owes nothing, return its latest fee."""
        fees = self.fees_of.get(member_pk, [])
        return [fee for fee in fees if fee.left] or [fee for fee in fees if fee.amount][-1:] or fees[-1:]
