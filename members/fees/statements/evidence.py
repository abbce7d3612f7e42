"""Sorting the credits that are questions by how much they look like fees. Nothing is recorded without an answer."""

import re
from collections import defaultdict
from collections.abc import Sequence

from members.fees.statements.credits import is_asked_for
from members.fees.statements.findings import Booking, Doubt, EntryFinding, Evidence
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.fees.statements.wording import ANY_FEE, MEMBERSHIP_FEE, normalise_text

_YEAR = re.compile(r"(?<![0-9])20[0-9]{2}(?![0-9])")


def weigh_evidence(findings: Sequence[EntryFinding], books: LedgerSnapshot) -> None:
    """Set the `evidence` of the credits that need an answer. They must have their doubts and bookings."""
    possible_fees: dict[int, list[EntryFinding]] = defaultdict(list)
    for credit in findings:
        if credit.is_reversal or credit.is_certain_match or credit.dismissal or not credit.member_pks:
            continue
        if _looks_like_no_fee(credit, books):
            credit.evidence = Evidence.NO_FEE
        else:
            for member_pk in credit.member_pks:
                possible_fees[member_pk].append(credit)

    keys = {finding.entry.key for finding in findings}
    unanswered = {(row.member_id, row.amount) for row in books.unanswered if row.key not in keys}
    for member_pk, (credit, *others) in possible_fees.items():
        # Of two credits for one fee, each equals what is owed, but only one of them pays it.
        if not others and (member_pk, credit.amount) not in unanswered:
            credit.likeliest = _find_booking_of_the_fee(credit, books)
        if credit.likeliest:
            credit.evidence = Evidence.FEE


def _find_booking_of_the_fee(credit: EntryFinding, books: LedgerSnapshot) -> Booking | None:
    """Return the booking of a credit that says "membership fee", equals what is owed, and lacks only a number."""
    purpose = normalise_text(credit.entry.purpose)
    if credit.doubt is not Doubt.NO_NOTICE or not MEMBERSHIP_FEE.search(purpose):
        return None
    if credit.reversal or books.was_dismissed_or_unanswered(credit.entry):
        return None
    new_payments = [booking for booking in credit.bookings if booking.is_new_payment]
    # Next year's fee may have been calculated, but it is not owed before its notice is sent.
    asked_for = [booking for booking in new_payments if any(is_asked_for(fee) for fee, _amount in booking.shares)]
    candidates = asked_for or new_payments
    if len(candidates) != 1 or candidates[0].left:
        return None
    years = set(map(int, _YEAR.findall(purpose)))
    if years and not any(fee.year in years for fee, _amount in candidates[0].shares):
        return None
    return candidates[0]


def _looks_like_no_fee(credit: EntryFinding, books: LedgerSnapshot) -> bool:
    """Return whether the credit mentions no fee, and equals no fee, no half or rest of one and no payment by hand."""
    if credit.clues.fees or credit.assigned or credit.doubt in (Doubt.LOOKS_RECORDED, Doubt.UNDONE, Doubt.LUMP):
        return False
    purpose = normalise_text(credit.entry.purpose)
    if not purpose or ANY_FEE.search(purpose):
        return False
    for booking in credit.bookings:
        if booking.replaces_equal_amount or (booking.is_new_payment and not booking.left):
            return False
    fees = [fee for member_pk in credit.member_pks for fee in books.fees_of.get(member_pk, ())]
    return all(fee.amount not in (credit.amount, 2 * credit.amount) for fee in fees)
