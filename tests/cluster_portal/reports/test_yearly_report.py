"""Tests of what the yearly report tells a board, and that its page and its PDF tell the same."""

from datetime import date, datetime, timedelta
from decimal import Decimal
from io import BytesIO

import pytest
from django.contrib.auth.models import AnonymousUser
from django.db.migrations.recorder import MigrationRecorder
from django.utils import timezone, translation
from lxml import html
from openpyxl import load_workbook

from cluster_portal.desk.permissions import DeskArea
from cluster_portal.identity.current import identity
from cluster_portal.identity.models import Identity
from cluster_portal.reports.building import yearly_report
from cluster_portal.reports.models import ReportIntroduction
from cluster_portal.reports.parts import BarChart, Listing, Prose
from cluster_portal.reports.permissions import first_recorded_day
from cluster_portal.reports.tables import summary_figure_rows
from members.desk.merging import merge_members
from members.figures.publishing import publish_totals
from members.models import Fee, Member, MembershipStep, YearlyFigures
from news.models import CallAnswer, Post, Registration
from news.projects.reports import project_rows
from tests.support import factories, pdf
from tests.support.fees import factories as fees

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def year(db, clock):
    """Move the clock to June of the second year after the portal was set up, and return that year."""
    year = first_recorded_day().year + 2
    clock.set_to(noon(year, 6))
    with translation.override("en"):
        yield year


def noon(year: int, month: int) -> datetime:
    return timezone.make_aware(datetime(year, month, 15, 12))


def members(count: int, since: int) -> list:
    return [factories.member(joined_on=date(since, 1, 1)) for _number in range(count)]


def event(start: datetime, present=(), absent=(), **fields) -> Post:
    """Create an event with a registration for each of these members. None stands for a guest."""
    post = factories.event(f"renginys-{Post.objects.count()}", starts_at=start, **fields)
    for attended, people in ((True, present), (False, absent)):
        for member in people:
            Registration.objects.create(post=post, name="Ona Dalyvė", member=member, attended=attended, status="coming")
    return post


def project(day: date, partners) -> Post:
    return factories.project(f"projektas-{Post.objects.count()}", partners, starts_on=day, ends_on=day)


def answer(year: int, given_by, **figures) -> None:
    for member in given_by:
        YearlyFigures.objects.create(member=member, year=year, answered_at=timezone.now(), **figures)
    publish_totals(year)


def parts(year: int, title: str, kind: type, reader=None) -> list:
    """Return the parts of one kind in the chapter with this title."""
    chapters = yearly_report(year, reader or AnonymousUser()).chapters
    return [part for chapter in chapters if chapter.title == title for part in chapter.parts if isinstance(part, kind)]


def table(year: int, title: str, reader=None) -> list[list]:
    [listing] = parts(year, title, Listing, reader)
    return [listing.columns, *([row.label, *row.values] for row in listing.rows)]


def sentences(year: int, title: str, reader=None) -> list[str]:
    return [part.text for part in parts(year, title, Prose, reader)]


@pytest.fixture
def full_year(year):
    """Give every chapter something to say."""
    everybody = members(5, since=year - 3)
    newcomer = factories.member("Naujokė", joined_on=date(year, 2, 1))
    gone = factories.member("Išėjusi", joined_on=date(year - 3, 1, 1), status="former")
    MembershipStep.objects.create(member=gone, kind="end", day=date(year, 3, 1), joined_on=gone.joined_on)
    event(noon(year - 1, 5), everybody[:1])
    event(noon(year, 2), [*everybody[:2], None], title_lt="Suvirinimo mokymai")
    project(date(year, 4, 1), [newcomer])
    fees.fee_settings()
    fees.payment(fees.fee(everybody[0], "1234.50"), "1000")
    answer(year - 1, everybody, employees=10, turnover=Decimal(2_000_000))
    ReportIntroduction.objects.create(year=year, text_lt="Geri **metai**.\n\nAčiū visiems.")
    return everybody


@pytest.mark.parametrize("language", ["lt", "en"])
def test_the_page_and_the_pdf_show_the_same_in_the_same_order(language, client, year, full_year):
    client.force_login(factories.person(is_staff=True, language=language))
    page = html.fromstring(client.get("/admin/reports/year/").text)
    document = client.get(f"/admin/reports/year/{year}.pdf").content
    [title, status, article] = page.xpath("//h1 | //ul[@class='facts'] | //article")

    with translation.override(language):
        cluster = identity().name
        letterhead = cluster + identity().official_name
    sheets = pdf.pages(document)
    printed = ""
    for number, sheet in enumerate(sheets, 1):
        footer = f"{cluster} · {title.text} {number} / {len(sheets)}"
        assert sheet.endswith(footer)
        printed += sheet.removesuffix(footer)
    shown = letterhead + title.text + status.text_content() + article.text_content()
    assert "".join(printed.split()) == "".join(shown.split())

    structure = ["H1", "H2", "H3", "Table", "TR"]
    tags_on_page = [element.tag for element in [title, *article.iter("h2", "h3", "table", "tr")]]
    assert [tag.lower() for tag in pdf.tags(document) if tag in structure] == tags_on_page
    assert pdf.tags(document).count("TH") == len(article.xpath(".//thead//th"))
    descriptions = [element["/Alt"] for element in pdf.elements(document) if element["/S"] == "/Figure"]
    assert descriptions == [cluster, *article.xpath(".//*[@role='img']/@aria-label")]
    assert pdf.links(document) == []
    assert len(article.xpath(".//h2")) == 7


def test_key_figures_stand_beside_the_previous_years(year, full_year):
    report = yearly_report(year, AnonymousUser())
    assert [(one.label, one.number, one.out_of, one.before) for one in report.key_figures] == [
        ("Members", "6", "", f"In {year - 1}: 6"),
        ("Members that took part in something", "3", "of 6", f"In {year - 1}: 1 of 6"),
        ("Event", "1", "", f"In {year - 1}: 1"),
        ("Participants in events", "3", "", f"In {year - 1}: 1"),
    ]
    assert report.status == f"The year is not over: these are the figures as of 15 June {year}."
    assert yearly_report(year - 1, AnonymousUser()).status == f"Prepared on 15 June {year}."


def test_a_zero_is_shown_only_where_the_portal_could_have_counted(year):
    for since in (year - 3, year - 1):
        members(1, since)
    event(noon(year, 2))
    assert table(year, "Compared with the previous year") == [
        [f"{year}", f"{year - 1}"],
        ["Members", 2, 2],
        ["Members admitted", 0, 1],
        ["Events", 1, None],
    ]
    # The portal was set up in the course of the year before this one.
    assert table(year - 1, "Compared with the previous year")[2] == ["Members admitted", 1, None]
    Identity.objects.update(formed_on=date(year, 1, 1))
    assert table(year, "In figures") == [[f"{year}"], ["Members", 2], ["Events", 1]]
    assert parts(year, "Members", BarChart) == []


def test_the_charts_say_their_numbers_and_invent_none(year):
    [member] = members(1, since=year - 2)
    members(3, since=year)
    event(noon(year, 2), [member, None], absent=[member])
    event(noon(year, 2), [None])
    event(noon(year, 3), absent=[member])
    event(noon(year, 4), [member], cancelled_at=noon(year, 1))
    event(noon(year - 3, 2), [None])
    [growth] = parts(year, "Members", BarChart)
    assert growth.description == f"Bar chart. {year - 2}: 1; {year - 1}: 1; {year}: 4."
    assert [bar.height for bar in growth.bars] == [30, 30, 120]
    [months] = parts(year, "Events", BarChart)
    assert months.description == "Bar chart. January: 0; February: 3; March: not on record; April: 0; May: 0; June: 0."
    assert [row[1:] for row in table(year, "Events")[1:]] == [
        ["15 February", 2],
        ["15 February", 1],
        ["15 March", None],
    ]
    assert parts(year - 3, "Events", BarChart) == []
    for month in (3, 5):
        event(noon(year - 3, month), head_count=9)
    [before_the_portal] = parts(year - 3, "Events", BarChart)
    assert [point.value for point in before_the_portal.points] == [None, 1, 9, None, 9, *[None] * 7]
    assert yearly_report(year - 3, AnonymousUser()).caveat.startswith("The portal has kept full records since")
    assert (before_the_portal.caveat, months.caveat) == ("", "")


def test_a_later_report_has_a_caveat_only_at_the_chart_that_reaches_back_before_the_portal(year):
    members(1, since=year - 4)
    [growth] = parts(year, "Members", BarChart)
    assert growth.caveat.startswith("Fully recorded since")
    assert yearly_report(year, AnonymousUser()).caveat == ""


def test_the_first_report_says_once_since_when_the_records_are_full(client, year, monkeypatch):
    monkeypatch.setattr("cluster_portal.reports.coverage.first_recorded_day", lambda: date(year, 6, 1))
    caveat = f"The portal has kept full records since 1 June {year}. Figures for earlier times may be incomplete."
    [came] = members(1, since=year - 3)
    members(1, since=year - 1)
    event(noon(year, 4), [came, None])
    client.force_login(factories.person(is_staff=True, language="en"))

    page = client.get("/admin/reports/year/")
    assert caveat in page.text
    assert sentences(year, "Members")[0].startswith("At least 1 of 2 members took part")
    assert parts(year, "Events", BarChart) == []
    printed = pdf.text(client.get(f"/admin/reports/year/{year}.pdf").content)
    assert " ".join(printed.split()).count("since 1 June") == page.text.count("since 1 June") == 1
    book = load_workbook(BytesIO(client.get(f"/admin/reports/year/{year}.xlsx").content))
    assert {list(sheet.values)[-1][0] for sheet in book} == {caveat}


def test_records_are_full_only_since_the_upgrade_that_brought_events_and_a_demo_lacks_none(year):
    MigrationRecorder.Migration.objects.filter(app="news", name__gte="0004").update(applied=noon(year, 3))
    event(noon(year, 4))
    assert f"full records since 15 March {year}." in yearly_report(year, AnonymousUser()).caveat
    factories.person(is_demo=True)
    assert yearly_report(year, AnonymousUser()).caveat == ""


def test_a_year_that_lacks_undated_members_says_so_and_is_not_compared_at_the_top(client, year, monkeypatch):
    monkeypatch.setattr("cluster_portal.reports.coverage.first_recorded_day", lambda: date(year, 6, 1))
    members(1, since=year - 3)
    undated = factories.member(joined_on=None, created_at=noon(year, 6))
    client.force_login(factories.person(is_staff=True, language="en"))
    caveat = f"Members without a joining date (1) are not counted in {year - 1}."

    page = client.get("/admin/reports/year/")
    assert [(one.number, one.before) for one in page.context["report"].key_figures] == [("2", "")]
    assert caveat in page.text
    assert f"/admin/members/member/{undated.pk}/change/" in page.text
    assert parts(year, "Members", BarChart) == []
    [last_years] = yearly_report(year - 1, AnonymousUser()).key_figures
    assert last_years.caveat == caveat
    assert sentences(year - 1, "Members") == []


def test_in_january_it_opens_on_the_last_year_if_the_portal_was_in_use_then(client, coordinator, year, clock):
    def opened(url: str, now: datetime) -> int:
        clock.set_to(now)
        client.force_login(coordinator)
        return client.get(url).context["year"]

    assert opened("/admin/reports/year/", noon(year - 2, 1)) == year - 2
    assert opened("/admin/reports/year/", noon(year, 1)) == year - 1
    assert opened(f"/admin/reports/year/?year={year}", noon(year, 1)) == year
    assert opened("/admin/reports/year/", noon(year, 2)) == year


@pytest.mark.parametrize(("years_back", "opening"), [([0], "At least 1"), ([0, 1], "At least 1"), ([1], "1")])
def test_a_head_count_makes_the_members_that_took_part_a_lower_limit_and_is_told_once(
    client, year, years_back, opening
):
    came = members(2, since=year - 3)[:1]
    for back in (0, 1):
        event(noon(year - back, 4), came, head_count=30 if back in years_back else None)
    client.force_login(factories.person(is_staff=True, language="en"))
    page = client.get("/admin/reports/year/")
    assert sentences(year, "Members")[0].startswith(f"{opening} of 2 members")
    assert page.text.count("more members may have taken part") == 1
    assert "more members may have taken part" in page.context["report"].caveat
    assert page.context["report"].key_figures[1].before == ""


@pytest.mark.parametrize("has_registrations", [False, True])
def test_an_event_without_ticks_makes_those_who_took_part_a_lower_limit(year, has_registrations):
    came, unticked = members(2, since=year - 3)
    event(noon(year, 2), [came])
    forgotten = event(noon(year, 3), absent=[unticked] * has_registrations)
    report = yearly_report(year, AnonymousUser())
    assert sentences(year, "Members")[0].startswith("At least 1 of 2 members")
    assert [figure.at_least for figure in report.key_figures] == ["", "At least", "", "At least"]
    [comparison] = report.chapters[-1].parts
    assert [row.label for row in comparison.rows if row.caveat == f"In {year} there may have been more."] == [
        "Members that took part in something",
        "Participants in events",
        "Members that took part in events",
    ]
    assert report.caveat.count("Attendance at some events was not recorded") == 1

    Post.objects.filter(pk=forgotten.pk).update(cancelled_at=timezone.now())
    assert sentences(year, "Members")[0].startswith("1 of 2 members (50%)")
    assert yearly_report(year, AnonymousUser()).caveat == ""


def test_a_head_count_includes_those_who_are_ticked_and_a_whole_year_has_no_caveat(year):
    event(noon(year, 2), [None], head_count=30)
    event(noon(year, 3), [None, None], head_count=1)
    assert [row[2] for row in table(year, "Events")[1:]] == [30, 2]
    report = yearly_report(year, AnonymousUser())
    assert [(figure.number, figure.caveat) for figure in report.key_figures] == [("2", ""), ("32", "")]


def test_a_member_took_part_if_it_came_answered_or_joined_a_project(year):
    came, answered, partner, absent, written_about, last_year = members(6, since=year - 3)
    event(noon(year, 2), [came, came], absent=[absent])
    event(noon(year - 1, 12), [last_year])
    project(date(year, 1, 1), [partner, came])
    call = factories.call()
    CallAnswer.objects.create(post=call, member=answered, changed_at=noon(year, 1))
    CallAnswer.objects.create(post=call, member=absent, changed_at=noon(year, 1), is_withdrawn=True)
    Post.objects.create(slug="a", title_lt="A", member=written_about, status="published", published_at=noon(year, 1))
    assert sentences(year, "Members")[0].startswith("3 of 6 members (50%) took part")


def test_a_project_of_three_years_is_in_those_three_reports_through_a_merge_and_a_departure(year, coordinator, desk):
    alfa, duplicate, leaver = (factories.member(name, joined_on=date(year - 6, 1, 1)) for name in ("A", "B", "C"))
    period = {"starts_on": date(year - 3, 12, 31), "ends_on": date(year - 1, 1, 1)}
    factories.project(members=[alfa, duplicate, leaver], **period)
    merge_members(alfa, duplicate, {}, coordinator)
    leaving = {"day": date(year - 1, 3, 1), "reason": "Išeina"}
    assert desk.post(f"/admin/members/member/{leaver.pk}/end/", leaving).status_code == 302

    found = []
    with translation.override("en"):
        for reported in range(year - 4, year + 1):
            figures = {row.label: row.values[0] for row in summary_figure_rows(reported)}
            names = [row.values[1] for row in project_rows(reported)]
            found.append((figures.get("Joint projects"), figures.get("Members that took part in something"), names))
    assert found == [(None, None, []), (1, 2, ["A, C"]), (1, 2, ["A, C"]), (1, 1, ["A, C"]), (0, None, [])]


def test_a_project_counts_once_it_is_published_and_has_begun_and_then_until_it_has_an_end(year):
    factories.project("be-pabaigos", starts_on=date(year - 2, 1, 1), members_only=True)
    factories.project("busimas", starts_on=date(year, 7, 1))
    factories.project("juodrastis", status="draft")
    assert [described.title for described in parts(year, "Joint projects of members", Prose)] == ["Be-pabaigos"]


def test_fees_are_summed_by_their_year_with_earlier_debts_apart(year, coordinator):
    fees.fee_settings()
    fees.payment(fees.fee(amount="600"), "700")
    fees.notice(fees.fee(amount="300.50"))
    fees.payment(fees.fee(amount="100", kind=Fee.Reason.ENTRY), "40")
    fees.fee(amount="0")
    fees.payment(fees.fee(amount="500", year=year - 1), "450")
    fees.fee(amount="7", kind=Fee.Reason.DEBT)
    fees.fee(amount="9000", year=year + 1)
    assert table(year, "Fees", coordinator) == [
        [f"{year}", f"{year - 1}"],
        ["Charged", Decimal("1000.50"), 500],
        ["of which entry fees", 100, 0],
        ["Received so far", 640, 450],
        ["Still owed", Decimal("360.50"), 50],
    ]
    assert sentences(year, "Fees", coordinator) == [
        f"Of what is still owed for {year}, no notice has been sent yet for €60.",
        "All earlier debts together come to €57.",
    ]


@pytest.mark.parametrize("sees_fees", [True, False])
def test_only_the_staff_of_fees_get_them_in_any_form(sees_fees, client, year, full_year):
    areas = [area for area in DeskArea.values if sees_fees or area != DeskArea.FEES]
    client.force_login(factories.person(is_staff=True, desk_areas=areas, language="en"))
    book = load_workbook(BytesIO(client.get(f"/admin/reports/year/{year}.xlsx").content))
    found = [
        "€1,234.50" in client.get("/admin/reports/year/").text,
        "€1,234.50" in pdf.text(client.get(f"/admin/reports/year/{year}.pdf").content),
        any(cell.value == 1234.5 and "€" in cell.number_format for sheet in book for row in sheet for cell in row),
    ]
    assert found == [sees_fees] * 3


def test_totals_need_four_answers_and_say_when_the_years_differ_in_them(year):
    title = "Members’ figures in total"
    everybody = members(5, since=year - 3)
    answer(year, everybody[:3], employees=1)
    assert parts(year, title, Listing) == []
    answer(year - 1, everybody[:4], employees=10, turnover=Decimal(5))
    answer(year - 2, everybody[:4], employees=8)
    assert table(year, title) == [
        [f"{year - 1}", f"{year - 2}"],
        ["Employees", 40, 32],
        ["members that answered", 4, 4],
        ["Turnover", 20, None],
        ["members that answered", 4, ""],
    ]
    assert sentences(year, title) == [f"There are no totals for {year} yet, so these are for {year - 1}."]
    YearlyFigures.objects.filter(year=year - 2, member=everybody[0]).update(member=everybody[4])
    publish_totals(year - 2, corrected=["employees"])
    [warning] = sentences(year - 1, title)
    assert warning.startswith("The members that answered differ")


def former_member(joined_on: date, left_on: date, **fields) -> Member:
    member = factories.member(joined_on=joined_on, status="former", **fields)
    MembershipStep.objects.create(member=member, kind="end", day=left_on, joined_on=joined_on)
    return member


def test_the_sum_of_employees_is_that_of_the_members_which_the_report_lists(year):
    for status in ("active", "active", "suspended"):
        factories.member(joined_on=date(year - 3, 1, 1), employees=100, status=status)
    factories.member(joined_on=date(year, 1, 4), employees=7)
    former_member(date(year - 3, 1, 1), date(year, 1, 8), employees=50)
    [public_sum] = parts(year - 1, "Members’ figures in total", Prose)
    assert public_sum.text.endswith(": 350.")
    assert public_sum.line.endswith("4 of 4.")


def test_a_firm_that_was_no_member_in_the_year_is_not_among_the_members_that_took_part(year):
    firms = [
        factories.member("Alfa", joined_on=date(year - 3, 1, 1)),
        former_member(date(year - 3, 1, 1), date(year - 1, 9, 1), name="Beta"),
        former_member(date(year - 3, 1, 1), date(year - 2, 12, 20)),
        factories.member(joined_on=date(year, 1, 4)),
    ]
    event(noon(year - 1, 2), firms)
    project(date(year - 1, 3, 1), firms)
    figures = {row.label: row.values for row in summary_figure_rows(year - 1)}
    assert (figures["Participants in events"], figures["Members that took part in events"]) == ([4], [2])
    [described] = parts(year - 1, "Joint projects of members", Prose)
    assert described.line == f"Period: 1 March {year - 1} · Members that took part: Alfa, Beta"


def test_the_public_sum_of_employees_stands_in_for_their_total_in_the_last_two_reports(year):
    title = "Members’ figures in total"
    everybody = members(5, since=year - 3)
    Member.objects.filter(pk__in=[member.pk for member in everybody[:3]]).update(employees=400)
    [public_sum] = parts(year - 1, title, Prose)
    assert public_sum.text == "Employees, as stated on the members’ public pages: 1,200."
    assert public_sum.line.startswith(f"These are not the members’ answers for {year - 1}")
    assert public_sum.line.endswith("states a number: 3 of 5.")
    assert sentences(year - 2, title) == []
    Member.objects.update(employees=400)
    answer(year, everybody, turnover=Decimal(5))
    assert sentences(year, title) == ["Employees, as stated on the members’ public pages: 2,000."]


def test_it_names_no_applicant_debtor_participant_or_vote(client, year, applicant, coordinator, founders):
    application = factories.approved(applicant, coordinator, founders)
    members(30, since=year - 1)
    debtor = factories.member("Skolininkė", joined_on=date(year - 1, 1, 1))
    fees.fee_settings()
    fees.notice(fees.fee(debtor), due_in=-10)
    event(noon(year, 2), [debtor], title_lt="Suvirinimo mokymai")
    client.force_login(coordinator)
    printed = pdf.text(client.get(f"/admin/reports/year/{year}.pdf").content)
    names = [application.name, debtor.name, "Ona Dalyvė", "Balsavo", "Suvirinimo mokymai", "Liko sumokėti"]
    assert [name for name in names if name in printed] == ["Suvirinimo mokymai", "Liko sumokėti"]


def test_the_page_asks_the_same_however_much_there_is(
    client, coordinator, year, full_year, django_assert_num_queries, django_assert_max_num_queries
):
    client.force_login(coordinator)
    with django_assert_max_num_queries(62) as few:
        client.get("/admin/reports/year/")
    expected = len(few)
    for days, member in enumerate(members(3, since=year)):
        event(noon(year, 3) + timedelta(days=days), [member])
        project(date(year, 5, 1), [member])
        fees.fee(member)
    with django_assert_num_queries(expected):
        client.get("/admin/reports/year/")


def test_the_members_without_a_joining_date_are_named_so_that_the_numbers_add_up(client, year, monkeypatch):
    monkeypatch.setattr("cluster_portal.reports.coverage.first_recorded_day", lambda: date(year - 2, 6, 1))
    members(1, since=year - 3)
    factories.member("Alfa", joined_on=None)
    gone = factories.member("Beta", joined_on=None, status="former")
    Member.objects.update(created_at=noon(year, 1))
    gone.steps.create(kind="end", day=date(year, 3, 1))
    client.force_login(factories.person(is_staff=True, language="en"))
    page = client.get("/admin/reports/year/")
    assert "Entered without a joining date (2)" in page.text
    assert "This concerns: Alfa, Beta." in page.text
    assert f"/admin/members/member/{gone.pk}/change/" in page.text
