"""Telling the new entries of a statement from those that are recorded, also where the key alone cannot."""

from collections import defaultdict
from collections.abc import Hashable, Sequence
from dataclasses import replace
from datetime import date
from decimal import Decimal

from members.fees.statements.findings import MONTH, WEEK, Doubt, EntryFinding
from members.fees.statements.keys import next_occurrence_key
from members.fees.statements.ledger_snapshot import LedgerSnapshot
from members.fees.statements.reading import StatementEntry
from members.fees.statements.wording import letters_and_digits, name_words_without_legal_form
from members.models import BankEntry


def find_unrecorded_entries(entries: Sequence[StatementEntry], books: LedgerSnapshot) -> list[EntryFinding]:
    """Return a finding without bookings for each entry that is new, may be new, or has been undone in part."""
    findings = []
    used_keys = {entry.key for entry in entries} | books.entries.keys()
    for position, entry in enumerate(_align_keys_with_stored(entries, books)):
        if entry.key not in books.entries:
            findings.append(EntryFinding(entry, position, entry.amount, doubt=Doubt.LUMP if entry.is_lump else None))
            continue
        free = entry.amount - books.assigned[entry.key]
        # The books lack a credit that was only ever assigned to a record that has since been removed as a mistake.
        credit = books.credits.get(entry.key)
        is_undone_credit = free > 0 and not (credit and credit.is_reversed_by_bank)
        is_undone_reversal = free == entry.amount < 0
        if is_undone_credit or is_undone_reversal:
            findings.append(EntryFinding(entry, position, free, doubt=Doubt.UNDONE))
        elif entry.is_ambiguous:
            key = entry.key
            while key in used_keys:
                key = next_occurrence_key(key)
            used_keys.add(key)
            finding = EntryFinding(replace(entry, key=key), position, entry.amount)
            _flag_as_possible_duplicate(finding, [entry.key], books)
            findings.append(finding)
    return findings


def _align_keys_with_stored(entries: Sequence[StatementEntry], books: LedgerSnapshot) -> list[StatementEntry]:
    """Return the entries, with keys exchanged where the bank lists equal payments in another order than before.

    Payments without a reference that agree in day, amount and account get their keys by their order in the file.
    """
    entries = list(entries)
    misplaced = [
        position
        for position, entry in enumerate(entries)
        if entry.key not in books.entries
        or _entry_fields_without_key(books.entries[entry.key]) != _entry_fields_without_key(entry)
    ]
    position_of = {entries[position].key: position for position in misplaced}
    positions_with = defaultdict(list)
    for position in misplaced:
        positions_with[_entry_fields_without_key(entries[position])].append(position)
    for key in [key for key in position_of if key in books.entries]:
        stored = books.entries[key]
        # The key holds the account, so this payer was erased. The entry would pass for any equal one without a payer.
        if stored.payer_iban != entries[position_of[key]].payer_iban:
            continue
        if positions := positions_with[_entry_fields_without_key(stored)]:
            owner = positions.pop()
            holder = position_of[key]
            position_of[entries[owner].key] = holder
            entries[holder] = replace(entries[holder], key=entries[owner].key)
            entries[owner] = replace(entries[owner], key=key)
    return entries


def _entry_fields_without_key(entry: BankEntry | StatementEntry) -> Hashable:
    """Return all that is stored of an entry except its key."""
    return entry.day, entry.amount, entry.payer_iban, entry.payer_name, entry.purpose


def flag_possible_duplicates(
    findings: Sequence[EntryFinding], absent: Sequence[BankEntry], books: LedgerSnapshot
) -> None:
    """Doubt each entry that looks like one of the stored entries that are `absent` from its file.

    In its different kinds of statement, a bank may give one payment different references or days, and so different
    keys. It may also show a batch as one sum in one kind, and payment by payment in another.
    """
    by_look: dict[Hashable, list[BankEntry]] = defaultdict(list)
    by_day: dict[date, list[BankEntry]] = defaultdict(list)
    days_with: dict[Decimal, set[date]] = defaultdict(set)
    for stored in absent:
        if fees := books.fees_paid_by_entry(stored.key):
            by_day[stored.day].append(stored)
            days_with[stored.amount].add(stored.day)
            for look in _duplicate_detection_clues(stored, [fee.member_id for fee in fees]):
                by_look[look].append(stored)
    by_key = {stored.key: stored for of_day in by_day.values() for stored in of_day}

    proposed: set[str] = set()
    for finding in findings:
        entry = finding.entry
        alike = []
        if days := [day for day in days_with.get(entry.amount, ()) if abs(day - entry.day) <= MONTH]:
            if entry.reference:
                alike = [by_key[key] for key in map(entry.key_if_booked_on, sorted(days)) if key in by_key]
            equal = [
                stored
                for look in _duplicate_detection_clues(entry, finding.member_pks)
                for stored in by_look.get(look, ())
            ]
            near = [stored for stored in equal if abs(stored.day - entry.day) <= WEEK]
            alike += sorted(near, key=lambda stored: abs(stored.day - entry.day))
        alike += [stored for stored in by_day.get(entry.day, ()) if _may_share_a_batch(finding, stored, books)]
        if alike and not finding.possible_duplicate:
            # Two equal entries are shown with different originals, if there are two.
            keys = sorted(dict.fromkeys(stored.key for stored in alike), key=lambda key: key in proposed)
            proposed.add(keys[0])
            _flag_as_possible_duplicate(finding, keys, books)


def _flag_as_possible_duplicate(finding: EntryFinding, keys: Sequence[str], books: LedgerSnapshot) -> None:
    """Note that the finding may repeat one of the stored entries with these keys."""
    finding.doubt = Doubt.LOOKS_RECORDED
    finding.lookalikes = list(filter(None, map(books.possible_duplicate, keys)))


def _duplicate_detection_clues(entry: BankEntry | StatementEntry, member_pks: Sequence[int]) -> list[Hashable]:
    """Return the ways to recognise an entry of these members without its key.

    The member alone is enough, because one kind of statement may leave out the payer, and a stored payer may be erased.
    """
    purpose = letters_and_digits(entry.purpose)
    looks: list[Hashable] = [
        (purpose, payer) for payer in (entry.payer_iban, name_words_without_legal_form(entry.payer_name)) if payer
    ]
    return [(entry.amount, look) for look in [*looks, *member_pks]]


def _may_share_a_batch(finding: EntryFinding, stored: BankEntry, books: LedgerSnapshot) -> bool:
    """Return whether a stored entry of the same day may be a sum that includes this credit, or a part of this sum."""
    if finding.entry.is_lump:
        return 0 < stored.amount <= finding.amount
    if not stored.amount > finding.amount > 0:
        return False
    # A sum may have been recorded for only one of its members. An unmarked one is known by having no account.
    is_lump = stored.is_lump or (stored.is_lump is None and not stored.payer_iban)
    return is_lump or any(fee.member_id in finding.member_pks for fee in books.fees_paid_by_entry(stored.key))
