"""Tests of the yearly report: its figures, links to records, and PDF and workbook exports."""

from datetime import date
from io import BytesIO

import pytest
from django.urls import reverse
from django.utils import timezone
from lxml import html
from openpyxl import load_workbook
from pypdf import PdfReader

from applications.workflow import voting
from cluster_portal.identity.models import Identity
from cluster_portal.reports.tables import YEAR, summary_figure_rows
from members.models import MembershipStep
from tests.support import factories
from tests.support.members.steps import apply_step_by_kind
from tests.support.reports import numbers

pytestmark = pytest.mark.django_db


def counted(year: int) -> dict[str, list]:
    """Return the values of the year's figures that are not zero, by label."""
    return {row.label: list(row.values) for row in summary_figure_rows(year) if any(row.values)}


def test_the_board_reads_who_joined_who_left_and_the_figures_that_are_not_zero():
    last = timezone.localdate().year - 1
    factories.member("Alfa", joined_on=date(last - 1, 5, 1))
    gone = factories.member("Beta", joined_on=date(last, 1, 10), status="former", kind="institution")
    MembershipStep.objects.create(member=gone, kind="end", day=date(last, 3, 31), joined_on=gone.joined_on)
    back = factories.member("Gama", joined_on=date(last, 12, 1))
    MembershipStep.objects.create(member=back, kind="end", day=date(last, 2, 5), joined_on=date(last - 3, 1, 1))
    assert numbers(YEAR, last) == {
        "joined": {"Beta": [f"{last}-01-10"], "Gama": [f"{last}-12-01"]},
        "left": {"Beta": [f"{last}-03-31"], "Gama": [f"{last}-02-05"]},
    }
    assert counted(last) == {"Priimta narių": [2], "Pasibaigusios narystės": [2], "Nariai": [2]}


def test_what_was_undone_or_came_later_changes_no_figure_of_a_year():
    last = timezone.localdate().year - 1
    member = factories.member("Alfa", joined_on=date(last - 1, 5, 1))
    apply_step_by_kind(member, "end", day=date(last, 7, 1), reason="Per klaidą.")
    apply_step_by_kind(member, "readmit", day=date(last, 7, 1))
    factories.member("Alfa UAB", joined_on=date(last - 1, 6, 1), status="merged", merged_into=member)
    # This step comes from the duplicate record, whose membership ended before the merge.
    MembershipStep.objects.create(member=member, kind="end", day=date(last, 3, 1), joined_on=date(last, 2, 1))
    back = factories.member("Beta", joined_on=date(last - 1, 1, 1))
    for kind, day in (("end", date(last, 12, 31)), ("readmit", timezone.localdate())):
        apply_step_by_kind(back, kind, day=day, reason="x")
    before = numbers(YEAR, last - 1)
    assert (list(before["joined"]), counted(last - 1)["Priimta narių"], "left" in before) == (
        ["Beta", "Alfa"],
        [2],
        False,
    )
    found = numbers(YEAR, last)
    assert ("joined" in found, found["left"]) == (False, {"Beta": [f"{last}-12-31"]})
    assert counted(last) == {"Nariai": [1], "Pasibaigusios narystės": [1]}


def test_founders_are_told_by_their_part(applicant, coordinator, founders):
    factories.approved(applicant, coordinator, founders)
    found = numbers(YEAR, timezone.localdate().year)
    assert [*found["participation"].values()] == [[1, 0, 0]] * 3 + [[0, 0, 1]] * 2


def test_a_founder_that_votes_and_then_recuses_itself_took_part_once(applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator)
    for founder in founders:
        if founder != founders[-1]:  # The last founder's vote would decide the ballot.
            voting.cast_vote(application, founder.voter, "for")
        voting.recuse(application, founder.voter, "competitor")
    found = numbers(YEAR, timezone.localdate().year)
    assert [*found["participation"].values()] == [[0, 1, 0]] * len(founders)


@pytest.mark.slow
def test_a_number_leads_to_as_many_records(desk, applicant, coordinator, founders):
    this = timezone.localdate().year
    factories.approved(applicant, coordinator, founders)
    alfa = factories.member("Alfa", joined_on=date(this - 1, 5, 1))
    factories.member("Alfa UAB", joined_on=date(this - 1, 6, 1), status="merged", merged_into=alfa)
    gone = factories.member("Beta", joined_on=date(this - 1, 5, 1), status="former", kind="institution")
    MembershipStep.objects.create(member=gone, kind="end", day=date(this, 1, 1), joined_on=gone.joined_on)
    checked = 0
    for row in [*summary_figure_rows(this), *summary_figure_rows(this - 1)]:
        if row.url.partition("?")[0].endswith("/") and "cl" in (page := desk.get(row.url).context):
            assert (page["cl"].result_count, str(row)) == (row.values[0] or 0, str(row))
            checked += 1
    assert checked >= 10


@pytest.mark.slow
@pytest.mark.parametrize("language", ["lt", "en"])
def test_the_report_is_a_page_a_pdf_and_a_workbook_whose_numbers_lead_on(language, desk, coordinator, founders):
    type(coordinator).objects.filter(pk=coordinator.pk).update(language=language)
    factories.member("=1+1 UAB 漢", joined_on=timezone.localdate(), is_founder=True)
    year = timezone.localdate().year
    page = desk.get(reverse("admin:report-year"), {"year": year})
    tables = page.context["report"].listings()
    for table in tables:
        for row in table.rows:
            if row.url.startswith("/admin/"):
                assert desk.get(row.url).status_code == 200, row  # The list must accept the link's filter.
    document = desk.get(reverse("admin:report-year-pdf", args=[year])).content
    assert [standard for standard in (b"pdfaid:part", b"pdfuaid:part") if standard not in document] == []
    text = "".join(sheet.extract_text() for sheet in PdfReader(BytesIO(document)).pages)
    book = load_workbook(BytesIO(desk.get(reverse("admin:report-year-xlsx", args=[year])).content))
    # Records that begin on the first or the last day of a year may need no caveat.
    caveat = page.context["report"].caveat
    below = [None, caveat] if caveat else []
    for sheet, table in zip(book.worksheets[: len(tables)], tables, strict=True):
        assert " ".join(table.title.split()) in " ".join(text.split())
        assert [cell.value for cell in sheet["A"][1:]] == [row.label for row in table.rows] + below
    labels = [cell for sheet in book.worksheets for cell in sheet["A"][1:] if cell.value]
    assert {cell.data_type for cell in labels} == {"s"}
    assert "=1+1 UAB 漢" in [cell.value for cell in labels]


def test_a_year_without_anything_gives_files_too(desk):
    year = timezone.localdate().year - 9
    Identity.objects.update(formed_on=date(year + 3, 4, 27))
    page = desk.get(reverse("admin:report-year"), {"year": year}).context
    assert (page["report"].is_empty, min(page["years"])) == (True, year + 3)
    for ending in ("pdf", "xlsx"):
        assert desk.get(f"/admin/reports/year/{year}.{ending}").status_code == 200


@pytest.mark.parametrize("year", ["1999", "9999", "²025"])
def test_a_year_that_cannot_be_chosen_is_no_page(desk, year):
    assert desk.get(reverse("admin:report-year"), {"year": year}).status_code in (200, 404)
    if year.isascii():
        assert desk.get(f"/admin/reports/year/{year}.pdf").status_code == 404


@pytest.mark.parametrize(("label", "extension"), [("PDF", "pdf"), ("Excel", "xlsx")])
def test_a_download_is_of_the_year_chosen_beside_its_button(desk, label, extension):
    last = timezone.localdate().year - 1
    address = reverse("admin:report-year")
    [form] = html.fromstring(desk.get(address).text).xpath("//form[.//select[@name='year']]")
    [button] = form.xpath(f".//button[contains(., '{label}')]")
    response = desk.get(address, {"year": last, button.get("name"): button.get("value")})
    assert f"{last}" in response["Content-Disposition"]
    assert response["Content-Disposition"].rstrip('"').endswith(extension)
