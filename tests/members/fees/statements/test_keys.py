"""Tests of the key by which a payment is recognised in every statement that shows it."""

from datetime import date
from decimal import Decimal

import pytest
from django.core.exceptions import ValidationError

from members.fees.statements.keys import next_occurrence_key
from tests.support.fees.camt_files import PAYER, document, entry, part, payments, read, section, tags
from tests.support.fees.factories import IBAN
from tests.support.fees.invented_statements import ExampleEntry, statement_xml

REVERSAL = {"way": "DBIT", "more": "<RvslInd>true</RvslInd>"}


def keys(entries, **options):
    return [payment.key for payment in payments(entries, **options)]


def test_the_keys_never_change():
    """If this fails, correct the code. With other keys, every payment that a portal has saved would count again."""
    batch = entry("17", part("8.5") + part("8.5"), "B7")
    assert keys(entry(reference="R1") + entry() + entry() + batch + entry(reference="R1", **REVERSAL)) == [
        "3dfe05fb0fb032dce864a33709a68917a1b09ddd4cbbba03a50bf8a9bb183230",
        "b94270455cdbea527b278c554d5ab5d6b4519752e9d2a80ae1aa87444e82d5ab",
        "2bb54a7475d97009873f348216e4ff1f0f17b5bca1cb1edcf50c3218e607b06a",
        "f7b2ef54964e4d74826f3e5239013305674c1f78842d4b3452d885c26a0518aa",
        "e151a8de13430f892aed5433a90d00be294cc104ea7b156f91b2a52e37e4f167",
        "664669433decace27723bea009333ba3e68fe44715e3f41419dce31dc93228a4",
    ]


@pytest.mark.parametrize(
    "written",
    [
        entry(parts=part(reference="R1")),
        entry(parts=part(reference="R1"), reference="R1"),
        entry(parts=part(reference="R1"), reference="of the batch"),
        entry(parts=part(reference="NOTPROVIDED"), reference="\n R1 "),
        entry("8.5", reference="R1"),
        entry("+08.50000", reference="R1"),
        entry(reference="R1", day="2025-03-04+02:00"),
        entry(reference="R1", day="2025-03-04T23:59:59.999"),
        entry(reference="R1", day="2025-03-04T00:10:00+02:00"),
        entry(reference="R1", day="2025-03-04T23:30:00+01:00"),
        entry(reference="R1", day="2025-03-03T22:10:00Z"),
        entry(reference="R1", parts=part(name="UAB AZUOLAS", purpose="", iban="lt60 1010 0123 4567 8901")),
        entry("9.50", part("1", reference="R0") + part("8.50", reference="R1"), "of the batch"),
    ],
)
def test_a_payment_has_one_key_however_it_is_written(written):
    assert keys(written)[-1:] == keys(entry(reference="R1"))


@pytest.mark.parametrize("kind", ["052", "053", "054"])
@pytest.mark.parametrize("version", [2, 8])
def test_payments_have_the_same_keys_in_every_kind_and_version(kind, version):
    paid = ExampleEntry(date(2025, 3, 4), Decimal("8.5"), payer_iban=PAYER)
    batch = ExampleEntry(paid.day, Decimal(17), reference="B7", parts=[paid, paid])
    found = read(statement_xml(IBAN, [paid, batch, paid], kind=kind, version=version))
    assert [each.key for each in found.entries] == keys(entry() + entry("17", part("8.5") * 2, "B7") + entry())


def test_each_fact_gives_another_key():
    others = [
        entry("8.51"),
        entry(day="2025-03-05"),
        entry(reference="R2"),
        entry(parts=part(iban="LT1")),
        entry(**REVERSAL),
    ]
    assert len({keys(each)[0] for each in [entry(), *others]}) == 6


@pytest.mark.parametrize("reference", ["", "of the whole day"])
def test_equal_payments_of_one_day_all_count_and_keep_their_keys_in_a_longer_statement(reference):
    equal = entry(reference=reference)
    first, second = keys(equal * 2)
    longer = keys(entry(reference=reference, day="2025-03-03") + equal + entry("9") + equal * 2)
    assert [longer[1], *longer[3:]] == [first, second, next_occurrence_key(second)]
    assert len(set(longer)) == 5


def hours(start, end):
    return {"start": f"2025-03-04T{start}:00", "end": f"2025-03-04T{end}:00"}


@pytest.mark.parametrize(
    ("tag", "first", "second", "count"),
    [
        ("Stmt", {"end": "2025-03-04T00:00:00"}, {"name": "2", "start": "2025-03-04T00:00:01"}, 1),
        ("Rpt", hours("00:00", "12:00"), hours("08:00", "18:00"), 1),
        ("Rpt", hours("00:00", "12:00"), hours("12:00", "18:00"), 2),
        ("Stmt", {"more": tags("StmtPgntn/PgNb", "1")}, {"more": tags("StmtPgntn/PgNb", "2")}, 2),
        ("Ntfctn", {}, {}, 1),
        ("Ntfctn", {}, {"name": "2"}, 2),
    ],
)
def test_statements_in_one_file_repeat_a_payment_unless_one_follows_the_other(tag, first, second, count):
    found = read(document(section(entry(), **first), section(entry(), **second), tag=tag))
    assert [each.key for each in found.entries] == keys(entry() * count)
    referenced = entry(reference="R1")
    assert len(read(document(section(referenced, **first), section(referenced, **second), tag=tag)).entries) == 1


@pytest.mark.parametrize(
    ("first", "second"),
    [({}, {}), ({}, hours("00:00", "12:00")), (hours("12:00", "18:00"), hours("00:00", "12:00"))],
)
def test_a_file_is_refused_if_its_statements_may_not_repeat_an_equal_payment(first, second):
    def count(one, other):
        return len(read(document(section(one, **first), section(other, "2", **second))).entries)

    with pytest.raises(ValidationError, match="vieną išrašą"):
        count(entry(), entry())
    assert count(entry(), entry("9")) == 2
    assert count(entry(reference="R1"), entry(reference="R1")) == 1


def test_a_payment_is_ambiguous_without_a_reference_in_a_file_that_may_omit_others_of_its_day():
    def ambiguous(tag="Rpt", **options):
        found = read(document(section(entry() + entry(reference="R1"), **options), tag=tag))
        return [each.is_ambiguous for each in found.entries]

    assert ambiguous() == ambiguous(**hours("00:00", "12:00")) == [False, False]
    assert ambiguous("Ntfctn") == ambiguous(**hours("12:00", "18:00")) == [True, False]
    assert ambiguous(more=tags("RptPgntn/PgNb", "2")) == [True, False]
