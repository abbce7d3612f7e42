"""Recording the entries of a bank statement that the coordinator has accepted. No other payer's details are stored."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import date
from decimal import Decimal

from django.db import transaction
from django.db.models import Q, Sum
from django.utils.translation import gettext as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.money import ZERO, euros
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.steps import StepRefused
from members.fees import ledger
from members.fees.payer_erasure import ERASED
from members.fees.statements.findings import Booking, Choice, EntryFinding, Receipt
from members.fees.statements.reading import StatementEntry
from members.models import BankEntry, Fee, Payment, ReplacedPayment, User


@transaction.atomic
def record_bookings(choices: Sequence[Choice], *, by: User) -> None:
    """Record each entry as its booking says.

    The caller must have held the ledger's lock since before matching. Raise StepRefused, and save nothing, if a chosen
    reversal finds less to take back than its answer said.
    """
    credits = [(finding, booking) for finding, booking in choices if not finding.is_reversal]
    stored = _get_or_create_bank_entries([finding.entry for finding, _booking in credits])
    rows = _LedgerRows(choices, by)
    for finding, booking in credits:
        rows.add_credit(finding, booking, stored[finding.entry.key])

    # A reversal in the same file as its credit has nothing to take back if that was refunded already.
    by_bank = {
        finding.reversal: rows.take_back(finding.reversal, finding.entry.key)
        for finding, _booking in credits
        if finding.reversal
    }
    for finding, booking in choices:
        if booking.reverses:
            by_bank[finding.entry] = rows.take_back(finding.entry, booking.reverses.identity)
            deducted = -sum(row.amount for row in by_bank[finding.entry])
            if deducted < min(-finding.amount, booking.reverses.reversible_amount):
                message = _(
                    "Nothing was saved, because the payment from which %(amount)s went back on %(day)s "
                    "is not recorded or is already undone. Check that answer."
                )
                raise StepRefused(message % {"amount": euros(-finding.amount), "day": short_date(finding.entry.day)})
    stored = _get_or_create_bank_entries([entry for entry, reversals in by_bank.items() if reversals])
    for entry, reversals in by_bank.items():
        for reversal in reversals:
            reversal.bank_entry = stored[entry.key]
    ledger.record_payments(rows.payments, rows.replacements)


def _get_or_create_bank_entries(entries: Sequence[StatementEntry]) -> dict[str, BankEntry]:
    """Return the stored rows of these entries by their keys, creating those that are missing."""
    found = BankEntry.objects.filter(key__in=[entry.key for entry in entries])
    stored = {row.key: row for row in found.annotate(assigned=Sum("payments__amount", default=ZERO))}
    new = []
    for entry in entries:
        payer = {name: getattr(entry, name) for name in ERASED}
        if entry.key not in stored:
            new.append(BankEntry(key=entry.key, day=entry.day, amount=entry.amount, is_lump=entry.is_lump, **payer))
        elif not stored[entry.key].assigned:
            # The payer's details were erased when the entry was undone.
            BankEntry.objects.filter(key=entry.key).update(**payer)
    return {row.key: row for row in [*stored.values(), *BankEntry.objects.bulk_create(new)]}


class _LedgerRows:
    """The unsaved rows that one statement adds. It keeps count, so that no payment is reversed by more than remains."""

    def __init__(self, choices: Sequence[Choice], by: User) -> None:
        """Read the stored payments that these choices replace or reverse."""
        self.by = by
        self.payments: list[Payment] = []
        self.replacements: list[ReplacedPayment] = []
        # These are the payments of each receipt with what remains of them, by `Receipt.identity`.
        self._remaining: dict[str | int | None, list[tuple[Payment, Decimal]]] = defaultdict(list)
        self._refunds_passed_on: dict[Receipt, Decimal] = defaultdict(Decimal)
        identities = [
            receipt.identity
            for _finding, booking in choices
            for receipt in (*booking.replaces, booking.reverses)
            if receipt
        ]
        keys = [identity for identity in identities if isinstance(identity, str)]
        pks = [identity for identity in identities if isinstance(identity, int)]
        payments = Payment.objects.filter(Q(bank_entry__key__in=keys) | Q(pk__in=pks), reverses=None).order_by("pk")
        with_undone = payments.annotate(undone=Sum("reversals__amount", default=ZERO))
        for payment in with_undone.select_related("fee", "bank_entry"):
            identity = payment.bank_entry.key if payment.bank_entry else payment.pk
            self._remaining[identity].append((payment, payment.amount + payment.undone))

    def add_credit(self, credit: EntryFinding, booking: Booking, entry: BankEntry) -> None:
        """Add the credit's payments, and reverse those that it replaces, each on its own day."""
        shares = dict(booking.shares)
        for receipt in booking.replaces:
            claimed = credit.amount if booking.is_part else receipt.received
            reversals = self._add_reversals(receipt.identity, claimed, Payment.Cause.REPLACED, receipt.day)
            replaced = -sum((reversal.amount for reversal in reversals), ZERO)
            # The credit shows all that came in, so what has gone back since must not count with it.
            refund = min(claimed - replaced, receipt.returned - self._refunds_passed_on[receipt])
            refunded = _deduct_from_shares(shares, refund, receipt.member_pks)
            self._refunds_passed_on[receipt] += refunded
            if replaced or refunded:
                payment_pk = require_not_none(receipt.hand_payment_pk)
                self.replacements.append(
                    ReplacedPayment(payment_id=payment_pk, bank_entry=entry, amount=replaced, refunded=refunded)
                )
        for fee, amount in shares.items():
            if amount:
                payment = Payment(fee=fee, amount=amount, day=entry.day, bank_entry=entry, recorded_by=self.by)
                self.payments.append(payment)
                self._remaining[entry.key].append((payment, amount))

    def take_back(self, reversal: StatementEntry, identity: str | int | None) -> list[Payment]:
        """Add and return the rows of a bank's reversal. A payment by hand stands for the credits that replace it."""
        rows: list[Payment] = []
        successors = [one.bank_entry.key for one in self.replacements if one.payment_id == identity]
        for receipt in (identity, *successors):
            rest = sum((row.amount for row in rows), -reversal.amount)
            rows += self._add_reversals(receipt, rest, Payment.Cause.RETURNED, reversal.day)
        return rows

    def _add_reversals(
        self, identity: str | int | None, amount: Decimal, cause: Payment.Cause, day: date
    ) -> list[Payment]:
        """Add and return the reversals of this amount of a receipt, or of as much as remains of it."""
        reversals = []
        for index, (payment, remaining) in enumerate(self._remaining[identity]):
            if part := min(amount, remaining):
                reversals.append(ledger.build_reversal(payment, cause, day=day, by=self.by, amount=part))
                self._remaining[identity][index] = (payment, remaining - part)
                amount -= part
        self.payments += reversals
        return reversals


def _deduct_from_shares(shares: dict[Fee, Decimal], amount: Decimal, member_pks: Collection[int]) -> Decimal:
    """Lower the shares of these members by up to this amount, the last one first. Return what was deducted."""
    rest = amount
    for fee in reversed(shares):
        if fee.member_id in member_pks:
            part = min(rest, shares[fee])
            shares[fee] -= part
            rest -= part
    return amount - rest
