"""Pieces of camt files that are written by hand, so that the reader is not only tested against our own writer."""

from members.fees.statements import camt
from members.fees.statements.reading import Statement, build_statement
from tests.support.fees.factories import IBAN

PAYER = "LT601010012345678901"
MESSAGES = {"Stmt": "BkToCstmrStmt", "Rpt": "BkToCstmrAcctRpt", "Ntfctn": "BkToCstmrDbtCdtNtfctn"}


def tags(path, content) -> str:
    """Return the content inside the nested elements of this path, or nothing if there is no content."""
    if not content:
        return ""
    for name in reversed(path.split("/")):
        content = f"<{name}>{content}</{name}>"
    return content


def part(amount="", purpose="MP-2025-001", reference="", name="UAB „Ąžuolas“", iban=PAYER, more="") -> str:
    return tags(
        "TxDtls",
        tags("Refs/AcctSvcrRef", reference)
        + (amount and f'<Amt Ccy="EUR">{amount}</Amt>')
        + more
        + tags("RltdPties", tags("Dbtr/Nm", name) + tags("DbtrAcct/Id/IBAN", iban))
        + tags("RmtInf/Ustrd", purpose),
    )


def entry(
    amount="8.50", parts=None, reference="", day="2025-03-04", currency="EUR", way="CRDT", status="BOOK", more=""
):
    return tags(
        "Ntry",
        f'<Amt Ccy="{currency}">{amount}</Amt><CdtDbtInd>{way}</CdtDbtInd>{more}<Sts>{status}</Sts>'
        + tags("BookgDt/DtTm" if "T" in day else "BookgDt/Dt", day)
        + tags("AcctSvcrRef", reference)
        + tags("NtryDtls", part() if parts is None else parts),
    )


def section(entries, name="1", account=f"<IBAN>{IBAN}</IBAN>", start="", end="", more="") -> str:
    period = tags("FrToDt", tags("FrDtTm", start) + tags("ToDtTm", end))
    return f"<Id>{name}</Id>{more}{period}<Acct><Id>{account}</Id></Acct>{entries}"


def document(*sections, tag="Stmt") -> str:
    message = tags(MESSAGES[tag], "".join(tags(tag, each) for each in sections))
    return f'<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02">{message}</Document>'


def read(content: str | bytes) -> Statement:
    """Read a file as `read_statement` does, but without the time that a subprocess takes."""
    if isinstance(content, str):
        content = content.encode()
    return build_statement(camt.extract_statements(content, [IBAN]), [IBAN])


def payments(entries, **options):
    """Return the payments of a file with one statement."""
    return read(document(section(entries), **options)).entries
