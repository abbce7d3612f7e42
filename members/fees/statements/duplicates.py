"""Telling the new entries of a statement from those that are recorded, also where the key alone cannot."""

from collections import defaultdict
from collections.abc import Hashable, Sequence
from dataclasses import replace
from datetime import date
from decimal import Decimal

from members.fees.statements.books import Books
from members.fees.statements.findings import ClueIndex, Doubt, EntryFinding
from members.fees.statements.keys import next_key
from members.fees.statements.reading import StatementEntry
from members.fees.statements.recognising import Recogniser, name_words, plain, squeezed
from members.models import BankEntry, Fee


def unrecorded(entries: Sequence[StatementEntry], books: Books) -> list[EntryFinding]:
    """Return a finding without bookings for each entry that is new, may be new, or has been undone in part."""
    findings = []
    used_keys = {entry.key for entry in entries} | books.entries.keys()
    for position, entry in enumerate(_with_stored_keys(entries, books)):
        if entry.key not in books.entries:
            findings.append(EntryFinding(entry, position, entry.amount, doubt=Doubt.LUMP if entry.is_lump else None))
            continue
        free = entry.amount - books.assigned[entry.key]
        # The books lack a credit that was only ever assigned to a record that has since been removed as a mistake.
        credit = books.credits.get(entry.key)
        if free > 0 and not (credit and credit.is_reversed_by_bank):
            findings.append(EntryFinding(entry, position, free, doubt=Doubt.UNDONE))
        elif entry.is_ambiguous:
            key = entry.key
            while key in used_keys:
                key = next_key(key)
            used_keys.add(key)
            findings.append(EntryFinding(replace(entry, key=key), position, entry.amount, doubt=Doubt.LOOKS_RECORDED))
    return findings


def _with_stored_keys(entries: Sequence[StatementEntry], books: Books) -> list[StatementEntry]:
    """Return the entries, with keys exchanged where the bank lists equal payments in another order than before.

    Payments without a reference that agree in day, amount and account get their keys by their order in the file.
    """
    entries = list(entries)
    misplaced = [
        position
        for position, entry in enumerate(entries)
        if entry.key not in books.entries or _facts(books.entries[entry.key]) != _facts(entry)
    ]
    position_of = {entries[position].key: position for position in misplaced}
    positions_with = defaultdict(list)
    for position in misplaced:
        positions_with[_facts(entries[position])].append(position)
    for key in [key for key in position_of if key in books.entries]:
        stored = books.entries[key]
        # The key holds the account, so this payer was erased. The entry would pass for any equal one without a payer.
        if stored.payer_iban != entries[position_of[key]].payer_iban:
            continue
        if positions := positions_with[_facts(stored)]:
            owner = positions.pop()
            holder = position_of[key]
            position_of[entries[owner].key] = holder
            entries[holder] = replace(entries[holder], key=entries[owner].key)
            entries[owner] = replace(entries[owner], key=key)
    return entries


def _facts(entry: BankEntry | StatementEntry) -> Hashable:
    """Return all that is stored of an entry except its key."""
    return entry.day, entry.amount, entry.payer_iban, entry.payer_name, entry.purpose


def doubt_lookalikes(findings: Sequence[EntryFinding], absent: Sequence[BankEntry], recogniser: Recogniser) -> None:
    """Mark each new entry that looks like one of the stored entries that are `absent` from its file.

    A bank may give one payment different references in its different kinds of statement, and so different keys. It may
    also show a batch as one sum in one kind, and payment by payment in another.
    """
    new = [finding for finding in findings if not finding.doubt]
    days = {finding.entry.day for finding in new} & {entry.day for entry in absent}
    stored: ClueIndex[BankEntry] = ClueIndex()
    largest: dict[tuple[date, int], Decimal] = defaultdict(Decimal)
    for entry in absent:
        if entry.day not in days:
            continue
        credit = recogniser.books.credits.get(entry.key)
        fees = list(credit.standing) if credit else recogniser.numbers_in(plain(entry.purpose))[0]
        stored.add(entry, _looks(entry, fees))
        for fee in fees:
            largest[entry.day, fee.member_id] = max(largest[entry.day, fee.member_id], entry.amount)
    for finding in new:
        day = finding.entry.day
        if day not in days:
            continue
        if lookalikes := stored.latest(_looks(finding.entry, finding.fees), 1):
            stored.remove(lookalikes[0])
            finding.doubt = Doubt.LOOKS_RECORDED
        elif any(largest[day, fee.member_id] > finding.amount > 0 for fee in finding.fees):
            finding.doubt = Doubt.LOOKS_RECORDED


def _looks(entry: BankEntry | StatementEntry, fees: Sequence[Fee]) -> list[Hashable]:
    """Return the ways to recognise an entry for these fees without its key, the most telling first.

    The member alone is enough, because one kind of statement may leave out the payer, and a stored payer may be erased.
    """
    purpose = squeezed(entry.purpose)
    looks: list[Hashable] = [(purpose, payer) for payer in (entry.payer_iban, name_words(entry.payer_name)) if payer]
    looks += [fee.member_id for fee in fees]
    return [(entry.day, entry.amount, look) for look in looks]
