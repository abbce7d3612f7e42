"""Finding the payment that a bank's reversal, a returned transfer or a refund takes back.

A reversal is ticked only if it has the amount and the notice numbers of a credit, names no other payer, and can be
neither a recorded refund nor the return of a credit that was left out.
"""

from collections import defaultdict
from collections.abc import Hashable, Sequence
from dataclasses import replace
from decimal import Decimal

from members.fees.statements.findings import (
    MONTH,
    WEEK,
    Booking,
    ClueIndex,
    Dismissal,
    Doubt,
    EntryFinding,
    MatchReason,
    PossibleDuplicate,
    Receipt,
)
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.fees.statements.reading import StatementEntry
from members.fees.statements.recognising import Recogniser
from members.fees.statements.wording import letters_and_digits, normalise_text
from members.models import BankEntry, Fee

# A reversal is compared with this many credits, and a question offers this many payments.
CREDITS_COMPARED_MAX = 12


def pair_reversals_with_credits(findings: Sequence[EntryFinding], recogniser: Recogniser) -> set[EntryFinding]:
    """Pair each reversal with the credit that it surely reverses, stored or in this file, and each credit only once.

    Return the reversals that have joined their credits in this file, and so need no row of their own.
    """
    books = recogniser.books
    reversals = [finding for finding in findings if finding.is_reversal]
    if not reversals:
        return set()
    amounts = {-reversal.amount for reversal in reversals}
    in_file = {finding.entry.key: finding for finding in findings if not finding.is_reversal}
    credits = [(credit, credit.entry) for credit in _reversible_credits(findings, books) if credit.entry]
    # A reversal comes after its credit, so credits enter the index only as their days are reached.
    waiting = sorted((pair for pair in credits if pair[1].amount in amounts), key=lambda pair: pair[0].day)
    waiting.reverse()
    # These members have a credit of this amount whose payer is unknown, because it is unanswered or was undone.
    unknown = {(row.member_id, row.amount) for row in books.unanswered if row.key not in in_file}
    unknown |= {(pk, entry.amount) for credit, entry in credits if not credit.received for pk in credit.member_pks}
    # A dismissed credit could be anybody's.
    dismissed = {row.amount for row in books.dismissed.values() if not row.duplicate_of and row.key not in in_file}
    earlier: ClueIndex[Receipt] = ClueIndex()
    joined = set()
    for reversal in reversals:
        while waiting and waiting[-1][0].day <= reversal.entry.day:
            credit, entry = waiting.pop()
            earlier.add(credit, _pairing_clues(entry, recogniser))
        candidates = earlier.find_latest_by_clues(_pairing_clues(reversal.entry, recogniser), CREDITS_COMPARED_MAX)
        # A credit may have been recorded for another member than it points to.
        members = [
            *reversal.clues.members,
            *(pk for credit in candidates for pk in _member_pks_of_credit(credit, in_file)),
        ]
        reversal.clues = replace(reversal.clues, members=list(dict.fromkeys(members)))
        if not reversal.dismissal and (refunds := _matching_manual_refunds(reversal, candidates, books)):
            reversal.doubt = Doubt.LOOKS_RECORDED
            reversal.lookalikes = [*reversal.lookalikes, *refunds]
        if reversal.doubt or reversal.assigned or reversal.entry.is_debit:
            continue
        if any((pk, -reversal.amount) in unknown for pk in members):
            continue
        if -reversal.amount in dismissed or not _is_certain_pair(reversal, candidates, in_file, recogniser):
            continue
        credit = candidates[0]
        if isinstance(credit.entry, BankEntry) and books.was_dismissed_or_unanswered(reversal.entry):
            reversal.doubt = Doubt.LEFT_OUT_BEFORE
            continue
        earlier.remove(credit)
        if isinstance(credit.entry, StatementEntry):
            in_file[credit.entry.key].reversal = reversal.entry
            joined.add(reversal)
        else:
            reversal.preselected = _build_reversal_booking(reversal, credit)
            reversal.bookings = [reversal.preselected]
    return joined


def add_reversal_options(findings: Sequence[EntryFinding], books: LedgerSnapshot) -> None:
    """Give each reversal that has no pair the payments of its members that it could reverse, to choose from."""
    unpaired = [
        finding for finding in findings if finding.is_reversal and finding.member_pks and not finding.is_certain_match
    ]
    if not unpaired:
        return
    in_file = {finding.entry.key: finding for finding in findings if not finding.is_reversal}
    paired = {booking.reverses.identity for finding in findings for booking in finding.bookings if booking.reverses}
    paired |= {finding.entry.key for finding in findings if finding.reversal}
    receipts_of = defaultdict(list, {member_pk: list(receipts) for member_pk, receipts in books.by_hand.items()})
    for credit in _reversible_credits(findings, books):
        if credit.identity not in paired:
            finding = in_file.get(str(credit.identity))
            for member_pk in {*_member_pks_of_credit(credit, in_file), *(finding.member_pks if finding else ())}:
                receipts_of[member_pk].append(credit)
    refunded: dict[Receipt, Decimal] = defaultdict(Decimal)
    for reversal in unpaired:
        possible = [
            receipt
            for receipt in dict.fromkeys(receipt for pk in reversal.member_pks for receipt in receipts_of[pk])
            # The day of a payment that was recorded by hand may be a guess.
            if (receipt.day <= reversal.entry.day or not receipt.entry) and receipt.reversible_amount
        ]
        possible.sort(key=lambda one: (one.reversible_amount != -reversal.amount, abs(one.day - reversal.entry.day)))
        if reversal.entry.is_debit:
            offered = _receipts_to_refund(reversal, possible, refunded, books)
        else:
            offered = [one for one in possible if one.amount >= -reversal.amount] or possible
        reversal.bookings = [_build_reversal_booking(reversal, receipt) for receipt in offered[:CREDITS_COMPARED_MAX]]


def _receipts_to_refund(
    refund: EntryFinding, possible: Sequence[Receipt], refunded: dict[Receipt, Decimal], books: LedgerSnapshot
) -> list[Receipt]:
    """Return the new credits that the refund can come from, and for each member the likeliest payment in the books.

    Any of a member's payments gives the same balance, so the coordinator need not choose among them. `refunded` counts
    what the file's earlier refunds would take, so that two of them do not depend on one payment.
    """
    large_enough = [one for one in possible if one.reversible_amount >= -refund.amount and one.day <= refund.entry.day]
    likeliest = []
    for member_pk in refund.member_pks:
        stored = [one for one in large_enough if member_pk in one.member_pks]
        untouched = [one for one in stored if one.remaining - refunded[one] >= -refund.amount]
        overpaying = [one for one in untouched if any(books.paid_for[fee] > fee.amount for fee in one.standing)]
        for receipt in (overpaying or untouched or stored)[:1]:
            refunded[receipt] -= refund.amount
            likeliest.append(receipt)
    return [*dict.fromkeys(likeliest), *(one for one in large_enough if not one.standing)]


def _reversible_credits(findings: Sequence[EntryFinding], books: LedgerSnapshot) -> list[Receipt]:
    """Return the credits that the bank can still reverse: the stored ones, and the new ones of this file."""
    credits = {
        key: credit for key, credit in books.credits.items() if credit.remaining or not credit.is_reversed_by_bank
    }
    for finding in findings:
        stored = books.credits.get(finding.entry.key)
        if finding.is_reversal or finding.dismissal is Dismissal.DUPLICATE:
            continue
        if not (stored and stored.received):
            credits[finding.entry.key] = Receipt(finding.entry.day, {}, finding.entry)
    return list(credits.values())


def _member_pks_of_credit(credit: Receipt, in_file: dict[str, EntryFinding]) -> list[int]:
    """Return the members for which a stored credit counts, or to which a credit of this file points."""
    if isinstance(credit.entry, StatementEntry):
        return list(in_file[credit.entry.key].clues.members)
    return sorted({fee.member_id for fee, amount in credit.standing.items() if amount or credit.returned})


def _matching_manual_refunds(
    reversal: EntryFinding, credits: Sequence[Receipt], books: LedgerSnapshot
) -> list[PossibleDuplicate]:
    """Return the refunds by hand that may be this reversal or a part of it.

    Their days may be those of their typing, or that of one of the `credits` which the reversal may take back.
    """
    since = min([reversal.entry.day - MONTH, *(credit.day - WEEK for credit in credits)])
    refunds = [
        refund
        for member_pk in reversal.member_pks
        for refund in books.refunds.get(member_pk, ())
        if refund.amount >= reversal.amount
        and refund.day >= since
        and not books.is_refund_for_other_reversal(refund, reversal.entry)
    ]
    return sorted(refunds, key=lambda refund: (refund.amount, abs(refund.day - reversal.entry.day)))


def _pairing_clues(entry: BankEntry | StatementEntry, recogniser: Recogniser) -> list[Hashable]:
    """Return what a credit and its reversal may have in common besides the amount, the most telling first."""
    notices = frozenset(recogniser.numbers_in(normalise_text(entry.purpose))[0])
    purpose = letters_and_digits(entry.purpose)
    iban = entry.payer_iban
    clues = [(notices, iban), (notices,), (purpose, iban), (purpose, letters_and_digits(entry.payer_name))]
    return [(abs(entry.amount), *clue) for clue in [*clues, (iban,)] if all(clue)]


def _is_certain_pair(
    reversal: EntryFinding, candidates: list[Receipt], in_file: dict[str, EntryFinding], recogniser: Recogniser
) -> bool:
    """Return whether the reversal surely takes back the first of these credits, or one with the same effect."""
    if not candidates:
        return False
    new = [credit.entry for credit in candidates if isinstance(credit.entry, StatementEntry)]
    # What a new credit pays may depend on an answer, so only stored credits are known to have the same effect.
    if len(candidates) > 1 and (new or len(reversal.member_pks) > 1):
        return False
    if not reversal.member_pks:
        # The credit and its reversal point to no member, so the pair is only listed.
        return any(letters_and_digits(entry.purpose) == letters_and_digits(reversal.entry.purpose) for entry in new)
    # Other words, such as „Pavedimas“, may also be those of a credit that was no fee and was never stored.
    if reversal.clues.ground is not MatchReason.NOTICE:
        return False
    for credit in candidates:
        entry = credit.entry
        if (
            entry is None
            or credit.reversible_amount != -reversal.amount
            or _has_another_payer(reversal, credit, in_file)
        ):
            return False
        if set(recogniser.numbers_in(normalise_text(entry.purpose))[0]) != set(reversal.clues.fees):
            return False
        if entry.key in in_file and in_file[entry.key].possible_duplicate:
            return False
    return True


def _has_another_payer(reversal: EntryFinding, credit: Receipt, in_file: dict[str, EntryFinding]) -> bool:
    """Return whether the money went back to somebody who did not pay this credit."""
    iban = reversal.entry.payer_iban
    # A bank may name the cluster's own account as the one from which a return is paid.
    if credit.entry and credit.entry.payer_iban and iban not in ("", reversal.entry.account):
        return iban != credit.entry.payer_iban
    return not reversal.clues.payers <= set(_member_pks_of_credit(credit, in_file))


def _build_reversal_booking(reversal: EntryFinding, receipt: Receipt) -> Booking:
    """Return the booking that takes the reversal's amount back from the receipt, or as much as remains of it.

    It has no shares if the receipt is a credit of this file, whose fees depend on the answer about that credit.
    """
    shares: list[tuple[Fee, Decimal]] = []
    rest = -reversal.amount
    for fee, standing in receipt.standing.items():
        if share := min(rest, standing):
            shares.append((fee, -share))
            rest -= share
    return Booking(shares, reverses=receipt)
