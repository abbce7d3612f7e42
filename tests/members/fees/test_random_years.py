"""A seeded property test: whatever happens to fees and payments, the ledger agrees with a sum that is kept apart.

A story knows what has really been paid. The portal learns it from payments by hand and from overlapping statements in
real XML. Where the review asks a question, the story answers as a coordinator who knows the truth would.
"""

import random
from collections import Counter
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal

import pytest

from members.fees import ledger
from members.fees.statements.example import ExampleEntry, statement_xml
from members.fees.statements.matching import match
from members.fees.statements.saving import save
from members.models import Fee, Payment
from tests import factories
from tests.fuzzing.values import MORE
from tests.members.fees import factories as fees
from tests.members.fees.statements.by_hand import read

pytestmark = pytest.mark.django_db

FIRST_DAY = date(2025, 1, 10)
STEPS = 60
# There are few amounts, so that equal payments on one day are common.
AMOUNTS = [Decimal(text) for text in ("50", "150", "300.50", "600")]
# Fees are small or large, so that an overpayment of one often covers only a part of the member's others.
FEE_AMOUNTS = [Decimal(text) for text in ("50", "150", "1200.50", "3000")]


@dataclass(eq=False)
class Transfer:
    """Money that has really moved. Its payer's name is unique, which lets the story recognise it without the key."""

    entry: ExampleEntry
    fee: Fee
    is_counted: bool = False
    by_hand: Payment | None = None
    # Something has happened to it that a reversal by the bank or an undoing would only repeat.
    is_settled: bool = False


class Story:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.coordinator = fees.staff_member()
        self.members = [factories.member() for _ in range(3)]
        self.today = self.covered = FIRST_DAY
        self.bank: list[ExampleEntry] = []
        self.transfers: dict[str, Transfer] = {}
        self.cash: dict[Payment, Decimal] = {}
        self.amounts: dict[Fee, Decimal] = {}
        self.numbers: dict[Fee, str] = {}
        self.odd_cents = iter(range(1, 1000))
        for _ in range(9):
            self.charge()

    def any_fee(self):
        return self.random.choice(list(self.amounts))

    def odd_amount(self):
        """Return an amount that no other payment has, so that nobody could take one for the other."""
        return self.random.choice([20, 200, 700]) + Decimal(next(self.odd_cents)) / 100

    def wait(self):
        self.today += timedelta(days=self.random.choice([1, 1, 2, 20]))

    def charge(self):
        member, year = self.random.choice(self.members), self.random.choice([2023, 2024, 2025])
        has_one = any((fee.member, fee.year) == (member, year) for fee in self.amounts)
        amount = self.random.choice(FEE_AMOUNTS)
        fee = fees.fee(member, amount, year=year, kind=Fee.Reason.DEBT if has_one else Fee.Reason.YEARLY)
        self.amounts[fee] = amount
        # A fee that an overpayment covers gets no notice, so the coordinator has to assign its payments.
        self.numbers[fee] = fees.notice(fee).number if fee.left else "Nario mokestis"

    def change_amount(self):
        fee = self.any_fee()
        self.amounts[fee] = self.random.choice([Decimal(0), *FEE_AMOUNTS])
        ledger.change_amount(fee, self.amounts[fee])

    def record_by_hand(self, fee, amount):
        return fees.payment(fee, amount, day=self.today, recorded_at=datetime.combine(self.today, time(10), UTC))

    def pay_in_cash(self):
        amount = self.odd_amount()
        self.cash[self.record_by_hand(self.any_fee(), amount)] = amount

    def undo_cash(self):
        if standing := [payment for payment, remaining in self.cash.items() if remaining]:
            payment = self.random.choice(standing)
            amount = min(self.cash[payment], self.random.choice([Decimal(5), payment.amount]))
            cause = self.random.choice([Payment.Cause.MISTAKE, Payment.Cause.RETURNED])
            ledger.record([ledger.reversal_of(payment, cause, day=self.today, by=self.coordinator, amount=amount)])
            self.cash[payment] -= amount

    def transfer(self, fee, amount, **fields):
        name = f"Mokėtojas {len(self.transfers)}"
        reference = self.random.choice(["", f"R{len(self.transfers)}"])
        entry = ExampleEntry(self.today, amount, self.numbers[fee], name, f"LT{fee.member_id}", reference=reference)
        self.transfers[name] = Transfer(replace(entry, **fields), fee)
        return self.transfers[name]

    def pay_at_the_bank(self):
        fields = self.random.choice([{}, {}, {"purpose": "Už narystę"}])
        self.bank.append(self.transfer(self.any_fee(), self.random.choice(AMOUNTS), **fields).entry)

    def pay_twice(self):
        fee, amount = self.any_fee(), self.random.choice(AMOUNTS)
        reference = self.random.choice(["", "of the day"])
        self.bank += [self.transfer(fee, amount, reference=reference).entry for _ in range(2)]

    def pay_in_a_batch(self):
        parts = [self.transfer(self.any_fee(), self.random.choice(AMOUNTS)).entry for _ in range(3)]
        total = sum(part.amount for part in parts)
        self.bank.append(ExampleEntry(self.today, total, reference=f"B{len(self.bank)}", parts=parts))

    def pay_and_tell_the_coordinator(self):
        transfer = self.transfer(self.any_fee(), self.odd_amount())
        transfer.by_hand = self.record_by_hand(transfer.fee, transfer.entry.amount)
        transfer.is_counted = transfer.is_settled = True
        self.bank.append(transfer.entry)

    def reverse_at_the_bank(self):
        credits = [each for each in self.transfers.values() if not each.is_settled and "MP" in each.entry.purpose]
        if credits:
            credit = self.random.choice(credits)
            reversal = self.transfer(credit.fee, -credit.entry.amount, is_reversal=True)
            credit.is_settled = reversal.is_settled = True
            self.bank.append(reversal.entry)

    def undo_a_credit(self):
        """Undo a credit as a mistake. It counts again once a statement has shown it again."""
        # The bank's reversal may have been recorded against any of several equal credits.
        taken_back = {(each.fee, -each.entry.amount) for each in self.transfers.values() if each.entry.is_reversal}
        credits = [each for each in self.transfers.values() if each.is_counted and not each.is_settled]
        if credits := [each for each in credits if (each.fee, each.entry.amount) not in taken_back]:
            credit = self.random.choice(credits)
            payment = Payment.objects.get(bank_entry__payer_name=credit.entry.payer_name)
            ledger.record([ledger.reversal_of(payment, Payment.Cause.MISTAKE, day=payment.day, by=self.coordinator)])
            credit.is_counted, credit.is_settled = False, True

    def do_other_business(self):
        other = ExampleEntry(self.today, Decimal(600), self.numbers[self.any_fee()], "Kitas", reference="other")
        changes = [{"amount": Decimal(-600)}, {"currency": "USD"}, {"is_booked": False}, {"purpose": "Už seminarą"}]
        self.bank.append(replace(other, **self.random.choice(changes)))

    def upload(self, first_day=None):
        """Upload a statement up to this moment, which overlaps with the previous one by at least a day."""
        first_day = first_day or self.covered - timedelta(days=self.random.choice([0, 0, 3, 400]))
        shown = [entry for entry in self.bank if entry.day >= first_day]
        layout = {"kind": self.random.choice(["052", "053"]), "version": self.random.choice([2, 8])}
        statement = read(statement_xml(fees.IBAN, shown, period=(first_day, self.today), **layout))
        assigned = {
            entry.key: self.transfers[entry.payer_name].fee.pk
            for entry in statement.entries
            if entry.payer_name in self.transfers and not entry.purpose.startswith("MP")
        }
        findings = match(statement.entries, assigned).findings
        choices = []
        for finding in findings:
            if finding.bookings:
                choices.append((finding, finding.preselected or self.answer(finding, choices)))
        save(choices, until=statement.last_day, by=self.coordinator)
        self.covered = self.today
        for transfer in self.transfers.values():
            transfer.is_counted |= transfer.entry.day >= first_day

    def answer(self, finding, choices):
        """Return the booking that the coordinator chooses where none is preselected."""
        transfer = self.transfers[finding.entry.payer_name]
        if finding.is_reversal:
            used = [booking.reverses for _finding, booking in choices]
            free = [each for each in finding.bookings if each.reverses not in used]
            return next(each for each in free if each.shares == [(transfer.fee, transfer.entry.amount)])
        same_money = [transfer.by_hand.pk] if transfer.by_hand else []
        return next(each for each in finding.bookings if [it.hand_payment_pk for it in each.replaces] == same_money)

    def check(self):
        received = Counter()
        for payment, remaining in self.cash.items():
            received[payment.fee] += remaining
        for transfer in self.transfers.values():
            if transfer.is_counted:
                received[transfer.fee] += transfer.entry.amount

        balances, paid = {}, {}
        for member in self.members:
            its_fees = sorted((fee for fee in self.amounts if fee.member == member), key=lambda fee: (fee.year, fee.pk))
            balances[member.pk] = sum(self.amounts[fee] - received[fee] for fee in its_fees)
            # Overpayments cover the oldest fees, so what the member owes falls on the newest ones.
            owed = max(balances[member.pk], 0)
            for fee in reversed(its_fees):
                left = min(owed, max(self.amounts[fee] - received[fee], 0))
                paid[fee.pk] = self.amounts[fee] - left
                owed -= left
        assert ledger.balances(balances) == balances
        assert dict(Fee.objects.values_list("pk", "paid")) == paid


EVENTS = {
    Story.wait: 4,
    Story.charge: 2,
    Story.change_amount: 2,
    Story.pay_in_cash: 1,
    Story.undo_cash: 1,
    Story.pay_at_the_bank: 3,
    Story.pay_twice: 1,
    Story.pay_in_a_batch: 1,
    Story.pay_and_tell_the_coordinator: 1,
    Story.reverse_at_the_bank: 3,
    Story.undo_a_credit: 1,
    Story.do_other_business: 1,
    Story.upload: 4,
}


@pytest.mark.parametrize("seed", range(4 * MORE))
def test_every_balance_and_every_paid_amount_equals_an_independent_sum(seed):
    fees.fee_settings()
    story = Story(seed)
    for event in story.random.choices(list(EVENTS), list(EVENTS.values()), k=STEPS):
        event(story)
        story.check()
    story.upload(FIRST_DAY)
    story.check()
