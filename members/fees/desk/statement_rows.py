"""The rows of the review of a bank statement. They are put together here, because a template is slow for 5,000 rows."""

from collections import defaultdict
from collections.abc import Hashable
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cached_property
from typing import NamedTuple

from django.utils.translation import gettext as _

from cluster_portal.base.money import ZERO, euros
from members.fees.desk.statement_review import LATER, RowAnswer, StatementReview
from members.fees.desk.statement_texts import GROUP_ANSWERS, ReviewTexts
from members.fees.statements.findings import Doubt, EntryFinding, MatchReason

# Longer lists are folded away. Unmatched credits then get the list of fees only on request, since it is long too.
MATCHES_SHOWN = 20
UNMATCHED_SHOWN = 8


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
    # Several questions of one sort can be given one of these answers together.
    options: list[RowOption] = field(default_factory=list)


class ReviewPage:
    """The rows of a review in their parts: groups of questions, matches, unmatched credits and dismissed entries."""

    def __init__(self, review: StatementReview) -> None:
        """Describe every entry that is not recorded yet."""
        self.review = review
        self._words = ReviewTexts(review.matching.books)
        self.matches = EntryRows()
        self.unmatched = EntryRows()
        self.dismissed = EntryRows()
        questions: dict[Hashable, list[RowAnswer]] = defaultdict(list)
        for answer in review.answers:
            finding = answer.finding
            is_changed = answer.value or answer.error or self._has_focus(finding)
            if finding.is_certain_match:
                self.matches.rows.append(self._build_match_row(answer))
            elif finding.dismissal and not is_changed:
                row = self._build_payer_row(answer)
                row.note = self._words.dismissal_label(finding, finding.dismissal)
                row.is_proposed = True
                self.dismissed.rows.append(row)
            # An unmatched reversal is a question, so that it is never folded away.
            elif finding.is_reversal or (finding.member_pks and not answer.needs_no_tick):
                questions[_question_group_key(answer)].append(answer)
            else:
                self.unmatched.rows.append(self._build_payer_row(answer))
        # Single questions come first, so that none is taken for a part of the group above it.
        groups = [self._build_question_group(answers) for answers in questions.values()]
        self.questions = [group for group in groups if group.options]
        if single := [row for group in groups if not group.options for row in group.rows]:
            self.questions.insert(0, EntryRows(single))
        for part in (self.matches, self.unmatched):
            part.is_open = any(row.error or row.shows_fees for row in part.rows)
        self.matches.is_open |= len(self.matches.rows) <= MATCHES_SHOWN
        self.matched = euros(
            sum(_net_amount(answer.finding) for answer in review.answers if answer.finding.is_certain_match)
        )
        if len(self.unmatched.rows) <= UNMATCHED_SHOWN:
            self.unmatched.is_open = True
            for row in self.unmatched.rows:
                row.shows_fees = True

    @cached_property
    def assignable_fee_choices(self) -> list[tuple[str, str]]:
        """Return the values and labels of the fees to assign to. Each member has at least one."""
        books = self.review.matching.books
        offered = {fee for member_pk in books.fees_of for fee in books.unpaid_fees_or_latest(member_pk)}
        offered.update(finding.assigned for finding in self.review.matching.findings if finding.assigned)
        return [
            (str(fee.pk), f"{self._words.fee(fee)} – {euros(fee.left)}" if fee.left else self._words.fee(fee))
            for fee in books.fees.values()
            if fee in offered
        ]

    @property
    def skipped_entries_summary(self) -> str:
        """Return a line that counts the entries which were recorded before or skipped, or "" if there are none."""
        statement = self.review.statement
        counts = [
            (_("Already recorded: %(count)d."), self.review.matching.recorded),
            (_("Skipped, of other accounts: %(count)d."), statement.other_accounts),
            (_("Skipped, not in euros: %(count)d."), statement.other_currencies),
            (_("Skipped, not yet booked by the bank: %(count)d."), statement.not_booked),
        ]
        return " ".join(sentence % {"count": count} for sentence, count in counts if count)

    def _has_focus(self, finding: EntryFinding) -> bool:
        """Return whether the coordinator has just asked to change or assign this entry."""
        return self.review.data.get("open") == str(finding.position)

    def _build_base_row(self, answer: RowAnswer, title: str) -> EntryRow:
        """Return the entry's row without any option."""
        finding = answer.finding
        entry = finding.entry
        payer = entry.payer_name if entry.payer_name != title else ""
        on_behalf = entry.debtor_name and _("on behalf of %(name)s") % {"name": entry.debtor_name}
        facts = " · ".join(filter(None, (self._words.day(entry.day), payer, on_behalf, entry.purpose)))
        note = self._words.explain_finding(finding)
        row = EntryRow(str(finding.position), title, euros(finding.amount), facts, note, answer.error)
        row.has_focus = self._has_focus(finding)
        if finding.assigned:
            row.fee = str(finding.assigned.pk)
        else:
            row.is_proposed = bool(finding.bookings)
        row.shows_fees = bool(row.has_focus or row.fee or (row.error and not finding.bookings))
        return row

    def _build_payer_row(self, answer: RowAnswer) -> EntryRow:
        """Return a row that has the payer as its title."""
        return self._build_base_row(answer, answer.finding.entry.payer_name or _("Unnamed payer"))

    def _build_match_row(self, answer: RowAnswer) -> EntryRow:
        """Return the row of a match. It has all the answers only once the coordinator wants to change it."""
        [(value, booking)] = answer.bookings.items()
        row = self._build_base_row(answer, self._words.describe_booked_fees(booking))
        if row.has_focus or answer.value not in ("", value):
            row.options = self._answer_options(answer)
        elif self.review.has_checkboxes:
            row.tick = RowOption(value, row.title, answer.value == value)
        return row

    def _build_question_group(self, answers: list[RowAnswer]) -> EntryRows:
        """Return the rows of these questions of one sort. If there are several, they can be answered together."""
        group = EntryRows()
        for answer in answers:
            row = self._build_base_row(answer, self._words.question_about_entry(answer.finding))
            if not answer.needs_no_tick:
                row.options = self._answer_options(answer)
            group.rows.append(row)
        chosen = answers[0].group_answer
        if chosen or sum(1 for answer in answers if not answer.value) > 1:
            positions = " ".join(row.position for row in group.rows)
            for name in answers[0].applicable_group_answers:
                group.options.append(RowOption(f"{name} {positions}", str(GROUP_ANSWERS[name]), name == chosen))
        return group

    def _answer_options(self, answer: RowAnswer) -> list[RowOption]:
        """Return the answers to choose from. The last one takes back a radio button that was chosen by a slip."""
        finding = answer.finding
        labels = {value: self._words.booking_label(finding, booking) for value, booking in answer.bookings.items()}
        labels |= {dismissal.value: self._words.dismissal_label(finding, dismissal) for dismissal in answer.dismissals}
        labels[LATER] = _("Decide later")
        chosen = "" if answer.group_answer else answer.value
        return [RowOption(value, label, value == chosen) for value, label in labels.items()]


def _question_group_key(answer: RowAnswer) -> Hashable:
    """Return what questions must share to be answered together: the doubt, the answers, and how well they fit."""
    finding = answer.finding
    # Such a question has no answer that would also fit another.
    if finding.doubt is Doubt.SEVERAL_MEMBERS:
        return finding
    # A credit of exactly what is open is more likely new money than one for a member that owes nothing.
    pays_an_open_fee = any(not booking.replaces and not booking.left for booking in finding.bookings)
    names_a_notice = finding.clues.ground is MatchReason.NOTICE
    return finding.doubt, tuple(answer.applicable_group_answers), answer.group_answer, names_a_notice, pays_an_open_fee


def _net_amount(finding: EntryFinding) -> Decimal:
    """Return what the entry adds to the cluster's account, which is nothing if the bank has reversed it."""
    return ZERO if finding.reversal else finding.amount
