"""Finding the payment that a bank's reversal takes back."""

from collections import defaultdict
from collections.abc import Hashable, Sequence
from decimal import Decimal

from members.fees.statements.books import Books
from members.fees.statements.credits import MONTH
from members.fees.statements.findings import Booking, ClueIndex, Doubt, EntryFinding, Ground, Receipt
from members.fees.statements.reading import StatementEntry
from members.fees.statements.recognising import Recogniser, plain, squeezed
from members.models import BankEntry, Fee

# A reversal is compared with this many credits, and a question offers this many payments.
COMPARED = 5


def pair_reversals(findings: Sequence[EntryFinding], recogniser: Recogniser) -> tuple[set[EntryFinding], int]:
    """Pair each reversal with the credit that it clearly reverses, stored or in this file, and each credit only once.

    Return the reversals that need no row of their own, and how many of them had been recorded by hand before. The
    others of them have joined their credits in this file.
    """
    # A doubtful reversal is left to the coordinator, and so is one that the coordinator has assigned.
    reversals = [
        finding
        for finding in findings
        if finding.is_reversal and not finding.doubt and finding.ground is not Ground.ASSIGNED
    ]
    amounts = {-reversal.amount for reversal in reversals}
    in_file = {finding.entry.key: finding for finding in findings if not finding.is_reversal}
    waiting = [
        (credit, credit.entry)
        for credit in _credits(findings, recogniser.books)
        if credit.entry and credit.entry.amount in amounts
    ]
    # A reversal comes after its credit, so credits enter the index only as their days are reached.
    waiting.sort(key=lambda pair: pair[0].day)
    waiting.reverse()
    earlier: ClueIndex[Receipt] = ClueIndex()
    absorbed = set()
    recorded = 0
    for reversal in sorted(reversals, key=lambda reversal: reversal.entry.day):
        while waiting and waiting[-1][0].day <= reversal.entry.day:
            credit, entry = waiting.pop()
            earlier.add(credit, _clues(entry, recogniser))
        candidates = earlier.latest(_clues(reversal.entry, recogniser), COMPARED)
        if not _is_clear(reversal, candidates, recogniser):
            if candidates and not reversal.fees:
                reversal.fees = [fee for candidate in candidates for fee in candidate.standing]
            continue
        credit = candidates[0]
        earlier.remove(credit)
        if isinstance(credit.entry, StatementEntry):
            in_file[credit.entry.key].reversal = reversal.entry
            absorbed.add(reversal)
        elif credit.remaining:
            reversal.preselected = _booking(reversal, credit)
            reversal.bookings = [reversal.preselected]
        else:
            absorbed.add(reversal)
            recorded += 1
    return absorbed, recorded


def offer_payments(findings: Sequence[EntryFinding], books: Books) -> None:
    """Give each reversal that has no pair the payments of its member that it could reverse, to choose from."""
    unpaired = [finding for finding in findings if finding.is_reversal and finding.fees and not finding.bookings]
    if not unpaired:
        return
    paired = {booking.reverses.identity for finding in findings for booking in finding.bookings if booking.reverses} | {
        finding.entry.key for finding in findings if finding.reversal
    }
    receipts_of = defaultdict(list, {member_pk: list(receipts) for member_pk, receipts in books.by_hand.items()})
    for credit in _credits(findings, books):
        if credit.identity not in paired:
            for member_pk in {fee.member_id for fee in credit.standing}:
                receipts_of[member_pk].append(credit)
    for reversal in unpaired:
        amount = -reversal.amount
        members = dict.fromkeys(fee.member_id for fee in reversal.fees)
        possible = [
            receipt
            for receipt in dict.fromkeys(receipt for member_pk in members for receipt in receipts_of[member_pk])
            # The day of a payment that was recorded by hand may be a guess.
            if (receipt.day <= reversal.entry.day or not receipt.entry) and receipt.remaining
        ]
        possible.sort(key=lambda receipt: abs(receipt.day - reversal.entry.day))
        equal = [receipt for receipt in possible if receipt.received == amount]
        reversal.bookings = [_booking(reversal, receipt) for receipt in (equal or possible)[:COMPARED]]


def _credits(findings: Sequence[EntryFinding], books: Books) -> list[Receipt]:
    """Return the credits that the bank has not reversed before: the stored ones, and the new ones of this file."""
    credits = {key: credit for key, credit in books.credits.items() if not credit.is_reversed_by_bank}
    for finding in findings:
        stored = credits.get(finding.entry.key)
        if finding.is_reversal or finding.doubt is Doubt.LOOKS_RECORDED or (stored and stored.received):
            continue
        if finding.bookings:
            standing = dict(finding.bookings[-1].shares)
        else:
            standing = dict.fromkeys(finding.fees, finding.amount)
        credits[finding.entry.key] = Receipt(finding.entry.day, standing, finding.entry)
    return list(credits.values())


def _clues(entry: BankEntry | StatementEntry, recogniser: Recogniser) -> list[Hashable]:
    """Return what a credit and its reversal may have in common besides the amount, the most telling first."""
    notices = frozenset(recogniser.numbers_in(plain(entry.purpose))[0])
    purpose = squeezed(entry.purpose)
    iban = entry.payer_iban
    clues = [(notices, iban), (notices,), (purpose, iban), (purpose, squeezed(entry.payer_name))]
    return [(abs(entry.amount), *clue) for clue in [*clues, (iban,)] if all(clue)]


def _is_clear(reversal: EntryFinding, candidates: list[Receipt], recogniser: Recogniser) -> bool:
    """Return whether the reversal surely takes back the latest of these credits, or one with the same effect."""
    if not candidates:
        return False
    latest = candidates[0]
    if reversal.ground is Ground.NOTICE and latest.entry:
        # The credit may have been assigned to another fee than its purpose names.
        named = recogniser.numbers_in(plain(latest.entry.purpose))[0]
        if set(reversal.fees).isdisjoint([*named, *latest.standing]):
            return False
    elif reversal.entry.day - latest.day > MONTH or _is_stored_for_another_purpose(latest, reversal.entry):
        return False
    rivals = [credit for credit in candidates if latest.day - credit.day <= MONTH]
    return all(_effect(credit) == _effect(latest) for credit in rivals)


def _is_stored_for_another_purpose(credit: Receipt, reversal: StatementEntry) -> bool:
    """Return whether the credit counts as paid, and shares no more than its account and amount with the reversal.

    That is too little to undo a payment: the reversal may be of another credit of this payer, which was never stored.
    """
    if not credit.remaining or not isinstance(credit.entry, BankEntry):
        return False
    return squeezed(credit.entry.purpose) != squeezed(reversal.purpose)


def _effect(credit: Receipt) -> set[int]:
    """Return the members that would owe more if the credit were reversed."""
    return {fee.member_id for fee, amount in credit.standing.items() if amount}


def _booking(reversal: EntryFinding, receipt: Receipt) -> Booking:
    """Return the booking that takes the reversal's amount back from the receipt, or as much as remains of it."""
    shares: list[tuple[Fee, Decimal]] = []
    rest = -reversal.amount
    for fee, standing in receipt.standing.items():
        if share := min(rest, standing):
            shares.append((fee, -share))
            rest -= share
    return Booking(shares, reverses=receipt)
