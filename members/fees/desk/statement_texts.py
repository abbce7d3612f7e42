"""The questions, reasons and answers on the review of a bank statement."""

from collections.abc import Iterable
from datetime import date
from decimal import Decimal
from functools import cache

from django.utils.formats import date_format
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from cluster_portal.base.dates import day_in_words
from cluster_portal.base.money import euros
from members.fees.desk.choices import disambiguate_member_names
from members.fees.desk.statement_review import NEW_MONEY, SAME_MONEY, StatementReview
from members.fees.statements.credits import amounts_left_after_matches
from members.fees.statements.findings import Booking, Dismissal, Doubt, EntryFinding, Evidence, Receipt
from members.fees.statements.reading import StatementEntry
from members.fees.statements.wording import name_words_without_legal_form
from members.models import Fee

# The other doubts need no words, because the row itself shows the payer, the purpose and what is open.
REASONS = {
    Doubt.LOOKS_RECORDED: gettext_lazy("A similar one is already recorded. Record this only if there were two."),
    Doubt.UNDONE: gettext_lazy("This was recorded before, and undone as a mistake."),
    Doubt.LUMP: gettext_lazy("The bank may have added up several payments here."),
    Doubt.NO_FEE: gettext_lazy("This member has no fee yet. To record this, add one and upload the statement again."),
    Doubt.PAID_BY_HAND: gettext_lazy("The member has a payment recorded by hand that no statement has confirmed."),
    Doubt.MAY_BE_REVERSED: gettext_lazy(
        "An equal amount has since gone back. If you record this, answer the question about that too."
    ),
    Doubt.EQUAL_CREDIT: gettext_lazy("Another credit of this member within a week has the same amount."),
    Doubt.SHARED_ACCOUNT: gettext_lazy("Another member’s fee has been paid from this account too."),
    Doubt.LEFT_OUT_BEFORE: gettext_lazy("An earlier statement showed this, and you did not record it."),
}
GROUP_ANSWERS = {
    SAME_MONEY: gettext_lazy("Each is the same money as was recorded by hand"),
    NEW_MONEY: gettext_lazy("Each is a new payment"),
    Dismissal.DUPLICATE: gettext_lazy("Each is already recorded"),
    Dismissal.NOT_A_FEE: gettext_lazy("None of them is a fee"),
}


class ReviewTexts:
    def __init__(self, review: StatementReview) -> None:
        """Start with empty caches. Most days and fees occur in many rows, and translating them is slow."""
        self._books = review.matching.books
        self._left = amounts_left_after_matches(review.matching.findings, self._books)
        self._names = disambiguate_member_names(self._books.members.values())
        self._has_several_years = len({entry.day.year for entry in review.statement.entries}) > 1
        self._words_of = cache(name_words_without_legal_form)
        self._open_amounts = cache(self._describe_open_amounts_of_member)
        self.day = cache(day_in_words)
        self.day_in_table = cache(self._describe_day_briefly)
        self.fee = cache(self._describe_fee)

    def _describe_day_briefly(self, day: date) -> str:
        """Return the day without its year if all entries have the same one, which the page's head shows."""
        if self._has_several_years:
            return date_format(day, "SHORT_DATE_FORMAT")
        return date_format(day, "MONTH_DAY_FORMAT")

    def _describe_fee(self, fee: Fee) -> str:
        return f"{self._names[fee.member_id]} – {fee.title}"

    def describe_payer(self, entry: StatementEntry) -> str:
        """Return who has paid the entry, or who has received a debit."""
        if entry.is_debit:
            return _("To: %(name)s") % {"name": entry.payer_name or entry.payer_iban}
        payer = entry.payer_name or _("Unnamed payer")
        if entry.debtor_name:
            return f"{payer}, " + _("on behalf of %(name)s") % {"name": entry.debtor_name}
        return payer

    def name_members_unlike_payer(self, finding: EntryFinding) -> str:
        """Return the name of the entry's only member, or "" if the payer's name says the same."""
        if len(finding.member_pks) != 1:
            return ""
        member = self._books.members[finding.member_pks[0]]
        payer = self._words_of(finding.entry.payer_name)
        if payer and payer in (self._words_of(member.name), self._words_of(member.legal_name)):
            return ""
        return self._names[member.pk]

    def describe_open_amounts(self, finding: EntryFinding) -> str:
        """Return what the entry's members owe or have overpaid, once the ticked credits are recorded."""
        if len(finding.member_pks) == 1:
            return self._open_amounts(finding.member_pks[0], finding.is_reversal)
        return "; ".join(
            f"{self._names[pk]}: {self._open_amounts(pk, finding.is_reversal)}" for pk in finding.member_pks
        )

    def _describe_open_amounts_of_member(self, member_pk: int, is_money_back: bool) -> str:
        """Return the member's open fees. For money that goes back, return what it has paid too much, if it has."""
        if is_money_back and (excess := self._excess_payments(member_pk)):
            message = _("%(amount)s too much was paid for %(year)s")
            return ", ".join(message % {"amount": euros(amount), "year": fee.year} for fee, amount in excess.items())
        fees = self._books.fees_of.get(member_pk, [])
        message = _("%(amount)s for %(year)s")
        amounts = [message % {"amount": euros(self._left[fee]), "year": fee.year} for fee in fees if self._left[fee]]
        return ", ".join(amounts) or pgettext("left to pay", "Nothing")

    def _excess_payments(self, member_pk: int) -> dict[Fee, Decimal]:
        """Return how much more than its amount was paid for each overpaid fee. That may since have covered another."""
        paid_for = self._books.paid_for
        fees = self._books.fees_of.get(member_pk, [])
        return {fee: paid_for[fee] - fee.amount for fee in fees if paid_for[fee] > fee.amount}

    def _explain_debit(self, debit: EntryFinding) -> str:
        """Return a warning if the debit cannot be recorded, or if it may return money that never counted as a fee."""
        if debit.possible_duplicate:
            return ""
        if not debit.bookings:
            return _("No earlier payment is this large. If it is a refund, record it on the fee’s page.")
        if any(sum(self._excess_payments(pk).values()) >= -debit.amount for pk in debit.member_pks):
            return ""
        return _("No such overpayment is recorded. If this returns money that you did not record, answer “Not a fee”.")

    def explain_doubt(self, finding: EntryFinding) -> str:
        """Return why the entry is a question, or "" if its row shows that."""
        if finding.evidence is not Evidence.UNCLEAR:
            return ""
        if finding.doubt not in REASONS:
            return str(REASONS[Doubt.PAID_BY_HAND]) if finding.may_be_paid_by_hand else ""
        if finding.possible_duplicate and finding.possible_duplicate.amount != finding.entry.amount:
            return _("Another amount is recorded that may include this one, or be a part of it.")
        if finding.doubt is Doubt.UNDONE and finding.amount != finding.entry.amount:
            return _("This is the unrecorded part of %(amount)s.") % {"amount": euros(finding.entry.amount)}
        return str(REASONS[finding.doubt])

    def explain_finding(self, finding: EntryFinding) -> str:
        """Return what is special about the entry, or "" if nothing is."""
        notes = [self.explain_doubt(finding)]
        if len(finding.member_pks) > 1 and finding.clues.fees:
            notes.append(
                _("The number in the reference belongs to %(fee)s.") % {"fee": self._describe_fees(finding.clues.fees)}
            )
        if finding.reversal:
            message = _("The bank reversed it on %(day)s, so it pays nothing.")
            notes.append(message % {"day": self.day(finding.reversal.day)})
        elif finding.preselected and finding.preselected.reverses:
            message = _("The bank has reversed the payment of %(day)s.")
            notes.append(message % {"day": self.day(finding.preselected.reverses.day)})
        elif finding.preselected and finding.preselected.left:
            notes.append(_("Left to pay after it: %(amount)s.") % {"amount": euros(finding.preselected.left)})
        elif finding.entry.is_debit:
            notes.append(self._explain_debit(finding))
        elif finding.is_reversal and not finding.possible_duplicate:
            notes.append(_("The bank has reversed a credit."))
            notes.append(_("If its payment is in an earlier statement, upload that first, and then this one again."))
        return " ".join(filter(None, notes))

    def booking_label(self, finding: EntryFinding, booking: Booking, *, in_full: bool) -> str:
        """Return the answer that chooses this booking. A short one names the member only if there is a choice."""
        if booking.reverses:
            return self._reversal_label(finding, booking, booking.reverses)
        if booking.replaces:
            return self._replacement_label(booking)
        label = self.describe_booked_fees(booking)
        if not in_full and len(finding.member_pks) == 1:
            label = label.removeprefix(f"{self._names[finding.member_pks[0]]} – ")
        if booking.rest:
            message = _("Only %(amount)s of this is a fee: %(fee)s")
            return message % {"amount": euros(finding.amount - booking.rest), "fee": label}
        if in_full:
            label = _("A new payment: %(fee)s") % {"fee": label}
        if booking.left < 0 and not finding.reversal:
            message = _("%(answer)s (%(amount)s more than is left to pay)")
            return message % {"answer": label, "amount": euros(-booking.left)}
        return label

    def _replacement_label(self, booking: Booking) -> str:
        """Return the answer by which a credit is money that was recorded by hand."""
        if booking.is_part:
            message = _("A part of what was recorded by hand (%(payments)s), and the rest was paid too: %(fee)s")
        elif booking.replaces_equal_amount:
            message = _("The same money as was recorded by hand (%(payments)s): %(fee)s")
        else:
            message = _("What was recorded by hand (%(payments)s), but the bank’s amount is the right one: %(fee)s")
        payments = []
        for payment in booking.replaces:
            facts = [euros(payment.received), self.day(payment.day)]
            if payment.returned:
                facts.append(_("%(amount)s of it went back") % {"amount": euros(payment.returned)})
            if payment.standing.keys() != dict(booking.shares).keys():
                facts.append(self._describe_fees(payment.standing))
            payments.append(", ".join(facts))
        return message % {"payments": "; ".join(payments), "fee": self.describe_booked_fees(booking)}

    def _reversal_label(self, finding: EntryFinding, booking: Booking, receipt: Receipt) -> str:
        """Return the answer by which a reversal or a refund takes this receipt back."""
        payment = f"{euros(receipt.reversible_amount)}, {self.day(receipt.day)}"
        if receipt.entry and not booking.shares:
            facts = " · ".join(filter(None, (payment, receipt.entry.payer_name, receipt.entry.purpose)))
            if finding.entry.is_debit:
                return _("A refund of this statement’s credit: %(credit)s") % {"credit": facts}
            return _("Deduct it from this statement’s credit: %(credit)s") % {"credit": facts}
        fees = self._describe_fees(fee for fee, _amount in booking.shares)
        if finding.entry.is_debit:
            return _("A refund: %(fee)s") % {"fee": fees}
        return _("Deduct it from the payment (%(payment)s): %(fee)s") % {"payment": payment, "fee": fees}

    def dismissal_label(self, finding: EntryFinding, dismissal: Dismissal) -> str:
        lookalike = finding.possible_duplicate
        if dismissal is Dismissal.NOT_A_FEE or lookalike is None:
            return _("Not a fee")
        recorded = [lookalike]
        if finding.is_reversal and lookalike.amount > finding.amount:
            # It takes several refunds to make up this reversal.
            recorded = list(finding.lookalikes)
        return _("It is already recorded (%(payment)s): %(fee)s") % {
            "payment": "; ".join(f"{euros(one.amount)}, {self.day(one.day)}" for one in recorded),
            "fee": self._describe_fees(dict.fromkeys(fee for one in recorded for fee in one.fees)),
        }

    def describe_booked_fees(self, booking: Booking) -> str:
        """Return the booking's fee in words. If it is split between several fees, name each with its amount."""
        first = booking.shares[0][0]
        if len(booking.shares) == 1:
            return self.fee(first)
        if all(fee.member_id == first.member_id for fee, _amount in booking.shares):
            titles = ", ".join(f"{fee.title} ({euros(amount)})" for fee, amount in booking.shares)
            return f"{self._names[first.member_id]} – {titles}"
        return "; ".join(f"{self.fee(fee)} ({euros(amount)})" for fee, amount in booking.shares)

    def _describe_fees(self, fees: Iterable[Fee]) -> str:
        return "; ".join(map(self.fee, fees))


def describe_saved_review(review: StatementReview) -> str:
    saved = [finding for finding, _booking in review.entries_to_record]
    credits = [
        finding.amount - booking.rest for finding, booking in review.entries_to_record if not finding.is_reversal
    ]
    gone_back = [finding for finding in saved if finding.is_reversal or finding.reversal]
    sentences = []
    if credits:
        message = _("Payments recorded: %(count)d, in all %(amount)s.")
        sentences.append(message % {"count": len(credits), "amount": euros(sum(credits))})
    if replacing := sum(1 for _finding, booking in review.entries_to_record if booking.replaces):
        message = _("Of these, already recorded by hand and not counted twice: %(count)d.")
        sentences.append(message % {"count": replacing})
    if gone_back:
        sentences.append(_("Refunded or reversed: %(count)d.") % {"count": len(gone_back)})
    if not saved:
        sentences.append(_("No new payment was recorded."))
        if review.matching.recorded:
            sentences.append(_("Already recorded: %(count)d.") % {"count": review.matching.recorded})
    if review.newly_dismissed_count:
        sentences.append(_("Dismissed: %(count)d.") % {"count": review.newly_dismissed_count})
    left_out = [answer.finding for answer in review.answers if not answer.booking and not answer.dismissal]
    unanswered = sum(1 for finding in left_out if finding.member_pks)
    if unassigned := len(left_out) - unanswered:
        sentences.append(_("Other credits, not counted as fees: %(count)d.") % {"count": unassigned})
    if unanswered:
        message = _("Unanswered and not recorded: %(count)d. To answer, upload the statement again.")
        sentences.append(message % {"count": unanswered})
    return " ".join(sentences)
