"""Tests of reading the credits of a bank statement, and of refusing other files."""

import re
from datetime import date, timedelta
from decimal import Decimal

import pytest
from django.core.exceptions import ValidationError
from django.utils import timezone, translation

from members.fees.statements import camt
from members.fees.statements.reading import BYTES_MAX, read_statement
from members.models import BankEntry
from tests.support.fees.camt_files import PAYER, document, entry, part, payments, read, section, tags
from tests.support.fees.factories import IBAN
from tests.support.fees.invented_statements import ExampleEntry, statement_xml

DAY = date(2025, 3, 4)
PLAIN = document(section(entry()))
OTHER = "<IBAN>EE382200221020145685</IBAN>"
DOCTYPE = '<!DOCTYPE Document [<!ENTITY purpose "MP-2025-001">]>' + PLAIN.replace("MP-2025-001", "&purpose;")


@pytest.fixture(autouse=True)
def in_english():
    with translation.override("en"):
        yield


def declared(encoding):
    return f'<?xml version="1.0" encoding="{encoding}"?>'


@pytest.mark.parametrize("version", [2, 8])
def test_a_credit_is_read_with_its_payer_and_purpose(version):
    paid = ExampleEntry(DAY, Decimal("1200.50"), "Už <2025> & MP-2025-001", "UAB „Ąžuolas“", PAYER, "900000011")
    [found] = read_statement(statement_xml(IBAN, [paid], version=version), ["LT1", IBAN]).entries
    for name in ("day", "amount", "purpose", "payer_name", "payer_iban", "payer_code"):
        assert getattr(found, name) == getattr(paid, name)


def test_only_booked_credits_in_euros_and_their_reversals_are_read_and_the_rest_is_counted():
    soon = str(timezone.localdate() + timedelta(days=3))
    ours = [
        entry("1"),
        entry("2", way="DBIT", more="<RvslInd>true</RvslInd>"),
        entry("3", more="<RvslInd>1</RvslInd>"),
        entry("4", more="<RvslInd>false</RvslInd>", status="<Cd>BOOK</Cd>"),
        entry("5", way="DBIT"),
        entry("6", currency="USD"),
        entry("7", status="PDNG", day=""),
        entry("8", status="<Cd>INFO</Cd>"),
        entry("9", day=soon),
        entry("0.00"),
    ]
    found = read(document(section(entry() * 2, account=OTHER), section("".join(ours))))
    assert [each.amount for each in found.entries] == [1, -2, 4]
    assert (found.other_accounts, found.other_currencies, found.not_booked) == (2, 1, 3)


def test_other_accounts_never_leave_the_restricted_process():
    content = document(section(entry()), section(entry(parts=part(purpose="Atlyginimas")), account=OTHER))
    printed = str(camt.extract_statements(content.encode(), [IBAN]))
    assert "MP-2025-001" in printed
    assert "Atlyginimas" not in printed


def test_debits_are_read_apart_with_their_recipients_and_an_absurd_one_refuses_nothing():
    parties = tags("Dbtr/Nm", "Klasteris") + tags("Cdtr/Nm", "Ąžuolas") + tags("CdtrAcct/Id/IBAN", PAYER)
    details = tags("TxDtls/RltdPties", parties)
    charge = part("1", more="<CdtDbtInd>DBIT</CdtDbtInd>")
    debits = entry("5", details, way="DBIT") + entry("99999999999", way="DBIT") + entry(way="DBIT", status="PDNG")
    found = read(document(section(debits + entry("9", part("10") + charge))))
    assert [each.amount for each in found.entries] == [9]
    assert [(each.amount, each.payer_name, each.payer_iban) for each in found.debits] == [(-5, "Ąžuolas", PAYER)]


def test_a_debit_has_another_key_than_an_equal_reversal():
    nameless = part(name="", iban="")
    debit = entry(parts=nameless, way="DBIT")
    found = read(document(section(debit + entry(parts=nameless, way="DBIT", more="<RvslInd>true</RvslInd>"))))
    assert len({each.key for each in found.entries + found.debits}) == 2


def test_a_returned_transfer_is_read_by_either_mark_and_without_the_wages_of_its_batch():
    returned = part("3", more="<RtrInf/>")
    debits = [
        entry("2", way="DBIT", more=tags("BkTxCd/Domn/Fmly/SubFmlyCd", "RRTN")),
        entry("3", returned, way="DBIT"),
        entry("10", returned + part("7", purpose="Atlyginimas"), way="DBIT"),
        entry("11", part(more="<RtrInf/>") + part(purpose="Atlyginimas"), way="DBIT"),
    ]
    content = document(section("".join(debits)))
    assert [each.amount for each in read(content).entries] == [-2, -3, -3, -11]
    assert read(content).entries[-1].is_lump
    assert "Atlyginimas" not in str(camt.extract_statements(content.encode(), [IBAN]))


def test_a_reversal_names_the_payer_even_if_the_bank_calls_it_the_creditor():
    parties = tags("DbtrAcct/Id/IBAN", IBAN) + tags("Cdtr/Nm", "Ąžuolas") + tags("CdtrAcct/Id/IBAN", PAYER)
    [found] = payments(entry(parts=tags("TxDtls/RltdPties", parties), way="DBIT", more="<RvslInd>true</RvslInd>"))
    assert (found.payer_name, found.payer_iban) == ("Ąžuolas", PAYER)


def test_the_covered_days_include_the_period_and_the_debits_but_no_day_to_come():
    found = read(document(section(entry() + entry(way="DBIT", day="2025-03-09"), start="2025-03-01T00:00:00")))
    assert (found.first_day, found.last_day) == (date(2025, 3, 1), date(2025, 3, 9))
    assert read(document(section("", end="2099-12-31T23:59:59"))).last_day <= timezone.localdate()
    assert read(document(section(""))).last_day is None


@pytest.mark.parametrize(
    "content",
    [
        PLAIN.encode("utf-8-sig"),
        f"\r\n{declared('UTF-8')}\r\n{PLAIN}\x1a".encode(),
        (declared("UTF-16") + PLAIN).encode("utf-16"),
        (declared("UTF-16") + PLAIN).encode("utf-16-be"),
        (declared("windows-1257") + PLAIN + "<!-- „PÄÄ“ -->").encode("windows-1257"),
        (declared("ISO-8859-13") + PLAIN).encode("iso-8859-13"),
        re.sub("<(/?)", r"<\1ns2:", PLAIN).replace("xmlns", "xmlns:ns2").encode(),
        f"<Envelope><AppHdr/>{PLAIN}</Envelope>".encode(),
        document(section(entry(), account=tags("Othr/Id", "lt12 1000 0111 0100 1000"))).encode(),
        document(section(entry(), account=tags("Othr/Id", IBAN[4:]))).encode(),
    ],
    ids=lambda content: str(len(content)),
)
def test_a_file_is_read_alike_however_it_was_saved(content):
    assert read(content) == read(PLAIN)
    assert read(content).entries[0].payer_name == "UAB „Ąžuolas“"


def parts(*amounts):
    return "".join(part(amount, purpose=letter) for amount, letter in zip(amounts, "ABC", strict=False))


@pytest.mark.parametrize(
    ("details", "expected"),
    [
        (parts("6", "4"), [(6, "A", False), (4, "B", False)]),
        (parts("6") + part(more='<Amt Ccy="USD">5</Amt>', purpose="B"), [(6, "A", False), (4, "B", False)]),
        (parts("", "1", "2"), [(7, "A", False), (1, "B", False), (2, "C", False)]),
        (parts("6", "", "NaN"), [(6, "A", False), (4, "B; C", True)]),
        (parts("6", "3"), [(6, "A", False), (3, "B", False), (1, "", True)]),
        (parts("6", "5"), [(10, "A; B", True)]),
        (parts("", ""), [(10, "A; B", True)]),
        (parts("10", "0"), [(10, "A", False)]),
        (parts("12"), [(10, "A", False)]),
        (tags("Btch/NbOfTxs", "2") + parts("6"), [(10, "A", True)]),
        (tags("Btch/NbOfTxs", "2"), [(10, "", True)]),
        ("", [(10, "", False)]),
    ],
)
def test_the_payments_of_a_batch_add_up_to_what_the_bank_has_booked(details, expected):
    assert [(each.amount, each.purpose, each.is_lump) for each in payments(entry("10", details, "B7"))] == expected


def test_a_purpose_is_joined_from_its_lines_and_its_structured_reference():
    lines = tags("Ustrd", "Nario mokestis, pranešimas MP-2025-") + tags("Ustrd", "001") + tags("Ustrd", "600 Eur")
    [found] = payments(entry(parts=tags("TxDtls/RmtInf", lines + tags("Strd/CdtrRefInf/Ref", "RF18"))))
    assert found.purpose == "Nario mokestis, pranešimas MP-2025-001 600 Eur RF18"


def test_texts_are_cleaned_and_fit_their_columns():
    [found] = payments(entry(parts=part(name="A\x00B&#1;C\n\u202eD" + "ž" * 200, iban="LT" + "1" * 50, purpose="\x85")))
    assert found.payer_name.startswith("A B C Dž")
    assert found.purpose == ""
    BankEntry(
        **{name: getattr(found, name) for name in ("key", "day", "amount", "payer_name", "payer_iban")}
    ).clean_fields()


@pytest.mark.parametrize("before", [0, 470, 489, 2000])
def test_a_long_purpose_keeps_its_notice_numbers_whole(before):
    [found] = payments(entry(parts=part(purpose=f"{'ž' * before} MP-2025-1234 {'ž' * 600} ir mp 2024 017")))
    assert len(found.purpose) <= BankEntry._meta.get_field("purpose").max_length
    assert re.findall("(?i)mp[- 0-9]*", found.purpose) == ["MP-2025-1234", "mp 2024 017"]


@pytest.mark.parametrize(
    "absurd",
    [{"amount": amount} for amount in ("", ".", "-5", "8,50", "8.505", "1e3", "NaN", "10000000", "9" * 5000, "８")]
    + [{"day": day} for day in ("", "2025-02-30", "04.03.2025", "0001-01-01T00:00:00Z", "2099-01-01", "9999-12-31")],
)
def test_an_absurd_amount_or_day_is_refused_with_the_number_of_its_entry(absurd):
    with pytest.raises(ValidationError, match="Entry 3 of the statement") as refusal:
        read(document(section(entry(), account=OTHER), section(entry() + entry(**absurd))))
    assert len(refusal.value.message) < 300


@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (b"", "not a bank statement"),
        (b"%PDF-1.7\n\xe2\xe3\x00", "not a bank statement"),
        (b"<Document><CstmrCdtTrfInitn/></Document>", "not a bank statement"),
        (document(section(entry(more="<a>" * 50_000 + "</a>" * 50_000))).encode(), "not a bank statement"),
        (PLAIN[:-40].encode(), "damaged or incomplete"),
        (document(section(entry(way=""))).encode(), "damaged or incomplete"),
        ((declared("UTF-8") + PLAIN).encode("windows-1257"), "encoding"),
        ((declared("UTF-8") + PLAIN).encode("utf-16"), "encoding"),
        ((declared("windows-1257") + PLAIN).encode(), "encoding"),
        ((declared("cp1257") + PLAIN).encode(), "encoding"),
        ((declared("unheard-of") + PLAIN).encode(), "encoding"),
        (PLAIN.encode("utf-32"), "encoding"),
        (DOCTYPE.encode(), "DOCTYPE"),
        (DOCTYPE.encode("utf-16"), "DOCTYPE"),
        (DOCTYPE.encode("utf-16-be"), "DOCTYPE"),
        (document(section("<Ntry/>" * (camt.COUNT_MAX + 1))).encode(), "too many entries"),
        (document(section(entry(), account=OTHER)).encode(), "EE38 2200 2210 2014 5685, but .* LT12 1000"),
        (document(section(entry(), account="")).encode(), "names no account"),
        (PLAIN.encode().ljust(BYTES_MAX + 1), "larger than 10 MB"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_another_file_is_refused_with_the_reason(content, reason):
    with pytest.raises(ValidationError, match=reason):
        read_statement(content, [IBAN])


def test_a_file_of_the_largest_size_is_read():
    assert len(read_statement(PLAIN.encode().ljust(BYTES_MAX), [IBAN]).entries) == 1
