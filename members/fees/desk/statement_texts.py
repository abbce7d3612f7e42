"""The questions, reasons and answers on the review of a bank statement."""

from collections.abc import Iterable
from functools import cache

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.dates import day_in_words
from cluster_portal.base.money import euros
from members.fees.desk.choices import disambiguate_member_names
from members.fees.desk.statement_review import NEW_MONEY, SAME_MONEY, StatementReview
from members.fees.statements.findings import Booking, Dismissal, Doubt, EntryFinding, MatchReason, Receipt
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.models import Fee

# A credit without a notice's number is explained by its ground, and any other by its doubt.
REASONS = {
    MatchReason.LIKE_A_NOTICE: gettext_lazy("The reference has something like the number of a notice."),
    MatchReason.INVOICE: gettext_lazy("The reference has the number of the accountant’s invoice."),
    MatchReason.ON_BEHALF: gettext_lazy("The payer says that it pays on behalf of this member."),
    MatchReason.CODE: gettext_lazy("The company code is this member’s, but the reference names no known notice."),
    MatchReason.IBAN: gettext_lazy("This member’s fee has been paid from this account before."),
    MatchReason.NAME: gettext_lazy("The payer has this member’s name, but the reference names no known notice."),
    Doubt.LOOKS_RECORDED: gettext_lazy("A similar one is already recorded. Record this only if there were two."),
    Doubt.UNDONE: gettext_lazy("This was recorded before, and undone as a mistake."),
    Doubt.LUMP: gettext_lazy("The bank may have added up several payments here."),
    Doubt.SEVERAL_MEMBERS: gettext_lazy("The payer and the reference point to more than one member."),
    Doubt.NO_FEE: gettext_lazy("This member has no fee yet. To record this, add one and upload the statement again."),
    Doubt.PAID_BY_HAND: gettext_lazy("This member has a payment recorded by hand that no statement has confirmed."),
    Doubt.MAY_BE_REVERSED: gettext_lazy(
        "The bank has since taken an equal amount back. If you record this, answer the question about that too."
    ),
    Doubt.EQUAL_CREDIT: gettext_lazy("Another credit of this member within a week has the same amount."),
    Doubt.UNKNOWN_PAYER: gettext_lazy("The notice is this member’s, but the payer is not known as this member."),
    Doubt.SHARED_ACCOUNT: gettext_lazy("Another member’s fee has been paid from this account too."),
    Doubt.MORE_THAN_OPEN: gettext_lazy("The notice is paid already, or less than this is left to pay."),
    Doubt.LEFT_OUT_BEFORE: gettext_lazy("An earlier statement showed this, and you did not record it."),
}
GROUP_ANSWERS = {
    SAME_MONEY: gettext_lazy("Each is the same money as was recorded by hand"),
    NEW_MONEY: gettext_lazy("Each is a new payment of the fee that is named below"),
    Dismissal.DUPLICATE: gettext_lazy("Each is already recorded"),
    Dismissal.NOT_A_FEE: gettext_lazy("None of them is a fee"),
}


class ReviewTexts:
    """The texts of one review."""

    def __init__(self, books: LedgerSnapshot) -> None:
        """Start with empty caches. Most days and fees occur in many rows, and translating them is slow."""
        self._books = books
        self.day = cache(day_in_words)
        self.fee = cache(self._describe_fee)
        self._names = disambiguate_member_names(books.members.values())

    def _describe_fee(self, fee: Fee) -> str:
        """Return the fee's member and what the fee is for."""
        return f"{self._names[fee.member_id]} – {fee.title}"

    def question_about_entry(self, finding: EntryFinding) -> str:
        """Return what the coordinator is asked about the entry."""
        names = ", ".join(self._names[pk] for pk in finding.member_pks)
        values = {"amount": euros(abs(finding.amount)), "member": names}
        if finding.is_reversal:
            return _("The bank has reversed %(amount)s. Was that a fee?") % values
        if len(finding.member_pks) != 1:
            return _("Whose fee is this %(amount)s?") % values
        if finding.possible_duplicate and finding.possible_duplicate.amount == finding.entry.amount:
            return _("Has %(member)s paid %(amount)s once more?") % values
        if finding.doubt is Doubt.PAID_BY_HAND:
            return _("Has this %(amount)s from %(member)s already been recorded by hand?") % values
        return _("Is this %(amount)s the fee of %(member)s?") % values

    def explain_finding(self, finding: EntryFinding) -> str:
        """Return why the entry is not a match, and what is special about it."""
        notes = []
        reason = finding.clues.ground if finding.doubt is Doubt.NO_NOTICE else finding.doubt
        if finding.possible_duplicate and finding.possible_duplicate.amount != finding.entry.amount:
            notes.append(_("Another amount is recorded that may include this one, or be a part of it."))
        elif reason:
            notes.append(str(REASONS[reason]))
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
        elif finding.is_reversal and not finding.possible_duplicate:
            notes.append(_("If its payment is in an earlier statement, upload that first, and then this one again."))
        elif len(finding.bookings) == 1 and finding.bookings[0].left > 0:
            notes.append(_("Left to pay after it: %(amount)s.") % {"amount": euros(finding.bookings[0].left)})
        return " ".join(notes)

    def booking_label(self, finding: EntryFinding, booking: Booking) -> str:
        """Return the answer that chooses this booking. It names the member, the fee and what is replaced."""
        if booking.reverses:
            return self._reversal_label(booking, booking.reverses)
        if not booking.replaces:
            label = _("A new payment: %(fee)s") % {"fee": self.describe_booked_fees(booking)}
            if booking.left < 0 and not finding.reversal:
                return _("%(answer)s (%(amount)s more than is left to pay)") % {
                    "answer": label,
                    "amount": euros(-booking.left),
                }
            return label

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

    def _reversal_label(self, booking: Booking, receipt: Receipt) -> str:
        """Return the answer by which a reversal takes this receipt back."""
        payment = f"{euros(receipt.reversible_amount)}, {self.day(receipt.day)}"
        if receipt.entry and not booking.shares:
            facts = " · ".join(filter(None, (payment, receipt.entry.payer_name, receipt.entry.purpose)))
            return _("Deduct it from this statement’s credit: %(credit)s") % {"credit": facts}
        fees = self._describe_fees(fee for fee, _amount in booking.shares)
        return _("Deduct it from the payment (%(payment)s): %(fee)s") % {"payment": payment, "fee": fees}

    def dismissal_label(self, finding: EntryFinding, dismissal: Dismissal) -> str:
        """Return the answer that dismisses the entry for this reason."""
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
        """Return the members and titles of these fees."""
        return "; ".join(map(self.fee, fees))


def describe_saved_review(review: StatementReview) -> str:
    """Return one line about what has been saved."""
    saved = [finding for finding, _booking in review.entries_to_record]
    credits = [finding.amount for finding in saved if not finding.is_reversal]
    reversals = [finding for finding in saved if finding.is_reversal or finding.reversal]
    sentences = []
    if credits:
        message = _("Payments recorded: %(count)d, in all %(amount)s.")
        sentences.append(message % {"count": len(credits), "amount": euros(sum(credits))})
    if replacing := sum(1 for _finding, booking in review.entries_to_record if booking.replaces):
        message = _("Of these, already recorded by hand and not counted twice: %(count)d.")
        sentences.append(message % {"count": replacing})
    if reversals:
        sentences.append(_("Reversed by the bank: %(count)d.") % {"count": len(reversals)})
    if not saved:
        sentences.append(_("No new payment was recorded."))
        if review.matching.recorded:
            sentences.append(_("Already recorded: %(count)d.") % {"count": review.matching.recorded})
    if review.newly_dismissed_count:
        sentences.append(_("Dismissed: %(count)d.") % {"count": review.newly_dismissed_count})
    left_out = [answer.finding for answer in review.answers if not answer.booking and not answer.dismissal]
    unanswered = sum(1 for finding in left_out if finding.member_pks)
    if unassigned := len(left_out) - unanswered:
        sentences.append(_("Left unassigned: %(count)d.") % {"count": unassigned})
    if unanswered:
        message = _("Unanswered and not recorded: %(count)d. To answer, upload the statement again.")
        sentences.append(message % {"count": unanswered})
    return " ".join(sentences)
