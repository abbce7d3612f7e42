"""Tests of the fees on the desk's other pages: the list of members, a member's overview, the start page and search."""

from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone

from cluster_portal.desk.models import SavedFilter
from cluster_portal.desk.tasks import forget_snoozed
from members.fees.reminders import PAUSE_AFTER_REMINDER, debtors, fees_not_reminded_lately, sums_to_remind_of
from members.models import Fee, Mailing, Member, Transfer
from tests.support import desk_pages, factories
from tests.support.fees.factories import fee, fee_settings, notice, payment
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
MEMBERS = "/admin/members/member/"


@pytest.fixture
def desk(client):
    client.force_login(factories.person(is_staff=True, language="en"))
    fee_settings()
    return client


def to_dos(desk) -> list[tuple[str, str]]:
    """Return the button's URL and the grey line of each to-do item about fees."""
    items = [item for section in desk.get("/admin/?show=housekeeping").context["sections"] for item in section.items]
    return [(item.button_url, " ".join(item.subtitle.split())) for item in items if item.source.name.startswith("fees")]


def test_the_list_of_members_shows_balances_and_filters_by_them(desk):
    late, unsent, overpaid, paid = (fee(factories.member(name)) for name in ("Alfa", "Beta", "Gama", "Zeta"))
    notice(late, due_in=-1)
    payment(late, "100")
    payment(overpaid, "650")
    payment(paid)
    html = markup(desk.get(MEMBERS))
    cells = [cell.partition("</td>")[0] for cell in html.split('<td class="field-balance">')[1:]]
    for cell in ('<span class="late">€500 left, overdue</span>', "€600 left", "€50 overpaid", "Nothing owed"):
        assert cells.count(cell) == 1
    assert list(desk.get(MEMBERS, {"fees": "unpaid"}).context["cl"].result_list) == [late.member, unsent.member]
    assert list(desk.get(MEMBERS, {"fees": "overdue"}).context["cl"].result_list) == [late.member]


@pytest.mark.parametrize("query", ["?fees=unpaid", "?fees=overdue&status__exact=active"])
def test_a_list_of_debtors_leads_to_the_reminder_and_to_no_letter_that_other_staff_would_see(desk, query):
    late = fee()
    notice(late, due_in=-1)
    for ticks in ({}, {"_selected_action": late.member_id}, {"_selected_action": late.member_id, "select_across": 1}):
        page = desk.post(MEMBERS + query, {"action": "write", "index": 0, **ticks}, follow=True)
        assert not Mailing.objects.exists()
        assert reverse("admin:fees-remind", args=[late.year]) in page.text
    desk.post(reverse("admin:members_mailing_add") + query, {"subject_lt": "Skola", "text_lt": "Sumokėkite."})
    assert not Mailing.objects.filter(members=late.member).exists()


def test_a_members_overview_shows_its_balance_and_notices(desk):
    yearly = fee()
    fee(yearly.member, "150", kind="debt", year=yearly.year - 5)
    sent = notice(yearly)
    payment(yearly, "100")
    html = markup(desk.get(f"{MEMBERS}{yearly.member_id}/"))
    assert '<span class="number">€650</span>' in html
    assert reverse("admin:fees-notice-pdf", args=[sent.pk]) in html


def test_other_staff_see_no_fees_in_the_register_and_pay_no_queries_for_them(desk):
    yearly = fee(amount="777")
    number = notice(yearly, due_in=-1).number
    SavedFilter.objects.create(page="members.member", name="Debtors", query="fees=unpaid", saved_by=factories.person())
    assert "Debtors" in markup(desk.get(MEMBERS))
    desk.post(f"{MEMBERS}export/?fees=unpaid", {"what": "members", "words": "people", "ending": "csv"})
    assert Transfer.objects.get().details == ""

    desk.force_login(factories.person(is_staff=True, language="en", desk_areas=["members"]))
    with CaptureQueriesContext(connection) as captured:
        start_pages = ("/admin/", "/admin/?show=housekeeping")
        for url in (MEMBERS, f"{MEMBERS}{yearly.member_id}/", *start_pages, f"/admin/search/?q={number}"):
            html = markup(desk.get(url))
            assert not [word for word in ("€777", "Debtors", "/admin/fees/", "/members/fee/") if word in html]
    assert not [query["sql"] for query in captured if '"members_fee' in query["sql"]]
    assert desk.get(MEMBERS, {"fees": "unpaid"}).status_code == 400


def test_the_start_page_follows_a_years_fees_from_proposal_to_payment(desk):
    year = timezone.localdate().year
    members = [factories.member(), factories.member()]
    assert [url for url, _line in to_dos(desk)] == [reverse("admin:fees-propose", args=[year])]
    assert "Calculate…" in markup(desk.get("/admin/"))
    late, due = fee(members[0]), fee(members[1], "300")
    assert to_dos(desk) == [(reverse("admin:fees-notices", args=[year]), "2 members · €900")]
    notice(late, due_in=-1)
    notice(due)
    payment(late, "100")
    reminder = [(reverse("admin:fees-remind", args=[year]), "1 member · €500")]
    assert to_dos(desk) == reminder
    html = markup(desk.get("/admin/"))
    assert "€800" in html
    assert "1 of 2 overdue" in html

    Fee.objects.update(reminded_at=timezone.now())
    assert to_dos(desk) == []
    Fee.objects.update(reminded_at=timezone.now() - PAUSE_AFTER_REMINDER)
    assert to_dos(desk) == reminder
    payment(late, "500")
    Member.objects.filter(pk=due.member_id).update(status="former")
    assert [url for url, _line in to_dos(desk)] == [reverse("admin:members_fee_overview", args=[due.pk])]


def test_a_former_members_overdue_fees_are_housekeeping_that_names_each_year(desk):
    expelled = factories.member("Alfa")
    for fields in ({"year": 2024, "kind": "entry"}, {"year": 2024}, {"year": 2025}):
        notice(fee(expelled, **fields), due_in=-400)
    Member.objects.update(status="former")
    [section] = desk.get("/admin/?show=housekeeping").context["sections"]
    assert desk_pages.shown(section.items) == [
        ("Collect or waive the fee of Alfa (2024)", "Entry fee · Former member"),
        ("Collect or waive the fee of Alfa (2024)", "Membership fee for 2024 · Former member"),
        ("Collect or waive the fee of Alfa (2025)", "Membership fee for 2025 · Former member"),
    ]


def test_the_start_page_adds_up_what_the_reminders_would_ask_for(desk):
    late, reminded, in_time = fee(), fee(), fee()
    notice(late, due_in=-1)
    notice(reminded, due_in=-1)
    notice(in_time)
    notice(fee(late.member, "30", kind="entry"))
    fee(late.member, "4", kind="debt", year=late.year - 2)
    fee(late.member, "5000", year=late.year + 1)
    Fee.objects.filter(pk=reminded.pk).update(reminded_at=timezone.now())
    assert sums_to_remind_of() == [debtor.left_to_pay for debtor in debtors(fees_not_reminded_lately())] == [634]


def test_a_new_members_fee_does_not_pass_for_the_years_proposal(desk):
    today = timezone.localdate()
    payment(fee(factories.member(joined_on=today)))
    assert to_dos(desk) == []
    factories.member()
    assert [url for url, _line in to_dos(desk)] == [reverse("admin:fees-propose", args=[today.year])]


def test_the_fees_are_to_be_calculated_until_every_member_has_one(desk):
    early = fee()
    payment(early)
    other = factories.member()
    assert [url for url, _line in to_dos(desk)] == [reverse("admin:fees-propose", args=[early.year])]
    fee(other, "0")
    assert to_dos(desk) == []


def test_the_preview_of_a_years_notices_names_those_who_owe_for_an_earlier_year(desk):
    owing, settled = fee(factories.member("Alfa")), fee(factories.member("Beta"))
    fee(owing.member, year=owing.year - 1)
    payment(fee(settled.member, year=owing.year - 1))
    page = markup(desk.get(reverse("admin:fees-notices", args=[owing.year])))
    assert "still owe for an earlier year, which the new notices do not include: Alfa." in page


def test_the_search_finds_a_fee_by_its_invoice_for_those_who_see_fees(desk):
    url = reverse("admin:members_fee_overview", args=[fee(invoice_number="KLA-2026-017").pk])
    assert url in desk.get("/admin/search/?q=kla-2026-017").text
    assert url not in desk.get("/admin/search/?q=kla-2026-018").text
    desk.force_login(factories.person(is_staff=True, desk_areas=["members"]))
    assert url not in desk.get("/admin/search/?q=kla-2026-017").text


def test_a_years_item_is_snoozed_as_a_whole(desk):
    yearly = fee()
    until = timezone.localdate() + timedelta(days=3)
    desk.post(reverse("admin:snooze"), {"source": "fees-to-send", "record": yearly.year, "until": until})
    fee()
    forget_snoozed()
    assert to_dos(desk) == []


@pytest.mark.parametrize(
    ("typed", "is_found"),
    [("MP-2027-001", True), ("mp 2027 1", True), ("2027001", True), ("MP-2027-003", False), ("2027", False)],
)
def test_the_search_finds_a_fee_by_the_number_of_any_of_its_notices(desk, typed, is_found):
    yearly = fee(year=2027)
    notice(yearly)
    notice(yearly)
    html = markup(desk.get(reverse("admin:search"), {"q": typed}))
    assert (reverse("admin:members_fee_overview", args=[yearly.pk]) in html) == is_found
