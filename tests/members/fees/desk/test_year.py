"""Tests of the desk's page of a year's fees, a fee's overview and the accountant's workbook."""

import re
from datetime import datetime, timedelta
from decimal import Decimal
from html import unescape
from io import BytesIO

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone
from openpyxl import load_workbook

from cluster_portal.desk import paging
from members.fees import ledger
from members.models import BankEntry, Billing, Fee, Member, Payment
from tests.support import factories
from tests.support.fees.factories import fee, fee_settings, notice, payment, staff_member
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
NOW = datetime(2026, 2, 9, 12, tzinfo=timezone.get_default_timezone())
TODAY = NOW.date()


@pytest.fixture
def desk(client, clock):
    clock.set_to(NOW)
    client.force_login(factories.person(is_staff=True, language="en"))
    fee_settings(statement_until=TODAY - timedelta(days=1))
    return client


def text(html: str, start: str, end: str) -> str:
    """Return the text of the part of a page from the tag that contains `start` up to `end`."""
    part = html.split(start, 1)[1].split(">", 1)[1].split(end, 1)[0]
    return " ".join(unescape(re.sub(r"<[^>]*>", " ", part)).split())


def row(html: str, fee: Fee) -> str:
    return text(html, f'id="fee-{fee.pk}"', "<details")


def listed(html: str) -> list[int]:
    return [int(pk) for pk in re.findall(r'<tr id="fee-(\d+)"', html)]


def filled_buttons(html: str) -> list[str]:
    return re.findall(r'<a class="button" href="([^"]+)"', html)


def page(desk, **query) -> str:
    return markup(desk.get(reverse("admin:fees"), query))


def overview(desk, fee: Fee) -> str:
    return markup(desk.get(reverse("admin:members_fee_overview", args=[fee.pk])))


def test_without_settings_the_page_leads_to_them(client, coordinator):
    client.force_login(coordinator)
    assert client.get(reverse("admin:fees")).url == reverse("admin:fees-settings")


def test_the_filled_button_is_the_next_step(desk):
    member = factories.member(joined_on=TODAY)
    assert filled_buttons(page(desk)) == [reverse("admin:fees-propose", args=[2026])]
    yearly = fee(member)
    assert filled_buttons(page(desk)) == [reverse("admin:fees-notices", args=[2026])]
    notice(yearly)
    assert filled_buttons(page(desk)) == [reverse("admin:fees-statement")]
    payment(yearly)
    assert filled_buttons(page(desk)) == []


def test_one_early_fee_leaves_the_button_that_calculates_the_others(desk):
    fee()
    factories.member(joined_on=TODAY)
    assert f'class="button is-quiet" href="{reverse("admin:fees-propose", args=[2026])}"' in page(desk)


def test_the_button_counts_only_members_that_were_not_reminded_lately(desk):
    first, second = fee(), fee()
    for late in (first, second, fee(first.member, kind="entry")):
        notice(late, due_in=-1)

    def button() -> str:
        return text(page(desk), reverse("admin:fees-remind", args=[2026]), "</a>")

    assert button() == "Remind 2"
    Fee.objects.filter(pk=first.pk).update(reminded_at=NOW)
    assert button() == "Remind 1"
    Fee.objects.filter(pk=second.pk).update(reminded_at=NOW)
    assert button() == "Remind"


def test_the_rows_the_filters_and_the_sums_agree(desk):
    paid, waived = fee(factories.member("Alfa")), fee(factories.member("Beta"), "0")
    due = fee(factories.member("Gama", status="suspended"), "300")
    unsent = fee(paid.member, "100", kind="entry", created_at=NOW)
    late = fee(factories.member("Zeta <b>"), "1200.50")
    payment(paid)
    due_number = notice(due, due_in=0).number
    late_number = notice(late, due_in=-9).number
    payment(late, "200")

    html = page(desk)
    assert listed(html) == [late.pk, unsent.pk, due.pk, paid.pk, waived.pk]
    assert f"Zeta <b> €1,200.50 €1,000.50 left 9 days overdue Part received 9 February {late_number}" in row(html, late)
    assert "Alfa Entry fee €100 No notice yet Added 9 February – Send notice" in row(html, unsent)
    assert re.search(
        f"Membership suspended €300 Due 9 February Notice issued .* {due_number} Mark paid", row(html, due)
    )
    assert row(html, paid).endswith("€600 Paid Received 9 February –")
    assert row(html, waived).endswith("€0 Waived –")
    assert text(html, "fee-figures", "</ul>") == (
        "Charged €2,200.50 3 members Paid €800 0 members in full · statement until 8 February "
        "Overdue €1,000.50 1 member · €400 is not due yet"
    )
    assert listed(page(desk, show="unpaid")) == [late.pk, unsent.pk, due.pk]
    assert listed(page(desk, show="overdue")) == [late.pk]
    assert listed(page(desk, show="paid")) == [paid.pk]


def test_a_long_table_has_pages_with_the_total_of_all_and_a_fee_leads_back_to_its_own(desk, monkeypatch):
    monkeypatch.setattr(paging, "ROWS_ON_PAGE", 2)
    monkeypatch.setattr(paging, "ORPHANS", 0)
    fees = [fee(factories.member(name), "100") for name in ("Alfa", "Beta", "Gama")]
    pks = [one.pk for one in fees]

    first = page(desk, show="unpaid")
    assert listed(first) == pks[:2]
    assert text(first, "<tfoot", "</tfoot>") == "Total of all pages €300"
    assert re.findall(r'href="(\?[^"]+)"', unescape(first)) == ["?show=unpaid&p=2", "?show=unpaid&p=all"]
    assert [listed(page(desk, p=name)) for name in ("2", "99", "x", "all")] == [pks[2:], pks[2:], pks[:2], pks]
    back = desk.get(reverse("admin:fee-pay", args=[pks[2]])).context["back"]
    assert listed(markup(desk.get(back))) == pks[2:]


def test_earlier_debts_and_overpayments_show_in_a_year_without_fees(desk):
    debt = fee(factories.member("Alfa", status="former"), "150", year=2024, kind="debt")
    overpaid = fee(factories.member("Beta"), year=2025)
    payment(overpaid, "650")
    html = page(desk)
    assert listed(html) == [debt.pk]
    assert "Debt for 2024 Former member €150" in row(html, debt)
    assert text(html, 'id="overpayments"', "</section>").endswith("Beta €50")
    assert text(html, "menu years", "</details>") == "Year: 2026 2027 2026 2025 2024"


def test_an_undone_payment_is_neither_the_last_step_nor_offered_for_undoing(desk):
    yearly = fee()
    standing = payment(yearly, day=TODAY - timedelta(days=5))
    undone = payment(yearly)
    ledger.record_payments([ledger.build_reversal(undone, Payment.Cause.MISTAKE, day=TODAY, by=staff_member())])
    assert "Received 4 February" in row(page(desk), yearly)
    for html in (page(desk), overview(desk, yearly)):
        assert reverse("admin:fees-undo", args=[standing.pk]) in html
        assert reverse("admin:fees-undo", args=[undone.pk]) not in html


@pytest.mark.parametrize("year", ["", "1", "99999999999", "²⁰²⁶", "kitais"])
def test_an_impossible_year_or_filter_shows_the_current_fees(desk, year):
    yearly = fee()
    assert listed(page(desk, year=year, show=year)) == [yearly.pk]


def test_more_fees_take_no_more_queries(desk):
    def queries() -> list[int]:
        for year in (2025, 2026):
            one = fee(year=year)
            notice(one)
            payment(one, "700" if year == 2026 else "10")
        counts = []
        for url in ("fees/", "fees/2026/workbook/", "members/member/"):
            desk.get(f"/admin/{url}")
            with CaptureQueriesContext(connection) as captured:
                assert desk.get(f"/admin/{url}").status_code == 200
            counts.append(len(captured))
        return counts

    counts = queries()
    assert counts == queries()
    assert max(counts) <= 30


def test_the_overview_shows_notices_payments_and_where_an_overpayment_went(desk):
    yearly = fee(invoice_number="SF-17")
    Billing.objects.create(member=yearly.member, email="buhalterija@example.org")
    entry_fee = fee(yearly.member, "100", kind="entry")
    replaced, latest = notice(yearly), notice(yearly)
    credit = BankEntry.objects.create(key="1", day=TODAY, amount=750, payer_name="UAB <Alfa>", purpose="Už 2026 m.")
    payment(yearly, "750", bank_entry=credit)

    html = overview(desk, yearly)
    assert re.search(f"{latest.number} [^R]* {replaced.number} .* Replaced$", text(html, 'id="notices"', "</section>"))
    assert "Payer: UAB <Alfa> Payment reference: Už 2026 m." in text(html, 'id="payments"', "</section>")
    assert re.search("€150 more .* Entry fee .* €100 Kept for .* €50$", text(html, 'id="surplus"', "</section>"))
    assert re.search("buhalterija@example.org .* SF-17", text(html, 'id="billing"', "</section>"))
    assert "€100 from an overpayment of another fee" in overview(desk, entry_fee)


def test_the_workbook_has_numbers_days_and_plain_text_and_is_logged(desk):
    member = factories.member("Alfa", legal_name="=UAB Alfa", company_code="012345678", address="Slėnio g. 1")
    Billing.objects.create(member=member, email="buhalterija@example.org")
    yearly = fee(member, "600.50", invoice_number="007")
    sent = notice(yearly)
    credit = BankEntry.objects.create(key="1", day=TODAY, amount=300, payer_name="Alfa", purpose="=1+1")
    received = payment(yearly, "300", bank_entry=credit)
    returned = ledger.build_reversal(received, Payment.Cause.RETURNED, day=TODAY, by=staff_member(), amount=Decimal(50))
    ledger.record_payments([returned])
    payment(fee(year=2025), "70")
    payment(fee(year=2025), day=TODAY.replace(year=2025))
    Member.objects.filter(pk=fee().member_id).update(status="mistake")

    fees, payments, balances = load_workbook(BytesIO(desk.get(reverse("admin:fees-workbook", args=[2026])).getvalue()))
    (_titles, values) = fees.values
    assert values[:7] == (
        "=UAB Alfa",
        "012345678",
        None,
        "Slėnio g. 1",
        "buhalterija@example.org",
        "Membership fee for 2026",
        sent.number,
    )
    assert values[8:] == (datetime(2026, 3, 11), "007", 600.5, 250, 350.5, 250)
    assert [(one[1], one[5], one[8]) for one in payments.values][1:] == [
        (300, 2026, None),
        (-50, 2026, "Returned to the payer"),
        (70, 2025, None),
    ]
    assert ("=UAB Alfa", "012345678", 0, 600.5, 250, 350.5, 0) in balances.values
    titles, *members, _empty, total, prepared = balances.values
    assert titles[-2:] == ("Closing balance, €", "Corrections, €")
    assert total == ("Total", None, *(sum(row[column] for row in members) for column in range(2, 7)))
    assert (prepared[1].date(), balances.auto_filter.ref) == (TODAY, f"A1:G{len(members) + 1}")
    assert not [cell for cell in balances["A"] if cell.value and cell.data_type != "s"]
    assert (fees["A2"].data_type, payments["L2"].data_type, payments["L2"].value) == ("s", "s", "=1+1")
    log = desk.get(reverse("admin:log"), {"of": "members.feesettings"}).context["lines"]
    assert ["The accountant’s workbook was downloaded"] in [line.sentences for line in log]


def test_a_year_without_fees_offers_its_workbook(desk):
    assert reverse("admin:fees-workbook", args=[2026]) in desk.get("/admin/fees/?year=2026").text


def test_a_former_members_overpayment_awaits_no_next_fee(desk):
    overpaid = fee(factories.member(status="former"))
    payment(overpaid, "700")
    for url in (
        reverse("admin:fees"),
        reverse("admin:members_fee_overview", args=[overpaid.pk]),
        reverse("admin:members_member_overview", args=[overpaid.member_id]),
    ):
        assert "there is no next fee" in desk.get(url).text
