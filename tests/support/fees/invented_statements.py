"""Writing an invented ISO 20022 bank statement, in each kind and version that the portal reads."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from xml.etree.ElementTree import Element, SubElement, indent, tostring

MESSAGES = {
    "052": ("BkToCstmrAcctRpt", "Rpt"),
    "053": ("BkToCstmrStmt", "Stmt"),
    "054": ("BkToCstmrDbtCdtNtfctn", "Ntfctn"),
}


@dataclass(frozen=True)
class ExampleEntry:
    """An entry of an invented statement.

    A negative amount is a debit: the bank's reversal of a credit if `is_reversal`, and otherwise a payment such as a
    wage, whose `payer_name` and `payer_iban` are the recipient's. An entry with `parts` is a batch of them.
    """

    day: date
    amount: Decimal
    purpose: str = ""
    payer_name: str = ""
    payer_iban: str = ""
    payer_code: str = ""
    reference: str = ""
    currency: str = "EUR"
    is_reversal: bool = False
    is_booked: bool = True
    parts: Sequence[ExampleEntry] = ()


def statement_xml(
    iban: str,
    entries: Sequence[ExampleEntry],
    *,
    kind: str = "053",
    version: int = 2,
    period: tuple[date, date] | None = None,
) -> bytes:
    """Return a camt file of this `kind` ("052", "053" or "054") and `version` (2 or 8) with one statement."""
    message_tag, statement_tag = MESSAGES[kind]
    last_day = period[1] if period else max((entry.day for entry in entries), default=date(2020, 1, 1))
    document = Element("Document", xmlns=f"urn:iso:std:iso:20022:tech:xsd:camt.{kind}.001.{version:02}")
    message = SubElement(document, message_tag)
    header = SubElement(message, "GrpHdr")
    statement = SubElement(message, statement_tag)
    for element, name_tag in ((header, "MsgId"), (statement, "Id")):
        _add_nested_elements(element, name_tag, f"EXAMPLE-{last_day}")
        _add_nested_elements(element, "CreDtTm", f"{last_day}T23:59:59")
    if period:
        covered = SubElement(statement, "FrToDt")
        _add_nested_elements(covered, "FrDtTm", f"{period[0]}T00:00:00")
        _add_nested_elements(covered, "ToDtTm", f"{period[1]}T23:59:59")
    _add_nested_elements(statement, "Acct/Id/IBAN", iban)
    for entry in entries:
        _add_entry(statement, entry, version)
    indent(document, " ")
    return tostring(document, "utf-8", xml_declaration=True)


def _add_entry(statement: Element, entry: ExampleEntry, version: int) -> None:
    element = SubElement(statement, "Ntry")
    _add_nested_elements(element, "Amt", f"{abs(entry.amount):.2f}", Ccy=entry.currency)
    _add_nested_elements(element, "CdtDbtInd", "DBIT" if entry.amount < 0 else "CRDT")
    _add_nested_elements(element, "RvslInd", "true" if entry.is_reversal else "")
    _add_nested_elements(element, "Sts" if version == 2 else "Sts/Cd", "BOOK" if entry.is_booked else "PDNG")
    _add_nested_elements(element, "BookgDt/Dt", entry.day.isoformat())
    _add_nested_elements(element, "AcctSvcrRef", entry.reference)
    all_details = SubElement(element, "NtryDtls")
    role = "Cdtr" if entry.amount < 0 and not entry.is_reversal else "Dbtr"
    for part in entry.parts or [entry]:
        details = SubElement(all_details, "TxDtls")
        if entry.parts:
            _add_nested_elements(details, "Refs/AcctSvcrRef", part.reference)
            _add_nested_elements(
                details, "AmtDtls/TxAmt/Amt" if version == 2 else "Amt", f"{abs(part.amount):.2f}", Ccy=part.currency
            )
        parties = SubElement(details, "RltdPties")
        party = SubElement(parties, role)
        if version != 2:
            party = SubElement(party, "Pty")
        _add_nested_elements(party, "Nm", part.payer_name)
        if part.payer_code:
            _add_nested_elements(party, "Id/OrgId/Othr/Id", part.payer_code)
            _add_nested_elements(party.findall("Id/OrgId/Othr")[0], "SchmeNm/Cd", "COID")
        _add_nested_elements(parties, f"{role}Acct/Id/IBAN", part.payer_iban)
        _add_nested_elements(details, "RmtInf/Ustrd", part.purpose)


def _add_nested_elements(parent: Element, path: str, text: str, **attributes: str) -> None:
    """Add the nested elements of this path with the text in the innermost, or nothing if the text is empty."""
    if not text:
        return
    for tag in path.split("/"):
        parent = SubElement(parent, tag)
    parent.text = text
    parent.attrib.update(attributes)
