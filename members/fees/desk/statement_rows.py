"""The rows of the review of a bank statement. They are put together here, because a template is slow for 5,000 rows."""

from dataclasses import dataclass, field
from typing import NamedTuple

from django.utils.translation import gettext as _

from cluster_portal.base.money import euros
from members.fees.desk.statement_review import LATER, OTHER_MEMBER, RowAnswer, StatementReview
from members.fees.desk.statement_texts import ReviewTexts
from members.fees.statements.findings import Doubt, EntryFinding, Evidence


class RowOption(NamedTuple):
    """A checkbox, a radio button or an option of a list."""

    value: str
    label: str
    is_chosen: bool


@dataclass
class EntryRow:
    """One entry as the review shows it."""

    position: str
    day: str
    payer: str
    purpose: str
    amount: str
    error: str
    # This is the member that the entry points to, unless the payer has its name.
    member: str = ""
    # This says what the member owes, or which fee a match pays.
    standing: str = ""
    note: str = ""
    # A match has a checkbox. Any other row has its options in a list, or written out below it if it may be a duplicate.
    tick: RowOption | None = None
    options: list[RowOption] = field(default_factory=list)
    full_options: list[RowOption] = field(default_factory=list)
    is_proposed: bool = False
    shows_fees: bool = False
    fee: str = ""
    has_focus: bool = False

    @property
    def is_being_changed(self) -> bool:
        """Return whether a row that needs no answer shows its lists, instead of the button that asks for them."""
        return bool(self.shows_fees or self.options or self.error)


def may_be_in_the_books(finding: EntryFinding) -> bool:
    """Return whether the entry may repeat money that is recorded, so that its answers must be read in full."""
    if finding.evidence is not Evidence.UNCLEAR:
        return False
    return finding.doubt is Doubt.LOOKS_RECORDED or finding.may_be_paid_by_hand


class RowBuilder:
    def __init__(self, review: StatementReview, words: ReviewTexts) -> None:
        self._review = review
        self._words = words

    def has_focus(self, finding: EntryFinding) -> bool:
        """Return whether the coordinator has just asked to change or assign this entry."""
        data = self._review.data
        return data.get("open") == str(finding.position) or data.get(f"answer-{finding.position}") == OTHER_MEMBER

    def build_plain_row(self, answer: RowAnswer) -> EntryRow:
        """Return the entry's row without any option."""
        finding = answer.finding
        entry = finding.entry
        row = EntryRow(
            position=str(finding.position),
            day=self._words.day_in_table(entry.day),
            payer=self._words.describe_payer(entry),
            purpose=entry.purpose,
            amount=euros(finding.amount),
            error=answer.error,
            note=self._words.explain_finding(finding),
            has_focus=self.has_focus(finding),
        )
        if finding.assigned:
            row.fee = str(finding.assigned.pk)
        else:
            row.is_proposed = bool(finding.bookings)
        row.shows_fees = bool(row.has_focus or row.fee or (row.error and not finding.bookings))
        return row

    def build_match_row(self, answer: RowAnswer) -> EntryRow:
        """Return the row of a match. It has all the answers only once the coordinator wants to change it."""
        [(value, booking)] = answer.bookings.items()
        row = self.build_plain_row(answer)
        row.standing = self._words.describe_booked_fees(booking)
        if row.has_focus or answer.value not in ("", value):
            row.options = self._answer_options(answer)
        elif self._review.has_checkboxes:
            row.tick = RowOption(value, row.standing, answer.value == value)
        return row

    def build_question_row(self, answer: RowAnswer) -> EntryRow:
        """Return the row of a question, with what its member owes."""
        finding = answer.finding
        row = self.build_plain_row(answer)
        row.member = self._words.name_members_unlike_payer(finding)
        row.standing = self._words.describe_open_amounts(finding)
        if answer.needs_no_tick:
            return row
        if may_be_in_the_books(finding):
            row.full_options = self._answer_options(answer, in_full=True)
        else:
            row.options = self._answer_options(answer)
        return row

    def _answer_options(self, answer: RowAnswer, *, in_full: bool = False) -> list[RowOption]:
        """Return the answers to choose from. The last one also takes back a radio button that was chosen by a slip."""
        finding = answer.finding
        labels = {
            value: self._words.booking_label(finding, booking, in_full=in_full)
            for value, booking in answer.bookings.items()
        }
        labels |= {dismissal.value: self._words.dismissal_label(finding, dismissal) for dismissal in answer.dismissals}
        if not self.has_focus(finding) and not finding.assigned:
            labels[OTHER_MEMBER] = _("Choose the member…")
        labels[LATER] = _("Decide later")
        chosen = "" if answer.group_answer else answer.value
        return [RowOption(value, label, value == chosen) for value, label in labels.items()]
