"""A script that copies the entries out of an ISO 20022 statement (camt.052, .053 or .054), and prints them as JSON.

Usage: `camt.py IBAN… < statement.xml`

`sandbox.py` runs it in a subprocess that imports nothing of the portal. The entries of other accounts never leave that
process. The values are copied as texts, and `reading.py` interprets them.
"""

import gc
import json
import re
import sys
from codecs import BOM_UTF8
from collections.abc import Collection
from typing import TypedDict
from xml.etree.ElementTree import Element, TreeBuilder
from xml.parsers import expat

EXIT_NOT_CAMT = 3
EXIT_DOCTYPE = 4
EXIT_TOO_MANY = 5
EXIT_DAMAGED = 6

SECTIONS = {"BkToCstmrAcctRpt": "Rpt", "BkToCstmrStmt": "Stmt", "BkToCstmrDbtCdtNtfctn": "Ntfctn"}
# These values of a message's header hold for each of its sections that has none of its own.
HEADER = ("CreDtTm", "MsgPgntn/PgNb", "MsgPgntn/LastPgInd")
# The standard nests its elements about 15 deep.
DEPTH_MAX = 100
# No real file of the accepted size has as many statements, entries or parts of batches.
COUNT_MAX = 100_000
# Banks cut a long purpose into lines of one of these lengths, even in the middle of a word.
FULL_LINES = (35, 140)
# XML forbids these characters, but a bank may pass them on from a payer's text.
FORBIDDEN = re.compile(rb"[\x00-\x08\x0b\x0c\x0e-\x1f]|\xef\xbf[\xbe\xbf]|&#(?:0*(?:[12]?\d|3[01])|x0*1?[\dA-Fa-f]);")
LITHUANIAN_LETTERS = "|".join("ąčęėįšųūžĄČĘĖĮŠŲŪŽ").encode()
# The file states a one-byte encoding, but has Lithuanian letters in UTF-8. The parser would garble them unnoticed.
MISSTATED = re.compile(rb"<\?xml[^>]{1,50}encoding=.(?!utf).*(?:%s)" % LITHUANIAN_LETTERS, re.IGNORECASE | re.DOTALL)


class CamtPart(TypedDict):
    """The details of one payment (`TxDtls`). Its amount is empty unless the file states it in euros."""

    reference: str
    amount: str
    payer_name: str
    payer_iban: str
    payer_code: str
    # These two are of the party on whose behalf the payer pays (`UltmtDbtr`).
    debtor_name: str
    debtor_code: str
    purpose: str


class CamtEntry(TypedDict):
    """A booked entry in euros (`Ntry`). `number` counts the file's entries from 1."""

    number: int
    reference: str
    booked: str
    amount: str
    is_reversal: bool
    is_batch: bool
    remark: str
    parts: list[CamtPart]


class CamtSection(TypedDict):
    """One statement, report or notification for our account. `days` has the days of all its booked entries."""

    account: str
    name: str
    is_notification: bool
    currency: str
    page: str
    has_next_page: bool
    created: str
    start: str
    end: str
    days: list[str]
    # These are the credits, with their reversals and returns.
    entries: list[CamtEntry]
    debits: list[CamtEntry]


class CamtFile(TypedDict):
    """The sections for our account, one other account that the file names, and the numbers of skipped entries."""

    sections: list[CamtSection]
    other_account: str
    other_accounts: int
    other_currencies: int
    not_booked: int


def extract_statements(content: bytes, ibans: Collection[str]) -> CamtFile:
    """Return the file's sections and entries for these IBANs. Exit with an `EXIT_*` status if the file is refused."""
    root = _parse_xml(content)
    sections = [
        (message, section)
        for tag, section_tag in SECTIONS.items()
        for message in root.iter(tag)
        for section in message.findall(section_tag)
    ]
    if not sections:
        sys.exit(EXIT_NOT_CAMT)
    if max(len(sections), len(list(root.iter("Ntry"))), len(list(root.iter("TxDtls")))) > COUNT_MAX:
        sys.exit(EXIT_TOO_MANY)

    found = CamtFile(sections=[], other_account="", other_accounts=0, other_currencies=0, not_booked=0)
    headers = {
        message: {path: _first_text_at_paths(message, f"GrpHdr/{path}") for path in HEADER}
        for message in dict(sections)
    }
    entries_before = 0
    for message, section in sections:
        entries = section.findall("Ntry")
        named = _account_number(section, "Acct")
        # An account without an IBAN is named by its national number, which is the IBAN less four characters.
        account = next((iban for iban in ibans if named in (iban, iban[4:])), None)
        if account:
            header = headers[message]
            is_last_page = (
                _first_text_at_paths(section, "StmtPgntn/LastPgInd", "RptPgntn/LastPgInd")
                or header["MsgPgntn/LastPgInd"]
            )
            found["sections"].append(
                CamtSection(
                    account=account,
                    name=_first_text_at_paths(section, "Id"),
                    is_notification=section.tag == "Ntfctn",
                    currency=_first_text_at_paths(section, "Acct/Ccy")[:3].upper(),
                    page=(_first_text_at_paths(section, "StmtPgntn/PgNb", "RptPgntn/PgNb") or header["MsgPgntn/PgNb"])[
                        :5
                    ],
                    has_next_page=is_last_page.lower() in ("false", "0"),
                    created=(_first_text_at_paths(section, "CreDtTm") or header["CreDtTm"])[:40],
                    start=_first_text_at_paths(section, "FrToDt/FrDtTm"),
                    end=_first_text_at_paths(section, "FrToDt/ToDtTm"),
                    days=sorted({_booking_date(entry)[:10] for entry in entries if _is_booked(entry)}),
                    entries=_extract_credits(entries, entries_before + 1, account, found),
                    debits=_extract_debits(entries, entries_before + 1, account),
                )
            )
        else:
            found["other_account"] = named
            found["other_accounts"] += len(entries)
        entries_before += len(entries)
    return found


def _parse_xml(content: bytes) -> Element:
    """Return the root of the XML file. Its tags have no namespace, since that only names the version."""
    # In UTF-16, whose first character has a zero byte, the forbidden bytes are parts of ordinary letters.
    if b"\0" not in content[:4]:
        content = FORBIDDEN.sub(b" ", content).removeprefix(BOM_UTF8).lstrip()
    if MISSTATED.match(content):
        sys.exit(EXIT_DAMAGED)
    builder = TreeBuilder()
    depth = 0

    def start(tag: str, attributes: dict[str, str]) -> None:
        nonlocal depth
        depth += 1
        if depth > DEPTH_MAX:
            sys.exit(EXIT_NOT_CAMT)
        builder.start(tag.rpartition(":")[2], attributes)

    def end(tag: str) -> None:
        nonlocal depth
        depth -= 1
        builder.end(tag.rpartition(":")[2])

    parser = expat.ParserCreate()
    parser.buffer_text = True
    parser.StartElementHandler = start
    parser.EndElementHandler = end
    parser.CharacterDataHandler = builder.data
    # The parser stops here before it has read any definition of an entity.
    parser.StartDoctypeDeclHandler = lambda *declaration: sys.exit(EXIT_DOCTYPE)
    try:
        parser.Parse(content, True)
    except expat.ExpatError, LookupError, ValueError:
        sys.exit(EXIT_DAMAGED if b"BkToCstmr" in content.replace(b"\0", b"") else EXIT_NOT_CAMT)
    return builder.close()


def _extract_credits(entries: list[Element], first_number: int, account: str, found: CamtFile) -> list[CamtEntry]:
    """Return the booked credits in euros and their reversals, and count in `found` what is skipped."""
    credits = []
    for number, entry in enumerate(entries, first_number):
        amount = entry.find("Amt")
        direction = _first_text_at_paths(entry, "CdtDbtInd").upper()
        is_reversal = _is_reversal(entry)
        if amount is None or not amount.get("Ccy") or direction not in ("CRDT", "DBIT"):
            sys.exit(EXIT_DAMAGED)
        if not _is_in_euros(amount):
            found["other_currencies"] += 1
            continue
        parts = entry.findall("NtryDtls/TxDtls")
        returned_parts = []
        if direction == "DBIT" and not is_reversal:
            if _is_returned_transfer(entry) or (parts and all(map(_is_returned_transfer, parts))):
                is_reversal = True
            else:
                returned_parts = [part for part in parts if _is_returned_transfer(part)]
        # A credit that is a reversal brings back the cluster's own payment, so it is no fee.
        if direction != ("DBIT" if is_reversal else "CRDT") and not returned_parts:
            continue
        if not _is_booked(entry):
            found["not_booked"] += 1
            continue
        if returned_parts:
            credits += _returns_in_batch(entry, returned_parts, number, account)
            continue
        credits.append(_copy_entry(entry, number, account, is_reversal=is_reversal))
    return credits


def _extract_debits(entries: list[Element], first_number: int, account: str) -> list[CamtEntry]:
    """Return the booked transfers in euros that the cluster has made itself."""
    debits = []
    for number, entry in enumerate(entries, first_number):
        if _first_text_at_paths(entry, "CdtDbtInd").upper() != "DBIT" or not _is_booked(entry):
            continue
        is_sent_back = any(map(_is_returned_transfer, [entry, *entry.findall("NtryDtls/TxDtls")]))
        if not is_sent_back and not _is_reversal(entry) and all(map(_is_in_euros, entry.findall("Amt"))):
            debits.append(_copy_entry(entry, number, account, is_debit=True))
    return debits


def _copy_entry(
    entry: Element, number: int, account: str, *, is_reversal: bool = False, is_debit: bool = False
) -> CamtEntry:
    """Copy an entry with its payments."""
    parts = entry.findall("NtryDtls/TxDtls")
    is_batch = len(parts) > 1 or _first_text_at_paths(entry, "NtryDtls/Btch/NbOfTxs").lstrip("0") not in ("", "1")
    if len(parts) > 1:
        # A batch of credits can hold debits too, such as the bank's charge.
        direction = _first_text_at_paths(entry, "CdtDbtInd").upper()
        parts = [part for part in parts if _first_text_at_paths(part, "CdtDbtInd").upper() in ("", direction)]
    return CamtEntry(
        number=number,
        reference=_first_text_at_paths(entry, "AcctSvcrRef"),
        booked=_booking_date(entry),
        amount=_first_text_at_paths(entry, "Amt"),
        is_reversal=is_reversal,
        is_batch=is_batch,
        remark=_first_text_at_paths(entry, "AddtlNtryInf"),
        parts=[_parse_transaction_details(part, account, is_reversal, is_debit) for part in parts],
    )


def _is_reversal(entry: Element) -> bool:
    """Return whether the bank marks the entry as the reversal of an earlier one."""
    return _first_text_at_paths(entry, "RvslInd").lower() in ("true", "1")


def _is_returned_transfer(element: Element) -> bool:
    """Return whether a debit, or one part of it, sends a transfer back to its payer."""
    return (
        element.find("RtrInf") is not None
        or _first_text_at_paths(element, "BkTxCd/Domn/Fmly/SubFmlyCd").upper() == "RRTN"
    )


def _returns_in_batch(entry: Element, returned: list[Element], number: int, account: str) -> list[CamtEntry]:
    """Return an entry for each returned transfer in a batch of debits. The batch's other parts may be wages."""
    reference = _first_text_at_paths(entry, "AcctSvcrRef")[:140]
    booked = _booking_date(entry)[:50]
    total = _first_text_at_paths(entry, "Amt")[:50]
    returns = []
    for details in returned:
        part = _parse_transaction_details(details, account, is_reversal=True)
        amount = part["amount"] or _first_text_at_paths(details, "AmtDtls/InstdAmt/Amt[@Ccy='EUR']")
        returns.append(
            CamtEntry(
                number=number,
                reference=reference,
                booked=booked,
                # A return without an amount is shown as the batch's sum, about which the review always asks.
                amount=amount or total,
                is_reversal=True,
                is_batch=not amount,
                remark="",
                parts=[part],
            )
        )
    return returns


def _parse_transaction_details(details: Element, account: str, is_reversal: bool, is_debit: bool = False) -> CamtPart:
    """Copy one payment out of its `TxDtls` element. A debit's recipient takes the place of the payer."""
    payer = "RltdPties/Cdtr" if is_debit else "RltdPties/Dbtr"
    # In a reversal, some banks keep the parties of the original payment, and others name the payer as the creditor.
    names_another_debtor = _account_number(details, "RltdPties/DbtrAcct") not in ("", account)
    if is_reversal and not names_another_debtor and _account_number(details, "RltdPties/CdtrAcct") not in ("", account):
        payer = "RltdPties/Cdtr"
    amounts = [*details.findall("Amt"), *details.findall("AmtDtls/TxAmt/Amt")]
    debtor = details.find("RltdPties/UltmtDbtr")
    party = details.find(payer)
    if is_reversal and (party is None or _account_number(details, f"{payer}Acct") == account):
        party = details.find("RltdPties/Cdtr")
    return CamtPart(
        reference=_first_text_at_paths(details, "Refs/AcctSvcrRef"),
        amount=next((_first_text_at_paths(amount, ".") for amount in amounts if _is_in_euros(amount)), ""),
        payer_name=_party_name(party),
        payer_iban=_account_number(details, f"{payer}Acct"),
        payer_code=_party_company_code(party),
        debtor_name=_party_name(debtor),
        debtor_code=_party_company_code(debtor),
        purpose=_payment_purpose(details),
    )


def _party_name(party: Element | None) -> str:
    if party is None:
        return ""
    return _first_text_at_paths(party, "Nm", "Pty/Nm")


def _party_company_code(party: Element | None) -> str:
    if party is None:
        return ""
    codes = party.findall(".//OrgId/Othr")
    return next(
        (
            _first_text_at_paths(code, "Id")
            for code in codes
            if _first_text_at_paths(code, "SchmeNm/Cd") in ("COID", "")
        ),
        "",
    )


def _payment_purpose(details: Element) -> str:
    """Return all that the payer wrote about a payment, or else the bank's remark."""
    purpose = ""
    for line in details.findall("RmtInf/Ustrd"):
        text = line.text or ""
        purpose += text if len(text) in FULL_LINES else f"{text} "
    for path in ("CdtrRefInf/Ref", "RfrdDocInf/Nb", "AddtlRmtInf"):
        for structured in details.findall(f"RmtInf/Strd/{path}"):
            purpose += f" {_first_text_at_paths(structured, '.')}"
    return purpose.strip() or _first_text_at_paths(details, "AddtlTxInf")


def _first_text_at_paths(element: Element, *paths: str) -> str:
    for path in paths:
        if text := element.findtext(path, "").strip():
            return text
    return ""


def _account_number(element: Element, path: str) -> str:
    """Return the number of the account at this path, in capitals and without spaces."""
    number = _first_text_at_paths(element, f"{path}/Id/IBAN", f"{path}/Id/Othr/Id")
    return re.sub("[^A-Z0-9]", "", number.upper())[:34]


def _is_in_euros(amount: Element) -> bool:
    return amount.get("Ccy", "").strip().upper() == "EUR"


def _is_booked(entry: Element) -> bool:
    """Return whether the entry is final. Version 02 states that directly, and version 08 as a code."""
    return _first_text_at_paths(entry, "Sts", "Sts/Cd").upper() == "BOOK"


def _booking_date(entry: Element) -> str:
    """Return the date or time at which the entry was booked. A notification may state only the value date."""
    return _first_text_at_paths(entry, "BookgDt/Dt", "BookgDt/DtTm", "ValDt/Dt", "ValDt/DtTm")


if __name__ == "__main__":
    # The tree lives until the process ends, so searching it for garbage would only take time.
    gc.disable()
    print(json.dumps(extract_statements(sys.stdin.buffer.read(), sys.argv[1:])))
