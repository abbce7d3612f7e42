"""The one rule by which the review ticks a credit. `docs/fees.md` states it, and every other credit is a question.

A credit may be recorded already, or have gone back, if it looks like a saved one, is the sum of a batch, was undone or
left out before, or equals another credit of the member within a week. It also may if an equal reversal that is still in
question follows it, or if the member has a payment by hand that no statement has confirmed. Such a payment raises no
doubt if it is on another fee and was typed over 31 days before the credit.
"""

from collections import defaultdict
from collections.abc import Sequence
from datetime import date
from decimal import Decimal

from members.fees.statements.credits import build_credit_booking, unconfirmed_manual_payments
from members.fees.statements.findings import MONTH, WEEK, Doubt, EntryFinding, MatchReason
from members.fees.statements.invoices import has_invoice_with_series
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.models import Fee

# These are the days of entries by their keys, for each member's primary key and amount.
DaysByAmount = dict[tuple[int, Decimal], dict[str, date]]


def preselect_certain_credits(findings: Sequence[EntryFinding], books: LedgerSnapshot) -> None:
    """Preselect each credit that meets the rule, and give every other credit of a member its `doubt`."""
    days = _entry_days_by_member_and_amount(findings, books)
    left = {fee: fee.left for fee in books.fees.values()}
    credits = [finding for finding in findings if finding.member_pks and not finding.is_reversal and not finding.doubt]
    # A payment for several fees comes last, so that it is split by what the other credits leave to pay.
    for credit in sorted(credits, key=lambda credit: len(credit.clues.fees)):
        credit.doubt = _reason_not_to_preselect(credit, books, days, left)
        if credit.doubt or credit.assigned or credit.dismissal:
            continue
        if books.was_dismissed_or_unanswered(credit.entry):
            credit.doubt = Doubt.LEFT_OUT_BEFORE
            continue
        credit.preselected = build_credit_booking(credit, credit.clues.fees, left)
        credit.bookings = [credit.preselected]
        if not credit.reversal:
            for fee, amount in credit.preselected.shares:
                left[fee] -= amount


def _reason_not_to_preselect(
    credit: EntryFinding, books: LedgerSnapshot, days: DaysByAmount, left: dict[Fee, Decimal]
) -> Doubt | None:
    """Return the part of the rule that the credit fails, or None. Of several, the most serious one is returned."""
    if len(credit.member_pks) > 1:
        return Doubt.SEVERAL_MEMBERS
    (member_pk,) = credit.member_pks
    entry = credit.entry
    clues = credit.clues
    if member_pk not in books.fees_of:
        return Doubt.NO_FEE
    fees = [credit.assigned] if credit.assigned else clues.fees or books.unpaid_fees_or_latest(member_pk)
    for payment in unconfirmed_manual_payments(credit, [member_pk], books):
        if entry.day - payment.recorded_on <= MONTH or any(fee in payment.standing for fee in fees):
            return Doubt.PAID_BY_HAND
    if credit.assigned:
        return None
    if not credit.reversal and any(day >= entry.day for day in days.get((member_pk, -entry.amount), {}).values()):
        return Doubt.MAY_BE_REVERSED
    if any(key != entry.key and abs(day - entry.day) <= WEEK for key, day in days[member_pk, entry.amount].items()):
        return Doubt.EQUAL_CREDIT
    # A notice's number alone proves nothing: the numbers are consecutive, so a slip gives another member's.
    if member_pk not in clues.payers:
        return Doubt.UNKNOWN_PAYER
    if len(clues.payers) > 1:
        return Doubt.SHARED_ACCOUNT
    still_open = sum(left[fee] for fee in clues.fees)
    # An invoice may charge other things besides the fee, so a part of it proves nothing.
    names_an_invoice = clues.ground is MatchReason.INVOICE and all(map(has_invoice_with_series, clues.fees))
    if clues.ground is not MatchReason.NOTICE and not (names_an_invoice and credit.amount == still_open):
        return Doubt.NO_NOTICE
    if credit.amount > still_open:
        return Doubt.MORE_THAN_OPEN
    return None


def _entry_days_by_member_and_amount(findings: Sequence[EntryFinding], books: LedgerSnapshot) -> DaysByAmount:
    """Index all known credits, and the reversals of which it is not yet known what they take back."""
    days: DaysByAmount = defaultdict(dict)
    for key, credit in books.credits.items():
        for member_pk in credit.member_pks:
            days[member_pk, books.entries[key].amount][key] = credit.day
    in_file = {entry.key for finding in findings for entry in finding.entries}
    for unanswered in books.unanswered:
        if unanswered.key not in in_file:
            days[unanswered.member_id, unanswered.amount][unanswered.key] = unanswered.day
    for finding in findings:
        if not finding.is_certain_match and not finding.dismissal:
            for member_pk in finding.clues.members:
                days[member_pk, finding.entry.amount][finding.entry.key] = finding.entry.day
    return days
