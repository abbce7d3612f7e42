"""The review of a bank statement in words. They are put together here, because a template is slow for 5,000 rows."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cache, cached_property
from typing import NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.dates import day_in_words
from cluster_portal.base.money import ZERO, euros
from members.fees.desk.statement_review import LEAVE_OUT, RowAnswer, StatementReview
from members.fees.statements.findings import Booking, Doubt, EntryFinding, Ground
from members.models import Fee

# Longer lists are folded away. Unmatched credits then get the list of fees only on request, since it is long too.
MATCHES_SHOWN = 20
UNMATCHED_SHOWN = 8

REASONS = {
    Ground.LIKE_A_NOTICE: gettext_lazy("The purpose has something like the number of a notice."),
    Ground.INVOICE: gettext_lazy("The purpose has the number of the accountant’s invoice."),
    Ground.CODE: gettext_lazy("The company code is this member’s."),
    Ground.IBAN: gettext_lazy("This member’s fee has been paid from this account before."),
    Ground.NAME: gettext_lazy("The payer has this member’s name."),
    Doubt.UNDONE: gettext_lazy("This was recorded before, and undone as a mistake."),
    Doubt.LOOKS_RECORDED: gettext_lazy("One just like it is already recorded. Record this only if there were two."),
    Doubt.LUMP: gettext_lazy("The bank may have added up several payments here."),
    Doubt.UNCLEAR_SPLIT: gettext_lazy("The amount differs from what these members owe together."),
}


class RowOption(NamedTuple):
    """A checkbox or a radio button."""

    value: str
    label: str
    is_chosen: bool


@dataclass
class EntryRow:
    """One entry as the review shows it."""

    position: str
    title: str
    amount: str
    # This line has the day, the payer and the purpose.
    facts: str
    note: str
    error: str
    # A match has its checkbox before the title. Any other row has its options below the text.
    tick: RowOption | None = None
    options: list[RowOption] = field(default_factory=list)
    is_proposed: bool = False
    shows_fees: bool = False
    fee: str = ""
    has_focus: bool = False


@dataclass
class EntryRows:
    """A part of the review."""

    rows: list[EntryRow] = field(default_factory=list)
    is_open: bool = False


class ReviewPage:
    """The rows of a review in their three parts: questions, matches and unmatched credits."""

    def __init__(self, review: StatementReview) -> None:
        """Describe every entry that is not recorded yet."""
        self.review = review
        # Most days and fees occur in many rows, and translating them is slow.
        self._day = cache(day_in_words)
        self._fee = cache(str)
        self.questions = EntryRows()
        self.matches = EntryRows()
        self.unmatched = EntryRows()
        for answer in review.answers:
            part = self._part_for(answer)
            row = self._row(answer, part)
            part.rows.append(row)
            part.is_open |= bool(row.error or row.shows_fees)
        self.matches.is_open |= len(self.matches.rows) <= MATCHES_SHOWN
        self.matched = euros(sum(_net(answer.finding) for answer in review.answers if answer.finding.is_sure))
        if len(self.unmatched.rows) <= UNMATCHED_SHOWN:
            self.unmatched.is_open = True
            for row in self.unmatched.rows:
                row.shows_fees = True

    @cached_property
    def fees(self) -> list[tuple[str, str]]:
        """Return the values and labels of the fees to assign to. Each member has at least one."""
        books = self.review.matching.books
        offered = {fee for member_pk in books.fees_of for fee in books.open_fees(member_pk)}
        offered.update(found.fees[0] for found in self.review.matching.findings if found.ground is Ground.ASSIGNED)
        return [
            (str(fee.pk), f"{fee} – {euros(fee.left)}" if fee.left else fee.member.name)
            for fee in books.fees.values()
            if fee in offered
        ]

    @property
    def passed_over(self) -> str:
        """Return a line that counts the entries which were recorded before or skipped, or "" if there are none."""
        statement = self.review.statement
        counts = [
            (_("Already recorded: %(count)d."), self.review.matching.recorded),
            (_("Skipped, of other accounts: %(count)d."), statement.other_accounts),
            (_("Skipped, not in euros: %(count)d."), statement.other_currencies),
            (_("Skipped, not yet booked by the bank: %(count)d."), statement.not_booked),
        ]
        return " ".join(sentence % {"count": count} for sentence, count in counts if count)

    def _part_for(self, answer: RowAnswer) -> EntryRows:
        """Return where the entry is shown. An unmatched reversal is a question, so that it is never folded away."""
        finding = answer.finding
        if finding.is_sure:
            return self.matches
        if finding.is_reversal or (finding.bookings and not answer.needs_no_tick):
            return self.questions
        return self.unmatched

    def _row(self, answer: RowAnswer, part: EntryRows) -> EntryRow:
        """Return the entry's row for this part of the page."""
        finding = answer.finding
        entry = finding.entry
        position = str(finding.position)
        facts = " · ".join(filter(None, (self._day(entry.day), entry.payer_name, entry.purpose)))
        row = EntryRow(position, "", euros(finding.amount), facts, self._note(finding), answer.error)
        row.has_focus = self.review.data.get("open") == position
        if finding.ground is Ground.ASSIGNED:
            row.fee = str(finding.fees[0].pk)
        else:
            row.is_proposed = bool(finding.bookings)
        row.shows_fees = bool(row.has_focus or row.fee or (row.error and not finding.bookings))
        if part is self.unmatched:
            row.title = entry.payer_name or _("Unnamed payer")
            row.facts = " · ".join(filter(None, (self._day(entry.day), entry.purpose)))
        elif part is self.questions:
            row.title = _question(finding, row.amount)
            if not answer.needs_no_tick:
                row.options = self._options(answer, must_choose=bool(row.fee and finding.bookings))
        elif finding.preselected:
            row.title = self._shares(finding.preselected)
            if len(finding.bookings) > 1:
                row.options = self._options(answer, must_choose=True)
            elif self.review.has_checkboxes:
                row.tick = RowOption(next(iter(answer.bookings)), row.title, answer.booking is not None)
            elif row.has_focus or answer.is_left_out:
                row.options = self._options(answer, must_choose=True)
        return row

    def _note(self, finding: EntryFinding) -> str:
        """Return why the entry is not a match, and what is special about it."""
        notes = []
        reason = finding.doubt or finding.ground
        if reason in REASONS and not finding.is_sure:
            notes.append(str(REASONS[reason]))
        if finding.reversal:
            message = _("The bank reversed it on %(day)s, so it pays nothing.")
            notes.append(message % {"day": self._day(finding.reversal.day)})
        elif finding.is_reversal and finding.preselected and finding.preselected.reverses:
            message = _("The bank has reversed the payment of %(day)s.")
            notes.append(message % {"day": self._day(finding.preselected.reverses.day)})
        elif len(finding.bookings) == 1 and (left := finding.bookings[0].left):
            message = _("Left to pay after it: %(amount)s.")
            if left < 0:
                message = _("This is %(amount)s more than is left to pay.")
            notes.append(message % {"amount": euros(abs(left))})
        return " ".join(notes)

    def _options(self, answer: RowAnswer, *, must_choose: bool = False) -> list[RowOption]:
        """Return one option, for a checkbox, or several of which the last leaves the entry out."""
        options = [
            RowOption(value, self._label(answer.finding, booking), booking is answer.booking)
            for value, booking in answer.bookings.items()
        ]
        if must_choose or len(options) > 1:
            options.append(RowOption(LEAVE_OUT, _("Do not record it"), answer.is_left_out))
        return options

    def _label(self, finding: EntryFinding, booking: Booking) -> str:
        """Return the label of the checkbox or radio button that chooses this booking."""
        if booking.reverses:
            reversed_payment = f"{euros(booking.reverses.remaining)}, {self._day(booking.reverses.day)}"
            return _("Undo the payment (%(payment)s): %(fee)s") % {
                "payment": reversed_payment,
                "fee": self._fees(fee for fee, _amount in booking.shares),
            }
        if booking.replaces:
            payments = "; ".join(f"{euros(one.received)}, {self._day(one.day)}" for one in booking.replaces)
            if booking.is_part:
                message = _("It is a part of what was recorded by hand (%(payments)s), and the rest was paid too")
            elif sum(one.received for one in booking.replaces) == finding.amount:
                message = _("It is what was recorded by hand (%(payments)s)")
            else:
                message = _("It is what was recorded by hand (%(payments)s), but the bank’s amount is the right one")
            return message % {"payments": payments}
        if finding.is_sure and len(finding.bookings) > 1:
            return _("It is another payment")
        if len(finding.bookings) > 1 or finding.doubt is Doubt.LOOKS_RECORDED:
            return _("It is another payment: %(fee)s") % {"fee": self._shares(booking)}
        return _("Yes, record it: %(fee)s") % {"fee": self._shares(booking)}

    def _shares(self, booking: Booking) -> str:
        """Return the booking's fee in words. If it is split between several fees, name each with its amount."""
        first = booking.shares[0][0]
        if len(booking.shares) == 1:
            return self._fee(first)
        if all(fee.member_id == first.member_id for fee, _amount in booking.shares):
            titles = ", ".join(f"{fee.title} ({euros(amount)})" for fee, amount in booking.shares)
            return f"{first.member} – {titles}"
        return "; ".join(f"{self._fee(fee)} ({euros(amount)})" for fee, amount in booking.shares)

    def _fees(self, fees: Iterable[Fee]) -> str:
        """Return the members and titles of these fees."""
        return "; ".join(map(self._fee, fees))


def _question(finding: EntryFinding, amount: str) -> str:
    """Return what the coordinator is asked about the entry."""
    if finding.is_reversal:
        return _("The bank has reversed %(amount)s. Was that a fee?") % {"amount": euros(-finding.amount)}
    values = {"amount": amount, "member": ", ".join(dict.fromkeys(fee.member.name for fee in finding.fees))}
    if finding.doubt is Doubt.LOOKS_RECORDED:
        return _("Has %(member)s paid %(amount)s once more on this day?") % values
    if len(finding.bookings) > 1:
        return _("Has this %(amount)s of %(member)s already been recorded by hand?") % values
    return _("Is this %(amount)s the fee of %(member)s?") % values


def _net(finding: EntryFinding) -> Decimal:
    """Return what the entry adds to the cluster's account, which is nothing if the bank has reversed it."""
    return ZERO if finding.reversal else finding.amount


def result_in_words(review: StatementReview) -> str:
    """Return one line about what has been saved."""
    saved = [finding for finding, _booking in review.choices]
    credits = [finding.amount for finding in saved if not finding.is_reversal]
    reversals = [finding for finding in saved if finding.is_reversal or finding.reversal]
    sentences = []
    if credits:
        message = _("Payments recorded: %(count)d, in all %(amount)s.")
        sentences.append(message % {"count": len(credits), "amount": euros(sum(credits))})
    if replacing := sum(1 for _finding, booking in review.choices if booking.replaces):
        message = _("Of these, already recorded by hand and not counted twice: %(count)d.")
        sentences.append(message % {"count": replacing})
    if reversals:
        sentences.append(_("Reversed by the bank: %(count)d.") % {"count": len(reversals)})
    if not saved:
        sentences.append(_("No new payment was recorded."))
        if review.matching.recorded:
            sentences.append(_("Already recorded: %(count)d.") % {"count": review.matching.recorded})
    if left_out := len(review.answers) - len(saved):
        sentences.append(_("Left unassigned: %(count)d.") % {"count": left_out})
    return " ".join(sentences)
