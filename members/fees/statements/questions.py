"""Remembering which questions of a review were dismissed, and which are still unanswered."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence, Set
from itertools import product

from django.db.models import Prefetch
from django.utils.translation import gettext as _

from members.fees.notices import format_short_member_list
from members.fees.statements.findings import Choice, Dismissal, Doubt, EntryFinding
from members.fees.statements.keys import next_occurrence_key
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.models import BankEntry, DismissedEntry, Fee, Member, Payment, UnansweredEntry


def apply_stored_dismissals(findings: Sequence[EntryFinding], keys: Set[str], books: LedgerSnapshot) -> None:
    """Give each finding the dismissal that is stored for it, if that still holds. `keys` are all those of the file."""
    answered = {key: row for key, row in books.dismissed.items() if row.is_answered}
    if not answered:
        return
    # Equal payments without a reference get their keys by their order, which another file may change. While one of
    # them is undecided, the dismissal of another could hide it.
    ordered = {one for key in keys if next_occurrence_key(key) in keys for one in (key, next_occurrence_key(key))}
    undecided = {
        (finding.entry.day, finding.entry.amount, finding.entry.payer_iban)
        for finding in findings
        if finding.entry.key not in answered
    }
    for finding in findings:
        entry = finding.entry
        if entry.key not in answered or entry.is_ambiguous:
            continue
        # Only the rest of the credit was dismissed, and its recorded part has been undone since.
        if abs(answered[entry.key].amount) < abs(finding.amount):
            continue
        if entry.key in ordered and (entry.day, entry.amount, entry.payer_iban) in undecided:
            continue
        duplicate_of = answered[entry.key].duplicate_of
        if not duplicate_of:
            finding.dismissal = Dismissal.NOT_A_FEE
        # A file that shows both proves that they are two. The original may also have been undone since.
        elif duplicate_of not in keys and (original := books.possible_duplicate(duplicate_of)):
            finding.dismissal = Dismissal.DUPLICATE
            finding.doubt = Doubt.LOOKS_RECORDED
            finding.lookalikes = [original]


def store_questions(
    findings: Sequence[EntryFinding], choices: Sequence[Choice], dismissed: Mapping[EntryFinding, Dismissal]
) -> None:
    """Store what has become of each finding of a review. The caller must hold the ledger's lock."""
    keys = {entry.key for finding in findings for entry in finding.entries}
    DismissedEntry.objects.filter(key__in=keys).delete()
    DismissedEntry.objects.bulk_create(
        DismissedEntry(
            key=entry.key,
            day=entry.day,
            amount=finding.amount if entry is finding.entry else entry.amount,
            duplicate_of=_duplicated_record_identity(finding, dismissal),
        )
        for finding, dismissal in dismissed.items()
        for entry in finding.entries
        # In a statement of the whole day, this key may be that of another payment.
        if not (finding.entry.is_ambiguous and finding.possible_duplicate)
    )
    DismissedEntry.objects.bulk_create(
        DismissedEntry(key=finding.entry.key, day=finding.entry.day, amount=booking.rest)
        for finding, booking in choices
        if booking.rest
    )

    recorded = {finding for finding, _booking in choices}
    unanswered = {}
    answered_with = defaultdict(list)
    for finding in findings:
        if finding in recorded or finding in dismissed:
            answered_with[finding.amount].append(finding.entry)
        else:
            for entry, member_pk in product(finding.entries, finding.member_pks):
                amount = finding.amount if entry is finding.entry else entry.amount
                row = UnansweredEntry(key=entry.key, member_id=member_pk, day=entry.day, amount=amount)
                unanswered[entry.key, member_pk] = row
    closed = []
    for row in UnansweredEntry.objects.all():
        # A question that is left open again keeps its row, because payments count from when it was first asked.
        if unanswered.pop((row.key, row.member_id), None):
            continue
        if row.key in keys or any(entry.is_same_payment(row.key, row.day) for entry in answered_with[row.amount]):
            closed.append(row.pk)
    UnansweredEntry.objects.filter(pk__in=closed).delete()
    UnansweredEntry.objects.bulk_create(unanswered.values())


def _duplicated_record_identity(finding: EntryFinding, dismissal: Dismissal) -> str:
    """Return the identity of what a dismissed entry repeats, or "" if it is no fee."""
    if finding.possible_duplicate and dismissal is Dismissal.DUPLICATE:
        return finding.possible_duplicate.identity
    return ""


def reopen_question(entry: BankEntry | DismissedEntry, member_pks: Collection[int]) -> None:
    """List an entry as unanswered again, because its answer was undone. The caller must hold the ledger's lock."""
    facts = {"key": entry.key, "day": entry.day, "amount": entry.amount}
    DismissedEntry.objects.filter(key=entry.key).delete()
    UnansweredEntry.objects.filter(key=entry.key).delete()
    UnansweredEntry.objects.bulk_create(UnansweredEntry(member_id=member_pk, **facts) for member_pk in member_pks)


def open_question_warnings(member_pk: int) -> list[str]:
    """Return a sentence that names the member's unanswered credits and reversals, if it has any."""
    entries = UnansweredEntry.objects.without_mistakes_or_duplicates().filter(member=member_pk)
    if not entries:
        return []
    message = _("What this member has paid may change: a question about a bank statement is unanswered (%(entries)s).")
    return [message % {"entries": "; ".join(map(str, entries))}]


def may_have_paid_warnings(fees: Iterable[Fee]) -> list[str]:
    """Return a sentence that names those of the fees' members which have a credit in question, if any has."""
    in_question = unanswered_credits_by_member({fee.member_id for fee in fees})
    if not in_question:
        return []
    message = _("These members may have paid, but a question about a bank statement is unanswered: %(members)s.")
    return [message % {"members": format_short_member_list(list(Member.objects.filter(pk__in=in_question)))}]


def unanswered_credits_by_member(member_pks: Collection[int]) -> dict[int, list[UnansweredEntry]]:
    """Return each member's unanswered credits by its primary key, leaving out those after which it has paid."""
    credits = list(UnansweredEntry.objects.without_mistakes_or_duplicates().filter(member__in=member_pks, amount__gt=0))
    fees_of = defaultdict(list)
    fees = Fee.objects.filter(member__in={credit.member_id for credit in credits})
    for fee in fees.prefetch_related("notices", Prefetch("payments", Payment.objects.without_cancelled_refunds())):
        fees_of[fee.member_id].append(fee)
    in_question = defaultdict(list)
    for credit in credits:
        if not _has_paid_since(credit, fees_of[credit.member_id]):
            in_question[credit.member_id].append(credit)
    return dict(in_question)


def _has_paid_since(credit: UnansweredEntry, fees: Sequence[Fee]) -> bool:
    """Return whether the credit's amount has been recorded by hand since, or the member has paid all it was asked.

    Another instalment from the bank is not enough, because the credit in question may be the rest.
    """
    # Reversals count too, so that a payment which was only moved or replaced is no new money.
    rows = [row for fee in fees for row in fee.payments.all() if row.recorded_at > credit.asked_at]
    if sum(row.amount for row in rows) <= 0:
        return False
    if sum(row.amount for row in rows if row.reverses_id or not row.bank_entry_id) >= credit.amount:
        return True
    paid_at = min(row.recorded_at for row in rows)
    return not any(fee.left and notice.issued_at <= paid_at for fee in fees for notice in fee.notices.all())
