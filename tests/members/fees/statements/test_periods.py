"""Tests of the time that a file covers, and of the gaps between files."""

from datetime import date

import pytest
from django.utils import timezone

from members.fees.statements.periods import gap_warnings, store_periods
from members.models import FeeSettings
from tests.support.fees.camt_files import document, entry, read, section, tags
from tests.support.fees.factories import fee_settings

MARCH = {"start": "2025-03-01T00:00:01", "end": "2025-03-31T23:59:59"}


def page(number, is_last):
    return section(
        entry() + entry(day="2025-03-09"),
        **MARCH,
        more=tags("StmtPgntn", tags("PgNb", number) + tags("LastPgInd", is_last)),
    )


@pytest.mark.parametrize(
    ("sections", "expected"),
    [
        ([section("", **MARCH)], ["03-01 00 04-01 00"]),
        ([section("", start="2025-03-01", end="2025-03-31")], ["03-01 00 04-01 00"]),
        ([section("", start="2025-02-28T22:00:00Z", end="2025-03-04T07:00:00Z")], ["03-01 00 03-04 09"]),
        ([section("", start="2025-03-01T12:00:00", end="2025-03-04T00:00:00")], ["03-01 12 03-04 00"]),
        ([section(entry(), start="2025-03-01", end="2025-03-04T00:00:00")], ["03-01 00 03-05 00"]),
        ([section("", **MARCH, more=tags("CreDtTm", "2025-03-20T10:00:00"))], ["03-01 00 03-20 10"]),
        ([section(entry()), section(entry(day="2025-03-09"))], ["03-04 00 03-05 00", "03-09 00 03-10 00"]),
        ([page("1", "false")], ["03-05 00 03-09 00"]),
        ([page("2", "true")], ["03-05 00 03-09 00"]),
        ([page("1", "false"), page("2", "true")], ["03-01 00 04-01 00"]),
        ([section("")], []),
        ([section("", **MARCH).replace("</Acct>", "<Ccy>USD</Ccy></Acct>")], []),
    ],
)
def test_a_file_covers_only_the_time_that_it_can_know_of(sections, expected):
    assert [f"{start:%m-%d %H} {end:%m-%d %H}" for _iban, start, end in read(document(*sections)).periods] == expected


def test_a_notification_covers_nothing_and_no_file_covers_the_future():
    assert read(document(section(entry(), **MARCH), tag="Ntfctn")).periods == []
    assert days("2025-03-01", "2099-12-31")[0].end <= timezone.now()


def days(start, end):
    return read(document(section("", start=start, end=end))).periods


def test_every_gap_stays_in_whatever_order_the_files_come_and_another_account_closes_none(db):
    fee_settings()
    for month in ("05", "01", "03"):
        store_periods(days(f"2025-{month}-01", f"2025-{month}-31"))
    store_periods([days("2025-01-01", "2025-12-31")[0]._replace(iban="LT1")])
    account = FeeSettings.current()
    assert account.statement_until == date(2025, 5, 31)
    february, april = gap_warnings(account)
    assert "nuo 2025-02-01 iki 2025-02-28." in february
    assert gap_warnings(account, days("2025-02-01", "2025-02-28")) == [april]
