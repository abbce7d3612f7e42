"""Two invented years of a cluster's fees, of which the truth is known: who has paid what, at the bank and in cash.

The portal learns of them only from payments by hand and from statements in real XML. Amounts are round and often equal.
The histories leave out the cases that `docs/fees.md` lists under "What no statement can show".
No member has both a refund by transfer and a reversal, because the refund may then have to be recorded by hand.
"""

import random
from collections import Counter
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal

from members.fees import ledger
from members.models import Fee, Payment
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.fees.invented_statements import ExampleEntry

FIRST_DAY = date(2023, 1, 10)
AMOUNTS = [Decimal(300), Decimal(600), Decimal(600)]
# Two members differ only in their legal form, and one has no company code.
MEMBERS = {"UAB Alfa": "110053842", "MB Alfa": "121215434", "Beta": "301844044", "Gama": "", "Delta": "900000011"}
TRAINING = ["Už mokymus", "Pavedimas", "Už mokymus, sąsk. SEM-2023-002"]
ACCOUNTANT = {"payer_name": "UAB Apskaita", "payer_iban": "LT9", "payer_code": ""}


@dataclass(eq=False)
class Transfer:
    """Money that has really moved at the bank. It has no `fee` if it pays for something else."""

    entry: ExampleEntry
    fee: Fee | None
    # A report (camt.052) shows the transfer like this.
    reported: ExampleEntry
    reverses: Transfer | None = None
    is_reversed: bool = False
    refunds: Transfer | None = None
    # The coordinator has typed it as these payments. One of them may also stand for another transfer.
    by_hand: list[Payment] = field(default_factory=list)
    is_part: bool = False
    # It is in the books under this key, or as a refund by hand.
    key: str = ""


class History:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.by = fees.staff_member()
        self.members = [factories.member(name, company_code=code) for name, code in MEMBERS.items()]
        self.today = FIRST_DAY
        self.transfers: list[Transfer] = []
        self.cash: list[Payment] = []
        self.numbers: dict[Fee, str] = {}
        self.paid = Counter()

    def start_year(self, year):
        """Send the year's notices, which are numbered in another order than the last year's."""
        self.today = max(self.today, FIRST_DAY.replace(year=year))
        for member in self.random.sample(self.members, len(self.members)):
            # The accountant's invoices look like notices, and have the numbers of other members' notices.
            series = self.random.choice(["KLA-", "KLA-", ""])
            invoice = f"{series}{year}-{self.members.index(member) + 1:03}"
            fee = fees.fee(member, self.random.choice([600, 600, 1200]), year=year, invoice_number=invoice)
            # A fee that an overpayment covers gets no notice.
            self.numbers[fee] = fees.notice(fee).number if fee.left else "Nario mokestis"

    def wait(self):
        self.today += timedelta(days=self.random.choice([1, 2, 6, 20, 45]))

    def _any_fee(self):
        every = list(self.numbers)
        return self.random.choice(every + 3 * every[-len(self.members) :])

    def _payer(self, member):
        code = self.random.choice(["", member.company_code])
        return {"payer_name": member.name, "payer_iban": f"LT1{self.members.index(member)}", "payer_code": code}

    def _book(self, entry, fee):
        reference = self.random.choice(["", *3 * [f"R{len(self.transfers)}"]])
        entry = replace(entry, day=self.today, reference=reference)
        differences = [{}, {}, {}]
        if reference:
            differences += [{"reference": f"{reference}-052"}, {"day": self.today + timedelta(days=2)}]
        self.transfers.append(Transfer(entry, fee, replace(entry, **self.random.choice(differences))))
        if fee:
            self.paid[fee.member_id] += entry.amount
        return self.transfers[-1]

    def _pay(self, fee, purpose, payer=None, amount=None):
        amount = amount or self.random.choice(AMOUNTS)
        return self._book(ExampleEntry(self.today, amount, purpose, **payer or self._payer(fee.member)), fee)

    def pay_a_notice(self):
        fee = self._any_fee()
        self._pay(fee, self.numbers[fee])

    def pay_twice(self):
        fee = self._any_fee()
        for _instalment in range(2):
            self._pay(fee, self.numbers[fee], amount=Decimal(300))

    def pay_with_a_wrong_number(self):
        self._pay(self._any_fee(), self.random.choice([*self.numbers.values(), "MP-2023-099"]))

    def pay_without_a_number(self):
        self._pay(self._any_fee(), self.random.choice(["Nario mokestis", "Pavedimas", ""]))

    def pay_an_invoice(self):
        fee = self._any_fee()
        number = self.random.choice([fee, fee, fee, self._any_fee()]).invoice_number
        purpose = self.random.choice([number, f"Pagal sąskaitą {number}", number.replace("KLA-", "KLA Nr. ")])
        self._pay(fee, purpose, amount=self.random.choice([fee.amount, None]))

    def pay_for_another(self):
        fee = self._any_fee()
        payer = self.random.choice([ACCOUNTANT, {"payer_name": ""}, self._payer(self.random.choice(self.members))])
        self._pay(fee, self.random.choice([self.numbers[fee], f"Nario mokestis už {fee.member.name}"]), payer)

    def pay_for_training(self):
        self._pay(None, self.random.choice(TRAINING), self._payer(self.random.choice(self.members)))

    def pay_a_member_for_work(self):
        recipient = self._payer(self.random.choice(self.members))
        self._book(ExampleEntry(self.today, -self.random.choice(AMOUNTS), "Už paslaugas", **recipient), None)

    def refund_by_transfer(self):
        """Send a credit, or a part of it, back by an ordinary transfer. The coordinator sometimes types that too."""
        credits = [one for one in self.transfers if one.fee and one.entry.amount > 0 and not one.is_reversed]
        if not credits:
            return
        credit = self.random.choice(credits)
        member = credit.fee.member
        # The portal may deduct a refund from any earlier payment of the member, so no other money of it goes back.
        if any(one.fee and one.fee.member == member and one.entry.amount < 0 for one in self.transfers):
            return
        for transfer in self.transfers:
            transfer.is_reversed |= bool(transfer.fee) and transfer.fee.member == member
        self.today = max(self.today, *(transfer.reported.day for transfer in self.transfers))
        amount = self.random.choice([credit.entry.amount, Decimal(100)])
        purposes = ["Permokos grąžinimas", f"Pagal {self.numbers[credit.fee]}"]
        charged = sum(fee.amount for fee in self.numbers if fee.member == member)
        if len(self.numbers) > len(self.members) and self.paid[member.pk] - amount > charged:
            purposes = ["Pavedimas"]
        entry = ExampleEntry(self.today, -amount, self.random.choice(purposes), **self._payer(member))
        refund = self._book(entry, credit.fee)
        refund.refunds = credit
        if (payment := self.payment_of(credit)) and self.random.random() < 0.3:
            cause = Payment.Cause.RETURNED
            ledger.record_payments([ledger.build_reversal(payment, cause, day=self.today, by=self.by, amount=amount)])
            refund.key = "by hand"

    def send_back(self):
        """Let the bank reverse a recent credit. The coordinator sometimes records that by hand at once."""
        refunded = {one.fee.member for one in self.transfers if one.refunds}
        recent = [one for one in self.transfers[-4:] if not (one.fee and one.fee.member in refunded)]
        if credits := [one for one in recent if one.entry.amount > 0 and not one.is_reversed]:
            credit = self.random.choice(credits)
            self.today = max(self.today, credit.reported.day)
            purpose = self.random.choice([credit.entry.purpose, credit.entry.purpose, "Grąžinimas"])
            entry = replace(credit.entry, amount=-credit.entry.amount, purpose=purpose, is_reversal=True)
            reversal = self._book(entry, credit.fee)
            reversal.reverses = credit
            credit.is_reversed = True
            if (payment := self.payment_of(credit)) and self.random.random() < 0.3:
                ledger.record_payments(
                    [ledger.build_reversal(payment, Payment.Cause.RETURNED, day=self.today, by=self.by)]
                )
                reversal.key = "by hand"

    def payment_of(self, transfer):
        """Return the payment as which the whole transfer counts, if there is one."""
        payments = Payment.objects.filter(bank_entry__key=transfer.key, reverses=None).order_by("pk")
        return next((payment for payment in payments if payment.remaining == transfer.entry.amount), None)

    def _type(self, fee, amount, day):
        """Record a payment by hand today, perhaps for the wrong one of the member's fees or with today as its day."""
        fee = self.random.choice([fee, *(other for other in self.numbers if other.member == fee.member)])
        typed_at = datetime.combine(self.today, time(10), UTC)
        return fees.payment(fee, amount, day=self.random.choice([day, self.today]), recorded_at=typed_at)

    def pay_in_cash(self):
        day = self.today - timedelta(days=self.random.choice([0, 3, 180]))
        payment = self._type(self._any_fee(), self.random.choice(AMOUNTS), day)
        self.cash.append(payment)
        self.paid[payment.fee.member_id] += payment.amount

    def type_a_transfer(self):
        """Record a transfer by hand, however old it is: rightly, with a wrong amount, in halves or with another one."""
        missing = [one for one in self.transfers if one.fee and one.entry.amount > 0 and not (one.key or one.by_hand)]
        if not missing:
            return
        transfer = self.random.choice(missing)
        amount = transfer.entry.amount
        others = [one for one in missing if one.fee == transfer.fee and one is not transfer]
        if others and self.random.random() < 0.5:
            total = self._type(transfer.fee, amount + others[0].entry.amount, transfer.entry.day)
            for part in (transfer, others[0]):
                part.by_hand = [total]
                part.is_part = True
            return
        amounts = self.random.choice([*4 * [[amount]], [abs(900 - amount)], [amount / 2, amount / 2]])
        transfer.by_hand = [self._type(transfer.fee, typed, transfer.entry.day) for typed in amounts]

    def refundable(self):
        """Return the payments by hand of which nothing has been undone or sent back."""
        sent_back = [payment for transfer in self.transfers if transfer.is_reversed for payment in transfer.by_hand]
        typed = [payment for transfer in self.transfers for payment in transfer.by_hand if payment not in sent_back]
        return [payment for payment in self.cash + typed if payment.remaining == payment.amount]

    def keep_from_coming_back(self, payment):
        for transfer in self.transfers:
            transfer.is_reversed |= payment in transfer.by_hand

    def refund(self):
        """Return a part of a payment by hand in cash."""
        if payments := self.refundable():
            payment = self.random.choice(payments)
            cause = Payment.Cause.RETURNED
            ledger.record_payments(
                [ledger.build_reversal(payment, cause, day=self.today, by=self.by, amount=Decimal(100))]
            )
            self.paid[payment.fee.member_id] -= 100
            self.keep_from_coming_back(payment)
