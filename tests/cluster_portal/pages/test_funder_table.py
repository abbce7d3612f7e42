"""Tests of the workbook for a funder."""

from datetime import date, datetime
from io import BytesIO

import pytest
from openpyxl import load_workbook

from members.figures.publishing import publish_totals, withdraw_totals
from members.models import Municipality, Transfer
from tests.support import factories
from tests.support.figures.factories import FUNDER, WORKBOOK, YEAR, answer, member

pytestmark = pytest.mark.django_db


def sheet(desk, url=WORKBOOK):
    [only] = load_workbook(BytesIO(desk.get(url).content)).worksheets
    return only


def rows(desk, url=WORKBOOK) -> list[tuple]:
    """Return the rows between the headings and the closing note."""
    return list(sheet(desk, url).values)[3:-2]


def test_a_row_describes_a_member_in_the_chosen_year_and_the_download_is_logged(desk, coordinator):
    place = Municipality.objects.first()
    alfa = member("Alfa", legal_name="UAB „Alfa“", company_code="121215434", municipality=place)
    answer(alfa, year=YEAR - 1, size_class="small", activity_code="01.11")
    answer(alfa, year=YEAR + 1, size_class="large")
    member("Vėlesnis", joined_on=date(YEAR + 1, 1, 1))
    factories.project("ilgas", [alfa], starts_on=date(YEAR - 2, 6, 1))
    factories.project("baigtas", [alfa], starts_on=date(YEAR - 2, 6, 1), ends_on=date(YEAR - 1, 12, 31))

    joined = datetime.fromisoformat(f"{YEAR - 3}-05-01")
    assert rows(desk) == [("UAB „Alfa“", "121215434", "Įmonė", place.name, joined, 3, "Maža", "01.11", 1)]
    logged = Transfer.objects.get()
    assert logged.person == coordinator
    assert logged.rows == 1


def test_the_workbook_has_the_members_of_the_official_list_and_says_what_it_lacks(desk):
    member("Alfa")
    member("Be datos", joined_on=None)
    assert [row[0] for row in rows(desk)] == ["Alfa"]
    *_rows, (note, *_empty) = sheet(desk).values
    for text in (note, desk.get(FUNDER).text):
        assert "įstojimo data nežinoma (1)" in text
        assert f"{YEAR} m. bendros sumos nepaskelbtos." in text


def test_only_full_years_of_membership_count(desk, coordinator, clock):
    member(joined_on=date(2024, 5, 1))
    clock.set(2027, 4, 30)
    desk.force_login(coordinator)
    assert rows(desk, "/admin/reports/funder.xlsx?year=2027")[0][5] == 2


def test_a_college_has_no_size_and_its_name_is_no_formula(desk):
    answer(member("=1+1", kind="institution"), size_class="small")
    cells = sheet(desk)[4]
    assert cells[0].data_type == "s"
    assert not cells[6].value


def test_only_published_totals_follow_the_rows_and_no_members_figure_is_anywhere(desk):
    answers = [
        answer(employees=7001 + step, turnover=910_001 + step, exports=520_001 + step, research=33_001 + step)
        for step in range(4)
    ]
    assert len(rows(desk)) == 4

    publish_totals(YEAR)
    assert [row[1:3] for row in rows(desk)[6:]] == [(28_000, 4), (3_600_000, 4), (2_100_000, 4), (130_000, 4)]
    text = "".join(str(list(sheet(desk).values)).replace("\\xa0", "").split())
    assert [value for figures in answers for value in figures.known.values() if str(value) in text] == []

    withdraw_totals(YEAR)
    assert len(rows(desk)) == 4
