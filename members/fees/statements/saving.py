"""Recording the entries of a bank statement that the coordinator has accepted. No other entry is stored."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import date
from decimal import Decimal

from django.db import transaction
from django.db.models import Q, Sum
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.money import ZERO, euros
from cluster_portal.desk.steps import StepRefused
from members.fees import ledger
from members.fees.statements.findings import Booking, EntryFinding, Receipt
from members.fees.statements.reading import StatementEntry
from members.models import BankEntry, FeeSettings, Payment, User

Choice = tuple[EntryFinding, Booking]


@transaction.atomic
def save(choices: Sequence[Choice], *, until: date | None, by: User) -> None:
    """Record each entry as its booking says, and note that statements now cover the days up to `until`.

    The caller must have held the ledger's lock since before matching. Raise StepRefused, and save nothing, if a chosen
    reversal has nothing to reverse.
    """
    credits = [(finding, booking) for finding, booking in choices if not finding.is_reversal]
    stored = _store([finding.entry for finding, _booking in credits])
    payments = [
        Payment(fee=fee, amount=amount, day=finding.entry.day, bank_entry=stored[finding.entry.key], recorded_by=by)
        for finding, booking in credits
        for fee, amount in booking.shares
    ]
    ledger.record(payments)
    _reverse(choices, by)
    if until:
        until = min(until, timezone.localdate())
        FeeSettings.objects.filter(Q(statement_until=None) | Q(statement_until__lt=until)).update(statement_until=until)


def _store(entries: Sequence[StatementEntry]) -> dict[str, BankEntry]:
    """Return the stored rows of these entries by their keys, creating those that are missing."""
    stored = BankEntry.objects.in_bulk([entry.key for entry in entries], field_name="key")
    new = [
        BankEntry(
            key=entry.key,
            day=entry.day,
            amount=entry.amount,
            payer_name=entry.payer_name,
            payer_iban=entry.payer_iban,
            purpose=entry.purpose,
        )
        for entry in entries
        if entry.key not in stored
    ]
    return stored | {entry.key: entry for entry in BankEntry.objects.bulk_create(new)}


def _reverse(choices: Sequence[Choice], by: User) -> None:
    """Reverse the payments that the recorded credits replace, and then those that the bank has taken back."""
    # These are the bank's reversals, each with the identity of what it reverses, and whether it was chosen itself.
    by_bank: list[tuple[StatementEntry, str | int | None, bool]] = []
    affected: set[str | int | None] = set()
    for finding, booking in choices:
        if booking.reverses:
            by_bank.append((finding.entry, booking.reverses.identity, True))
        if finding.reversal:
            by_bank.append((finding.reversal, finding.entry.key, False))
        if booking.replaces:
            affected |= {finding.entry.key, *(payment.identity for payment in booking.replaces)}
    affected |= {identity for _entry, identity, _is_chosen in by_bank}
    if not affected:
        return

    reverser = _Reverser(affected, by)
    for finding, booking in choices:
        for payment in booking.replaces:
            reverser.replace(payment, finding, is_part=booking.is_part)
    reversals_by_bank = []
    for entry, identity, is_chosen in by_bank:
        reversals = reverser.take(identity, -entry.amount, Payment.Cause.RETURNED, entry.day)
        if reversals:
            reversals_by_bank.append((entry, reversals))
        elif is_chosen:
            message = _(
                "Nothing was saved, because the payment that you chose for the reversal of %(amount)s on %(day)s is "
                "not recorded or is already undone. Check that reversal."
            )
            raise StepRefused(message % {"amount": euros(-entry.amount), "day": short_date(entry.day)})
    stored = _store([entry for entry, _reversals in reversals_by_bank])
    for entry, reversals in reversals_by_bank:
        for reversal in reversals:
            reversal.bank_entry = stored[entry.key]
    ledger.record(reverser.reversals)


class _Reverser:
    """The reversals that one statement causes. It keeps count, so that no payment is reversed by more than remains."""

    def __init__(self, identities: Collection[str | int | None], by: User) -> None:
        """Read the payments of the receipts with these identities (see `Receipt.identity`)."""
        self.by = by
        self.reversals: list[Payment] = []
        self.payments: dict[str | int | None, list[Payment]] = defaultdict(list)
        self.remaining: dict[Payment, Decimal] = {}
        self.replaced: set[Receipt] = set()
        keys = [identity for identity in identities if isinstance(identity, str)]
        pks = [identity for identity in identities if isinstance(identity, int)]
        payments = Payment.objects.filter(Q(bank_entry__key__in=keys) | Q(pk__in=pks), reverses=None).order_by("pk")
        with_undone = payments.annotate(undone=Sum("reversals__amount", default=ZERO))
        for payment in with_undone.select_related("fee", "bank_entry"):
            self.payments[payment.bank_entry.key if payment.bank_entry else payment.pk].append(payment)
            self.remaining[payment] = payment.amount + payment.undone

    def replace(self, payment: Receipt, credit: EntryFinding, *, is_part: bool) -> None:
        """Reverse a payment that was recorded by hand, on its own day, because the credit takes its place."""
        self.take(
            payment.identity, credit.amount if is_part else payment.remaining, Payment.Cause.REPLACED, payment.day
        )
        if payment.returned and not is_part and payment not in self.replaced:
            # The credit shows all that came in, so what has gone back since must not count with it.
            self.take(credit.entry.key, payment.returned, Payment.Cause.RETURNED, payment.returned_on)
            self.replaced.add(payment)

    def take(self, identity: str | int | None, amount: Decimal, cause: Payment.Cause, day: date) -> list[Payment]:
        """Reverse this amount of a receipt, or as much as remains of it. Collect and return the unsaved reversals."""
        reversals = []
        for payment in self.payments[identity]:
            if part := min(amount, self.remaining[payment]):
                reversals.append(ledger.reversal_of(payment, cause, day=day, by=self.by, amount=part))
                self.remaining[payment] -= part
                amount -= part
        self.reversals += reversals
        return reversals
