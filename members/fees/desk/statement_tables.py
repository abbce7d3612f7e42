"""The parts of the review of a bank statement: its summary, its groups of questions, and the folded lists."""

from collections import defaultdict
from collections.abc import Hashable, Iterable
from dataclasses import dataclass, field
from functools import cached_property

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from cluster_portal.base.money import euros
from cluster_portal.desk.figures import Figure
from members.fees.desk.statement_review import NEW_MONEY, RowAnswer, StatementReview
from members.fees.desk.statement_rows import EntryRow, RowBuilder, RowOption, may_be_in_the_books
from members.fees.desk.statement_texts import GROUP_ANSWERS, ReviewTexts
from members.fees.statements.findings import Dismissal, Evidence, MatchReason
from members.fees.statements.wording import ANY_FEE, normalise_text

# More matches than this are folded away even if there are no questions.
MATCHES_SHOWN = 20
# More unmatched credits than this get the list of fees only on request, since it is long too.
UNMATCHED_WITH_FEES = 8


@dataclass
class EntryTable:
    """A part of the review."""

    title: str
    reason: str
    rows: list[EntryRow] = field(default_factory=list)
    is_open: bool = False
    # The rows can be given one of these answers together.
    options: list[RowOption] = field(default_factory=list)


class ReviewPage:
    """The entries of a review in their tables: groups of questions, matches, other credits and dismissed entries."""

    def __init__(self, review: StatementReview) -> None:
        """Describe every entry that is not recorded yet."""
        self.review = review
        self._words = ReviewTexts(review)
        self._rows = RowBuilder(review, self._words)
        self.matches = EntryTable(_("Recognised payments"), _("The notice or invoice and the payer agree."))
        self.unmatched = EntryTable(_("Other money received"), _("It is recorded only if you assign it to a member."))
        self.dismissed = EntryTable(_("Dismissed earlier"), "")
        questions = []
        for answer in review.answers:
            finding = answer.finding
            if finding.is_certain_match:
                row = self._rows.build_match_row(answer)
                self.matches.rows.append(row)
                # A note says that money went back or is missing. That must be seen, and so must a changed row.
                self.matches.is_open |= bool(row.note or row.is_being_changed or not answer.booking)
            elif finding.dismissal and not (answer.value or answer.error or self._rows.has_focus(finding)):
                row = self._rows.build_plain_row(answer)
                row.note = self._words.dismissal_label(finding, finding.dismissal)
                row.is_proposed = True
                self.dismissed.rows.append(row)
            elif _is_question(answer):
                questions.append(answer)
            else:
                row = self._rows.build_plain_row(answer)
                self.unmatched.rows.append(row)
                self.unmatched.is_open |= row.is_being_changed
        self.questions = self._group_questions(questions)
        self.matches.is_open |= not questions and len(self.matches.rows) <= MATCHES_SHOWN
        if len(self.unmatched.rows) <= UNMATCHED_WITH_FEES:
            for row in self.unmatched.rows:
                row.shows_fees = True

    def _group_questions(self, questions: Iterable[RowAnswer]) -> list[EntryTable]:
        """Return the tables of questions in the order of the page, without the empty ones."""
        by_evidence: dict[Evidence, list[RowAnswer]] = defaultdict(list)
        duplicates: dict[Hashable, list[RowAnswer]] = defaultdict(list)
        for answer in questions:
            if may_be_in_the_books(answer.finding):
                duplicates[_duplicate_group_key(answer)].append(answer)
            else:
                by_evidence[answer.finding.evidence].append(answer)

        tables = [
            self._build_group(
                _("These look like fees"),
                _("Each says “membership fee”, and equals what its payer owes."),
                by_evidence[Evidence.FEE],
                {NEW_MONEY: _("All are fees")},
            )
        ]
        for answers in duplicates.values():
            labels = {name: str(GROUP_ANSWERS[name]) for name in answers[0].applicable_group_answers}
            if len(answers) > 1 and labels:
                reason = self._words.explain_doubt(answers[0].finding)
                tables.append(self._build_group(_("These may be recorded already"), reason, answers, labels))
            else:
                by_evidence[Evidence.UNCLEAR] += answers
        tables += [
            self._build_group(
                _("Answer one by one"),
                _("The payer, the purpose or the amount leaves a doubt."),
                sorted(by_evidence[Evidence.UNCLEAR], key=lambda answer: answer.finding.entry.day),
                {},
            ),
            self._build_group(
                _("These do not look like fees"),
                _("They mention no fee, and equal none."),
                by_evidence[Evidence.NO_FEE],
                {Dismissal.NOT_A_FEE: _("None of them is a fee")},
            ),
        ]
        return [table for table in tables if table.rows]

    def _build_group(self, title: str, reason: str, answers: list[RowAnswer], labels: dict[str, str]) -> EntryTable:
        """Return a table of questions. If there are several, they can be given the answers in `labels` together."""
        table = EntryTable(title, reason, [self._rows.build_question_row(answer) for answer in answers])
        for row in table.rows:
            row.note = row.note.removeprefix(reason).strip()
        if len(answers) > 1:
            positions = " ".join(row.position for row in table.rows)
            # If the ledger has changed, a row may have joined the group. The earlier answer was not meant for it.
            given = {answer.group_answer for answer in answers if answer.group_answer or not answer.value}
            table.options = [RowOption(f"{name} {positions}", label, given == {name}) for name, label in labels.items()]
        return table

    @property
    def folded_tables(self) -> list[EntryTable]:
        """Return the tables that need no answer, without the empty ones."""
        return [table for table in (self.matches, self.unmatched, self.dismissed) if table.rows]

    @property
    def figures(self) -> list[Figure]:
        """Return the summary, without the figures that count nothing."""
        figures = []
        if count := len(self.matches.rows):
            matches = [finding for finding, _booking in self.review.matching.preselected()]
            total = sum(finding.amount for finding in matches if not finding.reversal)
            line = ngettext("%(count)d payment", "%(count)d payments", count) % {"count": count}
            figures.append(Figure(_("Recognised"), euros(total), line=line))
        if count := sum(len(table.rows) for table in self.questions):
            figures.append(Figure(_("Need your answer"), count))
        if count := len(self.unmatched.rows):
            figures.append(Figure(_("Not from members"), count))
        return figures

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


def _is_question(answer: RowAnswer) -> bool:
    """Return whether the entry must not be folded away, even if it points to no member."""
    finding = answer.finding
    if finding.is_reversal or finding.clues.members or (finding.assigned and not answer.needs_no_tick):
        return True
    return bool(ANY_FEE.search(normalise_text(finding.entry.purpose)))


def _duplicate_group_key(answer: RowAnswer) -> Hashable:
    """Return what possible duplicates must share to be answered together: the doubt, the answers, and the evidence."""
    finding = answer.finding
    # A credit of exactly what is open is more likely new money than one for a member that owes nothing.
    pays_an_open_fee = any(booking.is_new_payment and not booking.left for booking in finding.bookings)
    names_a_notice = finding.clues.ground is MatchReason.NOTICE
    return finding.doubt, tuple(answer.applicable_group_answers), answer.group_answer, names_a_notice, pays_an_open_fee
