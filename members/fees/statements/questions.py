"""Remembering which questions of a review were dismissed, and which are still unanswered."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence, Set

from cluster_portal.base.money import ZERO
from members.fees.statements.books import Books
from members.fees.statements.findings import Dismissal, Doubt, EntryFinding
from members.fees.statements.keys import next_key
from members.models import DismissedEntry, Fee, Payment, UnansweredEntry


def recall_dismissals(findings: Sequence[EntryFinding], keys: Set[str], books: Books) -> None:
    """Give each finding the dismissal that is stored for it, if that still holds. `keys` are all those of the file."""
    if not books.dismissed:
        return
    # Equal payments without a reference get their keys by their order, which another file may change. While one of
    # them is undecided, the dismissal of another could hide it.
    ordered = {one for key in keys if next_key(key) in keys for one in (key, next_key(key))}
    undecided = {
        (finding.entry.day, finding.entry.amount, finding.entry.payer_iban)
        for finding in findings
        if finding.entry.key not in books.dismissed
    }
    for finding in findings:
        entry = finding.entry
        if entry.key not in books.dismissed or entry.is_ambiguous:
            continue
        if entry.key in ordered and (entry.day, entry.amount, entry.payer_iban) in undecided:
            continue
        duplicate_of = books.dismissed[entry.key]
        if not duplicate_of:
            finding.dismissal = Dismissal.NOT_A_FEE
        # A file that shows both proves that they are two. The original may also have been undone since.
        elif duplicate_of not in keys and (original := books.lookalike(duplicate_of)):
            finding.dismissal = Dismissal.DUPLICATE
            finding.doubt = Doubt.LOOKS_RECORDED
            finding.lookalike = original


def store_questions(
    findings: Sequence[EntryFinding], recorded: Set[EntryFinding], dismissed: Mapping[EntryFinding, Dismissal]
) -> None:
    """Store what has become of each finding of a review. The caller must hold the ledger's lock."""
    keys = {key for finding in findings for key in _keys_of(finding)}
    DismissedEntry.objects.filter(key__in=keys).delete()
    DismissedEntry.objects.bulk_create(
        DismissedEntry(key=key, duplicate_of=_duplicate_of(finding, dismissal))
        for finding, dismissal in dismissed.items()
        for key in _keys_of(finding)
        # In a statement of the whole day, this key may be that of another payment.
        if not (finding.entry.is_ambiguous and finding.lookalike)
    )

    unanswered = {
        (finding.entry.key, member_pk): finding
        for finding in findings
        if finding not in recorded and finding not in dismissed
        for member_pk in finding.members
    }
    # A question that is left open again keeps its row, because payments count from the first time that it was asked.
    outdated = []
    for row in UnansweredEntry.objects.filter(key__in=keys):
        if not unanswered.pop((row.key, row.member_id), None):
            outdated.append(row.pk)
    UnansweredEntry.objects.filter(pk__in=outdated).delete()
    UnansweredEntry.objects.bulk_create(
        UnansweredEntry(key=key, member_id=member_pk, day=finding.entry.day, amount=finding.amount)
        for (key, member_pk), finding in unanswered.items()
    )


def _duplicate_of(finding: EntryFinding, dismissal: Dismissal) -> str:
    """Return the identity of what a dismissed entry repeats, or "" if it is no fee."""
    if finding.lookalike and dismissal is Dismissal.DUPLICATE:
        return finding.lookalike.identity
    return ""


def _keys_of(finding: EntryFinding) -> list[str]:
    """Return the key of the finding's entry, and that of the reversal which has joined it."""
    return [entry.key for entry in (finding.entry, finding.reversal) if entry]


def credits_in_question(member_pks: Collection[int]) -> dict[int, list[UnansweredEntry]]:
    """Return the unanswered credits of those of these members that have not paid since, by their primary keys."""
    credits = list(UnansweredEntry.objects.filter(member__in=member_pks, amount__gt=0))
    fees_of = defaultdict(list)
    fees = Fee.objects.filter(member__in={credit.member_id for credit in credits})
    for fee in fees.prefetch_related("notices", "payments__reversals"):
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
    payments: list[Payment] = [
        payment
        for fee in fees
        for payment in fee.payments.all()
        if payment.recorded_at > credit.asked_at and payment.remaining > 0
    ]
    if not payments:
        return False
    if sum((payment.remaining for payment in payments if not payment.bank_entry_id), ZERO) >= credit.amount:
        return True
    paid_at = min(payment.recorded_at for payment in payments)
    return not any(fee.left and notice.issued_at <= paid_at for fee in fees for notice in fee.notices.all())
