"""The coordinator's answers on the review of a bank statement.

This is not a Django form, because a year's statement would need thousands of fields. A row sends `answer-N` only if
something is ticked in it, and `fee-N` only if it shows the list of fees. N is the entry's position in the statement.
"""

from dataclasses import dataclass
from datetime import date, timedelta
from functools import cached_property
from hashlib import sha256

from django.http import QueryDict
from django.utils.translation import gettext as _

from cluster_portal.desk.admin import parse_pk
from members.fees.statements.findings import Booking, Doubt, EntryFinding, Ground
from members.fees.statements.matching import match
from members.fees.statements.reading import Statement
from members.fees.statements.saving import Choice
from members.models import Fee, FeeSettings

LEAVE_OUT = "no"
# A request may have 5,000 fields. If there are more matches than this, they have no checkboxes and count as ticked.
CHECKBOXES_MAX = 2_000


@dataclass
class RowAnswer:
    """What is chosen for one entry."""

    finding: EntryFinding
    booking: Booking | None = None
    is_left_out: bool = False
    # This says what the coordinator must look at in this row before anything is saved.
    error: str = ""

    @cached_property
    def bookings(self) -> dict[str, Booking]:
        """Return the entry's bookings by their values in the form.

        A value depends on all that the row offers. An answer is thus void once the row has changed, as it does when a
        colleague records the same payment by hand.
        """
        finding = self.finding
        offered = [
            (
                [(fee.pk, amount) for fee, amount in booking.shares],
                [(payment.identity, payment.remaining) for payment in booking.replaces],
                booking.reverses and booking.reverses.identity,
            )
            for booking in finding.bookings
        ]
        digest = sha256(repr((finding.entry.key, finding.doubt, offered)).encode()).hexdigest()[:12]
        return {f"{digest}{index}": booking for index, booking in enumerate(finding.bookings)}

    @property
    def needs_no_tick(self) -> bool:
        """Return whether the entry can be recorded without a tick, because a fee chosen by hand takes all of it."""
        finding = self.finding
        if finding.ground is not Ground.ASSIGNED or len(finding.bookings) != 1:
            return False
        # The likeness may have shown only now that the member is known.
        if finding.doubt is Doubt.LOOKS_RECORDED:
            return False
        return sum(amount for _fee, amount in finding.bookings[0].shares) == finding.amount


class StatementReview:
    """A statement, what matching finds in it now, and the answers to that. `problem` says why it cannot be saved."""

    def __init__(self, statement: Statement, data: QueryDict | None = None) -> None:
        """Match the statement, and apply the submitted answers. Without any, choose what is preselected."""
        self.statement = statement
        self.data = data or QueryDict()
        self.matching = match(statement.entries, self._assigned())
        self.problem = ""
        if data is None:
            self.has_checkboxes = len(self.matching.preselected()) <= CHECKBOXES_MAX
            self.answers = [RowAnswer(finding, finding.preselected) for finding in self.matching.findings]
            return
        self.has_checkboxes = "ticked" not in data
        self.answers = [self._answer(finding) for finding in self.matching.findings]
        has_errors = any(answer.error for answer in self.answers)
        # After a double press nothing is left to choose, and saving nothing does no harm.
        if data.get("seen") != self.matching.books.state and (self.choices or has_errors):
            self.problem = _(
                "Fees or payments have changed in the meantime, so nothing was saved. Check this page and save again."
            )
        elif has_errors:
            self.problem = _("Nothing is saved yet. Check the marked payments and save again.")

    @property
    def choices(self) -> list[Choice]:
        """Return the entries to record, each with its booking."""
        return [(answer.finding, answer.booking) for answer in self.answers if answer.booking]

    @cached_property
    def gap(self) -> tuple[date, date] | None:
        """Return the first and the last of the days between the earlier statements and this one, if there are any."""
        covered = FeeSettings.objects.values_list("statement_until", flat=True).first()
        start = self.statement.first_day
        one_day = timedelta(days=1)
        if covered is None or start is None or start <= covered + one_day:
            return None
        return covered + one_day, start - one_day

    def _assigned(self) -> dict[str, int]:
        """Return the primary keys of the fees that were chosen by hand, by the keys of their entries."""
        assigned = {}
        for position, entry in enumerate(self.statement.entries):
            if (value := self.data.get(f"fee-{position}")) and (pk := parse_pk(Fee, value)):
                assigned[entry.key] = pk
        return assigned

    def _answer(self, finding: EntryFinding) -> RowAnswer:
        """Return what the submitted form says about the entry."""
        answer = RowAnswer(finding)
        value = self.data.get(f"answer-{finding.position}", "")
        is_assigned = finding.ground is Ground.ASSIGNED
        if self.data.get(f"fee-{finding.position}") and not is_assigned:
            answer.error = _("The fee that you chose no longer exists. Choose another.")
        elif answer.needs_no_tick:
            answer.booking = finding.bookings[0]
        elif value == LEAVE_OUT:
            answer.is_left_out = True
        elif value and value in answer.bookings:
            answer.booking = answer.bookings[value]
        elif is_assigned and not finding.bookings:
            answer.error = _("This member has no payment that could be reversed. Choose another, or none.")
        elif is_assigned:
            answer.booking = finding.preselected
            answer.error = _("Check which payment this is.")
        elif value:
            answer.booking = finding.preselected
            answer.error = _("This has changed since you chose. Check it again.")
        elif finding.is_sure and not self.has_checkboxes:
            answer.booking = finding.preselected
        return answer
