"""A seeded property test: a coordinator who keeps every preselection and answers truthfully gets true books.

`FUZZ=250 make test PYTEST_ARGS=tests/members/fees/statements/test_random_years.py` runs 1,000 histories.
"""

from datetime import timedelta
from decimal import Decimal

import pytest
from django.db.models import Sum
from django.http import QueryDict
from django.utils.http import urlencode

from members.fees import ledger, refunds, undoing
from members.fees.desk.statement_review import LATER, StatementReview
from members.fees.statements.debits import keep_possible_refunds
from members.fees.statements.findings import Dismissal
from members.models import Fee, Payment
from tests.support.fees import factories as fees
from tests.support.fees.camt_files import read
from tests.support.fees.invented_statements import statement_xml
from tests.support.fees.invented_years import FIRST_DAY, History
from tests.support.hostile_values import MORE

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
STEPS_A_YEAR = 25


class Coordinator:
    """She knows what each entry of a statement really is, but looks only at those that are not ticked."""

    def __init__(self, history):
        self.history = history
        self.random = history.random
        self.wrong_refunds = []

    def upload_recent_days(self):
        """Upload a file that may overlap with the earlier ones or leave a gap, and put off some questions."""
        first_day = self.history.today - timedelta(days=self.random.choice([0, 5, 30, 90, 400]))
        self.upload(first_day, self.random.choice(["052", "053"]), putting_off=0.1)

    def upload(self, first_day, kind, putting_off=0.0):
        entries = {one: one.reported if kind == "052" else one.entry for one in self.history.transfers}
        entries = {one: entry for one, entry in entries.items() if first_day <= entry.day <= self.history.today}
        layout = {"kind": kind, "version": self.random.choice([2, 8]), "period": (first_day, self.history.today)}
        whole = read(statement_xml(fees.IBAN, list(entries.values()), **layout))
        statement = keep_possible_refunds(whole)
        debits = [one for one in entries if one.entry.amount < 0 and not one.reverses]
        self.shown = [one for one in entries if one not in debits]
        self.shown += [one for one, debit in zip(debits, whole.debits, strict=True) if debit in statement.entries]
        self.put_off = {transfer for transfer in self.shown if self.random.random() < putting_off}

        review = StatementReview(statement)
        data = {"seen": review.matching.books.state}
        # A credit that she assigns to a fee may come back as a question, and then so may its reversal.
        for _attempt in range(3):
            self.keys = {transfer: transfer.key for transfer in self.history.transfers}
            self.reversed_keys = set()
            answers = sorted(review.answers, key=lambda answer: answer.finding.is_reversal)
            is_complete = all([self.fill_in(answer, data) for answer in answers])
            review = StatementReview(statement, QueryDict(urlencode(data)))
            if is_complete:
                break
        assert is_complete, "The true answer is not offered."
        assert [answer.error for answer in review.answers if answer.error] == []
        review.save(self.history.by)
        for finding, _booking in review.entries_to_record:
            self.shown[finding.position].key = finding.entry.key
            if finding.reversal:
                self.shown[statement.entries.index(finding.reversal)].key = finding.reversal.key

    def fill_in(self, answer, data):
        """Put the row's answer into the form and return True, or else choose the right fee from the list."""
        finding = answer.finding
        transfer = self.shown[finding.position]
        value = self.true_answer(answer, transfer)
        data[f"answer-{finding.position}"] = value or ""
        if finding.assigned:
            data[f"asked-{finding.position}"] = finding.assigned.pk
        if value is None:
            data[f"fee-{finding.position}"] = transfer.fee.pk
        elif value == LATER:
            data.pop(f"fee-{finding.position}", None)
        elif value in answer.bookings:
            self.keys[transfer] = finding.entry.key
        return value is not None

    def true_answer(self, answer, transfer):
        finding = answer.finding
        if finding.is_certain_match:
            return next(iter(answer.bookings))
        if finding.dismissal or transfer in self.put_off:
            return ""
        if not transfer.fee:
            return Dismissal.NOT_A_FEE
        if transfer.key:
            return Dismissal.DUPLICATE if finding.possible_duplicate else None
        if transfer.reverses:
            return self.answer_reversal(answer, transfer)
        if transfer.refunds:
            return self.answer_refund(answer, transfer)
        for value, booking in answer.bookings.items():
            replaced = {payment.hand_payment_pk for payment in booking.replaces}
            if (
                {fee.member for fee, _amount in booking.shares} == {transfer.fee.member}
                and not booking.rest
                and replaced == {payment.pk for payment in transfer.by_hand}
                and (booking.is_part == transfer.is_part or booking.replaces_equal_amount)
            ):
                return value
        return None

    def answer_refund(self, answer, transfer):
        """Choose the refunded credit if it is offered, or else the member's payment that the portal proposes."""
        offered = {booking.reverses: value for value, booking in answer.bookings.items()}
        true_ones = [receipt for receipt in offered if receipt.identity == self.keys[transfer.refunds]]
        proposed = [receipt for receipt in offered if transfer.fee.member_id in receipt.member_pks]
        return next((offered[receipt] for receipt in true_ones + proposed), LATER)

    def answer_reversal(self, answer, transfer):
        """Choose the reversed credit. If an earlier reversal has taken that, one with the same purpose will do."""
        credit = transfer.reverses
        if not self.keys[credit]:
            return LATER
        offered = {
            booking.reverses.identity: value
            for value, booking in answer.bookings.items()
            if booking.reverses.reversible_amount == credit.entry.amount
        }
        of_member = [one for one in self.keys if one.fee and one.fee.member == credit.fee.member]
        for key in map(
            self.keys.get, [credit, *(one for one in of_member if one.entry.purpose == credit.entry.purpose)]
        ):
            if key in offered and key not in self.reversed_keys:
                self.reversed_keys.add(key)
                return offered[key]
        return LATER if answer.finding.assigned else None

    def undo_a_credit(self):
        """Undo a credit by a slip, and bring back what it replaced. A later statement shows it again."""
        if not (recorded := [transfer for transfer in self.history.transfers if transfer.key and not transfer.is_part]):
            return
        transfer = self.random.choice(recorded)
        if payment := self.history.payment_of(transfer):
            last = Payment.objects.latest("pk")
            separate = dict.fromkeys(undoing.manual_payments_replaced_by(payment))
            undoing.reverse_or_move_payment(payment, payment.remaining, by=self.history.by, not_replaced=separate)
            transfer.by_hand = list(Payment.objects.filter(pk__gt=last.pk, reverses=None).order_by("pk"))
            transfer.key = ""

    def refund_by_a_slip(self):
        """Record a refund that never happened. Statements may replace its payment before she notices."""
        if payments := self.history.refundable():
            payment = self.random.choice(payments)
            amount = self.random.choice([Decimal(100), min(payment.remaining, Decimal(300))])
            cause = Payment.Cause.RETURNED
            refund = ledger.build_reversal(payment, cause, day=self.history.today, by=self.history.by, amount=amount)
            ledger.record_payments([refund])
            self.wrong_refunds.append(refund)
            self.history.keep_from_coming_back(payment)

    def undo_wrong_refunds(self):
        while self.wrong_refunds:
            refunds.cancel_refund(Payment.objects.get(pk=self.wrong_refunds.pop().pk), by=self.history.by)

    def undo_a_reversal(self):
        """Undo a bank's reversal or a refund by a slip. A later statement shows it again."""
        reversals = {transfer.key: transfer for transfer in self.history.transfers if transfer.entry.amount < 0}
        if rows := list(refunds.uncancelled_refunds().filter(bank_entry__key__in=reversals)):
            row = self.random.choice(rows)
            refunds.cancel_refund(row, by=self.history.by)
            reversals[row.bank_entry.key].key = ""


@pytest.mark.parametrize("seed", range(4 * MORE))
def test_each_members_books_equal_the_truth(seed):
    fees.fee_settings()
    history = History(seed)
    coordinator = Coordinator(history)
    events = {
        history.wait: 8,
        history.pay_a_notice: 5,
        history.pay_twice: 1,
        history.pay_with_a_wrong_number: 2,
        history.pay_without_a_number: 1,
        history.pay_an_invoice: 2,
        history.pay_for_another: 1,
        history.pay_for_training: 1,
        history.pay_in_cash: 1,
        history.type_a_transfer: 3,
        history.send_back: 2,
        history.refund: 1,
        history.refund_by_transfer: 2,
        history.pay_a_member_for_work: 1,
        coordinator.upload_recent_days: 5,
        coordinator.undo_a_credit: 1,
        coordinator.refund_by_a_slip: 2,
        coordinator.undo_wrong_refunds: 1,
        coordinator.undo_a_reversal: 1,
    }
    for year in (FIRST_DAY.year, FIRST_DAY.year + 1):
        history.start_year(year)
        for event in history.random.choices(list(events), list(events.values()), k=STEPS_A_YEAR):
            event()
    coordinator.undo_wrong_refunds()
    coordinator.upload(FIRST_DAY, "053")

    for member in history.members:
        truth = history.paid[member.pk]
        assert Payment.objects.filter(fee__member=member).aggregate(sum=Sum("amount", default=0))["sum"] == truth
        totals = Fee.objects.filter(member=member).aggregate(charged=Sum("amount"), covered=Sum("paid"))
        assert totals["covered"] == min(truth, totals["charged"])
