"""Tests of the report "List of members"."""

from datetime import date, timedelta
from io import BytesIO

import pytest
from django.utils import timezone
from openpyxl import load_workbook

from cluster_portal.identity.current import identity
from cluster_portal.reports.documents import render_report_pdf
from cluster_portal.reports.permissions import first_recorded_day
from members.desk import reports
from members.desk.list_report import list_of_members
from members.models import Member
from tests.support import factories, pdf
from tests.support.markup import markup
from tests.support.members.register import remove
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db
URL = "/admin/reports/members/"
JOINED = date(2021, 3, 1)
YEAR_END = date(2024, 12, 31)


def member_with_history(name: str, *steps: str, **facts):
    member = factories.member(name, **{"joined_on": JOINED, **facts})
    for step in steps:
        kind, day = step.split()
        apply_step_by_kind(member, kind, day=date.fromisoformat(day))
    return member


def test_the_list_has_that_days_memberships_and_agrees_with_the_yearly_report(desk):
    member_with_history("Suspended", "suspend 2024-12-31", "return 2025-01-01")
    member_with_history("Suspended earlier", "suspend 2024-02-01", "return 2024-12-31")
    member_with_history("Suspended later", "suspend 2025-01-01")
    member_with_history("Left", "end 2024-12-31")
    member_with_history("Left later", "suspend 2024-02-01", "end 2025-01-01")
    member_with_history("Away", "end 2024-05-01", "readmit 2025-05-01")
    member_with_history("Returned", "suspend 2022-01-01", "end 2023-01-01", "readmit 2024-06-01")
    member_with_history("Returned later", "end 2025-02-01", "readmit 2025-06-01")
    member_with_history("Undone", "suspend 2024-02-01", "end 2024-05-01", "readmit 2024-05-01")
    member_with_history("New", joined_on=date(2025, 1, 1))
    remove(desk, member_with_history("Mistake", "end 2025-02-01"))

    [listing] = list_of_members(YEAR_END).listings()
    assert [(row.label, row.values[-1], bool(row.caveat)) for row in listing.rows] == [
        ("Left later", JOINED, True),
        ("Returned", date(2024, 6, 1), False),
        ("Returned later", JOINED, False),
        ("Suspended", JOINED, True),
        ("Suspended earlier", JOINED, False),
        ("Suspended later", JOINED, False),
        ("Undone", JOINED, False),
    ]
    assert reports.figures(2024)[0].values == [len(listing.rows)]


def test_the_page_and_both_files_have_the_facts_and_name_no_people(desk):
    facts = {"company_code": "300000001", "contact_name": "Ona Onaitė", "contact_email": "ona@example.org"}
    member_with_history("Alfa", "suspend 2024-02-01", legal_name="=Alfa, UAB", **facts)
    member_with_history("Beta", joined_on=None)
    query = {"day": YEAR_END, "language": "en"}
    shown = markup(desk.get(URL, query))
    printed = pdf.text(desk.get(URL, {**query, "download": "pdf"}).content)
    sheet = load_workbook(BytesIO(desk.get(URL, {**query, "download": "xlsx"}).content)).worksheets[0]
    cells = str(list(sheet.values))

    assert "2024 m. gruodžio 31 d. narių sąrašas" in " ".join(shown.split())
    assert f"<li>{identity().name_lt}</li>" in shown
    for text in (shown, printed, cells):
        assert all(fact in text for fact in ("=Alfa, UAB", "300000001", ": Beta."))
        assert "Onaitė" not in text
        assert "ona@" not in text
    for text in (printed, cells):
        assert "List of members on 31 December 2024" in text
        assert "Number of members: 1" in text
        assert "(1) are not counted" in text
        assert "Suspended on that day" in text
        assert "Figures for earlier times may be incomplete." in text
        assert identity().name_en in text
    assert "signature" in printed
    assert (sheet["A6"].data_type, sheet["E6"].value.date()) == ("s", JOINED)


def test_todays_list_has_a_member_without_a_day_of_joining(desk):
    member_with_history("Beta", joined_on=None)
    [listing] = desk.get(URL).context["report"].listings()
    assert [(row.label, row.values[-1]) for row in listing.rows] == [("Beta", None)]


def test_only_a_list_from_before_the_portals_records_says_that_it_may_be_incomplete():
    began = first_recorded_day()
    assert "neišsamūs" in list_of_members(began - timedelta(days=1)).chapters[0].notes[-1]
    assert "neišsamūs" not in list_of_members(began).chapters[0].notes[-1]


@pytest.mark.parametrize("day", ["", "2024-02-30", "0001-01-01", "9999-12-31"])
def test_a_day_that_has_not_been_gives_no_list(desk, day):
    page = desk.get(URL, {"day": day, "download": "pdf"})
    assert page.context["form"].errors["day"][0] in page.text
    assert "report" not in page.context


def test_the_pdf_numbers_its_rows_and_its_signature_shares_a_page_with_the_last_one():
    pages_seen = set()
    for number in range(1, 36):
        member_with_history(f"Narys {number:02}")
        pages = pdf.pages(render_report_pdf(list_of_members(YEAR_END)))
        assert f"{number}. Narys {number:02}" in pages[-1]
        assert "parašas" in pages[-1]
        pages_seen.add(len(pages))
    assert pages_seen == {1, 2}


def test_a_member_that_was_renamed_since_that_day_has_its_former_name_too():
    member = member_with_history("Alfa", "suspend 2024-02-01", legal_name="UAB Alfa")
    Member.objects.update(legal_name="UAB Alfa grpė")
    Member.objects.update(legal_name="UAB Alfa grupė", mistaken_names=["UAB Alfa grpė"])
    [row] = list_of_members(YEAR_END).listings()[0].rows
    assert row.label == "UAB Alfa grupė"
    assert row.caveat == "Tą dieną narystė buvo sustabdyta. Ankstesnis pavadinimas: UAB Alfa"

    renamed_on = timezone.localdate(member.events.latest("pgh_id").pgh_created_at)
    Member.objects.update(mistaken_names=[])
    [row] = list_of_members(renamed_on + timedelta(days=1)).listings()[0].rows
    assert row.caveat == "Tą dieną narystė buvo sustabdyta"
