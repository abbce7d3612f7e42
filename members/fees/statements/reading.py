"""Reading the entries of an uploaded bank statement. The XML is parsed by `camt.py` in the restricted subprocess."""

import json
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from datetime import date, timedelta
from decimal import Decimal

from django.core.exceptions import ValidationError
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.uploads.sandbox import run_in_sandbox
from members.fees.statements import camt
from members.fees.statements.batches import split_entry_into_transfers
from members.fees.statements.keys import Coverage, EqualPaymentCounter, first_occurrence_key
from members.fees.statements.periods import AccountPeriod, covered_periods, page_number
from members.fees.statements.values import (
    clean_and_truncate,
    parse_amount,
    parse_bank_date,
    parse_bank_datetime,
    shortened_purpose,
)
from members.models.tariff import format_iban

MEGABYTES_MAX = 10
BYTES_MAX = MEGABYTES_MAX * 1024**2
# These are the lengths of the columns of `BankEntry`, and the standard's length of a company code.
NAME_LENGTH = 140
PURPOSE_LENGTH = 500
CODE_LENGTH = 35
# A bank may book a weekend's payments on the next working day, but no bank books this far ahead.
BOOKED_AHEAD_MAX = timedelta(days=366)
# Files in the formats ZIP, gzip, 7z and RAR start with these bytes. An Excel workbook is a ZIP file too.
ARCHIVE_SIGNATURES = (b"PK\x03\x04", b"\x1f\x8b", b"7z\xbc\xaf", b"Rar!")
WORKBOOK_MARKS = (b"[Content_Types].xml", b"opendocument")

TOO_LARGE = gettext_lazy(
    "The file is larger than %(max)d MB. Download statements for shorter periods, and upload them one by one."
)
NOT_CAMT = gettext_lazy(
    "This file is not a bank statement that the portal can read. In your internet bank, download the statement as"
    " ISO 20022 XML (camt.053), and choose that file."
)
REFUSALS = {
    camt.EXIT_DOCTYPE: gettext_lazy(
        "The file has a DOCTYPE declaration, which no bank statement has. In your internet bank, download the"
        " statement as ISO 20022 XML (camt.053), and choose that file."
    ),
    camt.EXIT_TOO_MANY: gettext_lazy(
        "The file has too many entries. Download statements for shorter periods, and upload them one by one."
    ),
    camt.EXIT_DAMAGED: gettext_lazy(
        "The statement is damaged or incomplete, or is not saved in the encoding that it states. Download it from the"
        " bank again, and upload it unchanged."
    ),
}


@dataclass(frozen=True)
class StatementEntry:
    """A payment that the bank has booked. The amount of a reversal or a debit is negative."""

    key: str
    day: date
    amount: Decimal
    payer_name: str
    payer_iban: str
    payer_code: str
    purpose: str
    # The payment has no reference, and the file may omit others of its day. If its key has been saved, it is either
    # that payment or an equal one. Only the coordinator can tell, and an equal one takes `keys.next_occurrence_key`.
    is_ambiguous: bool = False
    # The amount may be the sum of several payments, so a notice's number in the purpose does not say whose it is.
    is_lump: bool = False
    # The payer has named this party as the one on whose behalf it pays.
    debtor_name: str = ""
    debtor_code: str = ""
    # The key is made of these three too, which `keys.first_occurrence_key` explains.
    account: str = ""
    reference: str = ""
    batch_position: int = 0
    # The cluster has made this transfer itself, and the "payer" is its recipient.
    is_debit: bool = False

    def key_if_booked_on(self, day: date) -> str:
        """Return the key that this payment has in a statement that books it on another day."""
        return first_occurrence_key(
            self.account, self.reference, day, self.amount, self.payer_iban, self.batch_position
        )

    def is_same_payment(self, key: str, day: date) -> bool:
        """Return whether an entry with this key and day is this payment, which another file may book some days off."""
        return key == self.key or (
            bool(self.reference) and abs((day - self.day).days) <= 7 and key == self.key_if_booked_on(day)
        )


@dataclass(frozen=True)
class Statement:
    """The payments in a file, the numbers of entries that were skipped, and the days that the file names."""

    entries: list[StatementEntry]
    other_accounts: int
    other_currencies: int
    not_booked: int
    first_day: date | None
    last_day: date | None
    # The file lists all entries of these times, which may be less than its days.
    periods: list[AccountPeriod] = field(default_factory=list)
    # These include wages, so they must reach no page. `debits.py` chooses those that may be refunds.
    debits: list[StatementEntry] = field(default_factory=list)


def read_statement(content: bytes, ibans: Collection[str]) -> Statement:
    """Return the booked entries in euros on these accounts, in the file's order and each once.

    Raise ValidationError with the reason if the file is refused.
    """
    if len(content) > BYTES_MAX:
        raise ValidationError(TOO_LARGE % {"max": MEGABYTES_MAX})
    if content.startswith(ARCHIVE_SIGNATURES) and not any(mark in content for mark in WORKBOOK_MARKS):
        raise ValidationError(
            _("This file is an archive, such as ZIP. Unpack it first, and choose the XML file in it.")
        )
    process = run_in_sandbox(camt.__file__, content, *ibans)
    if process.returncode:
        raise ValidationError(REFUSALS.get(process.returncode, NOT_CAMT))
    return build_statement(json.loads(process.stdout), ibans)


def build_statement(found: camt.CamtFile, ibans: Collection[str]) -> Statement:
    """Interpret what `camt.py` has found. Raise ValidationError if it is for another account or is absurd."""
    if not found["sections"]:
        raise ValidationError(_wrong_account_error(found["other_account"], ibans))
    today = timezone.localdate()
    entries = _parse_entries(found["sections"], today, is_debit=False)
    debits = _parse_entries(found["sections"], today, is_debit=True)
    days = [
        min(day, today)
        for section in found["sections"]
        for text in (section["start"], section["end"], *section["days"])
        if (day := parse_bank_date(text))
    ]
    # A payment that is booked for a day to come will be in that day's statement too.
    booked = [entry for entry in entries.values() if entry.day <= today]
    return Statement(
        entries=booked,
        other_accounts=found["other_accounts"],
        other_currencies=found["other_currencies"],
        not_booked=found["not_booked"] + len(entries) - len(booked),
        first_day=min(days, default=None),
        last_day=max(days, default=None),
        periods=covered_periods(found["sections"]),
        # The sum of a batch of debits cannot be one member's refund.
        debits=[debit for debit in debits.values() if debit.day <= today and not debit.is_lump],
    )


def _parse_entries(sections: list[camt.CamtSection], today: date, *, is_debit: bool) -> dict[str, StatementEntry]:
    """Return the credits and reversals by their keys, or else the debits."""
    equal_payments = EqualPaymentCounter()
    entries: dict[str, StatementEntry] = {}
    for section in sections:
        for entry in _parse_section_entries(section, equal_payments, today, is_debit):
            entries.setdefault(entry.key, entry)
    return entries


def _parse_section_entries(
    section: camt.CamtSection, equal_payments: EqualPaymentCounter, today: date, is_debit: bool
) -> Iterator[StatementEntry]:
    """Yield the payments of one of the file's statements."""
    coverage = Coverage(
        name=section["name"],
        is_notification=section["is_notification"],
        page=page_number(section),
        start=parse_bank_datetime(section["start"]),
        end=parse_bank_datetime(section["end"]),
    )
    for entry in section["debits"] if is_debit else section["entries"]:
        try:
            day, total = _parse_day_and_amount(entry, today)
        except ValidationError:
            # Hardly any debit concerns fees, so an unreadable one must not keep the credits out.
            if is_debit:
                continue
            raise
        if not total:
            continue
        for transfer in split_entry_into_transfers(entry, total):
            amount = -transfer.amount if entry["is_reversal"] or is_debit else transfer.amount
            # A debit's position is negative, so that it never takes the key of an equal reversal.
            position = -1 - transfer.position if is_debit else transfer.position
            first = first_occurrence_key(
                section["account"], transfer.reference, day, amount, transfer.payer_iban, position
            )
            yield StatementEntry(
                key=equal_payments.assign_key(first, coverage, day, has_reference=bool(transfer.reference)),
                day=day,
                amount=amount,
                payer_name=clean_and_truncate(transfer.payer_name, NAME_LENGTH),
                payer_iban=transfer.payer_iban,
                payer_code=clean_and_truncate(transfer.payer_code, CODE_LENGTH),
                purpose=shortened_purpose(transfer.purpose, PURPOSE_LENGTH),
                is_ambiguous=not transfer.reference and coverage.may_omit_payments_of(day),
                is_lump=transfer.is_lump,
                debtor_name=clean_and_truncate(transfer.debtor_name, NAME_LENGTH),
                debtor_code=clean_and_truncate(transfer.debtor_code, CODE_LENGTH),
                account=section["account"],
                reference=transfer.reference,
                batch_position=position,
                is_debit=is_debit,
            )


def _parse_day_and_amount(entry: camt.CamtEntry, today: date) -> tuple[date, Decimal]:
    """Return the entry's day and amount. Raise ValidationError if one is absurd, since a guess could lose money."""
    day = parse_bank_date(entry["booked"])
    amount = parse_amount(entry["amount"])
    if day is None or day > today + BOOKED_AHEAD_MAX or amount is None:
        message = _(
            "Entry %(number)d of the statement has a date or an amount that the portal cannot accept: “%(day)s”,"
            " “%(amount)s”. Download the statement again, or choose a period without that entry."
        )
        written = {"day": clean_and_truncate(entry["booked"], 35), "amount": clean_and_truncate(entry["amount"], 35)}
        raise ValidationError(message % {"number": entry["number"], **written})
    return day, amount


def _wrong_account_error(other: str, ibans: Collection[str]) -> str:
    accounts = {"ours": ", ".join(format_iban(iban) for iban in sorted(ibans)), "other": format_iban(other)}
    if not other:
        return _("The statement names no account. Download the statement of the account %(ours)s.") % accounts
    return (
        _(
            "This statement is for the account %(other)s, but fees are paid into %(ours)s. Download the statement of"
            " that account, or correct the account in the settings of fees."
        )
        % accounts
    )
