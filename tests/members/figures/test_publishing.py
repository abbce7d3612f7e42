"""Tests that totals leave the desk only as the rounded snapshot which the coordinator has published."""

import re
from datetime import date
from importlib import import_module
from pathlib import Path

import pytest
from django.apps import apps
from django.conf import settings
from django.db.models import F
from django.test import Client

from cluster_portal.identity.models import Identity
from members.desk.merging import merge_members
from members.figures.disclosure import published_totals
from members.figures.publishing import publish_totals
from members.figures.reports import chapter
from members.models import Member, YearlyFigures
from tests.support import factories
from tests.support.figures.factories import PUBLISH, TABLE, WITHDRAW, YEAR, answer, inputs, member
from tests.support.identity.desk import faults, filled_in, page, save
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


@pytest.fixture
def answers():
    """Create five answers, whose rounded totals are 160 employees and €5.1m."""
    return [answer(employees=31, turnover=1_012_345) for _ in range(5)]


@pytest.fixture
def published(answers):
    choose(YEAR)
    return answers


def choose(year):
    cluster = Identity.objects.get()
    cluster.totals_year = year
    cluster.save()


def upgrade():
    # This manager does not publish, just as the previous version did not.
    Identity._base_manager.update(totals_year=YEAR)
    [migration] = Path(settings.BASE_DIR, "members/migrations").glob("*_published_totals.py")
    import_module(f"members.migrations.{migration.stem}").keep_shown_totals(apps, None)


def change(rows, **figures):
    YearlyFigures.objects.filter(pk__in=[row.pk for row in rows]).update(**figures)


def press(desk, path, **ticked):
    return desk.post(path, {"seen": inputs(desk.get(path)).get("seen", ""), **ticked})


def at_home() -> list[str]:
    return re.findall(r"€[\d.,]+m", Client().get("/en/").text)


def in_report() -> list:
    found = chapter(YEAR, None)
    return [row.values[0] for row in found.parts[0].rows if not row.is_detail] if found else []


def test_nothing_outside_the_desk_follows_a_slip_a_late_answer_or_a_leaver(published):
    late = member()
    home = Client().get("/en/").text
    report = chapter(YEAR, None)
    change(published[:1], turnover=3_400_000_000)
    assert at_home() == ["€5.1m"]
    answer(late, turnover=700_000)
    change(published, turnover=None, employees=2)
    assert Client().get("/en/").text == home
    Member.objects.filter(pk__in=[row.member_id for row in published[:3]]).update(status="former")
    Identity.objects.get().save()
    assert (at_home(), chapter(YEAR, None)) == (["€5.1m"], report)


@pytest.mark.lint
def test_only_the_package_of_figures_reads_answers_or_their_live_totals():
    """Anything else that shows a total must take it from `published_totals`."""
    readers = {
        str(path.relative_to(settings.BASE_DIR))
        for package in ("applications", "cluster_portal", "members", "news")
        for path in Path(settings.BASE_DIR, package).rglob("*.py")
        if not {"figures", "migrations", "models"} & set(path.relative_to(settings.BASE_DIR).parts)
        and re.search(
            r"YearlyFigures|yearly_figures|figures_of_year|figures_by_member|calculate_totals", path.read_text()
        )
    }
    # Each of these deals with one member's own figures, unless it says otherwise.
    assert readers == {
        "cluster_portal/pages/for_members/waiting.py",
        "cluster_portal/pages/moving/desk.py",  # It only counts the rows that stay in a trial.
        "members/desk/overview.py",
        "members/fees/yearly_amounts.py",
        "members/privacy/member_tables.py",
        "members/templatetags/yearly_figures.py",
    }


def test_the_coordinator_publishes_what_she_has_seen_and_the_log_says_so(desk, answers):
    assert PUBLISH in desk.get(f"/admin/reports/year/?year={YEAR}").text
    seen = desk.get(PUBLISH)
    assert "5\xa0100\xa0000\xa0€" in markup(seen)
    change(answers[:1], turnover=2_000_000)
    refused = desk.post(PUBLISH, inputs(seen))
    assert in_report() == []
    assert desk.post(PUBLISH, inputs(refused)).url == TABLE
    assert (in_report(), at_home()) == ([160, 6_000_000], [])
    assert PUBLISH not in desk.get(f"/admin/reports/year/?year={YEAR}").text
    assert f"Paskelbtos {YEAR}\xa0m. bendros sumos" in markup(desk.get("/admin/log/"))


def test_the_settings_publish_only_the_numbers_that_their_page_showed(desk, answers):
    change(answers, exports=1000, research=100)
    opened = desk.get(page("texts"))
    assert "eksportas 5\xa0000\xa0€, MTEP 500\xa0€" in opened.text
    assert "€5.1m" in save(desk, "texts", totals_year=YEAR, _preview="home en").text
    change(answers[:1], turnover=2_000_000)
    refused = desk.post(page("texts"), filled_in(opened) | {"totals_year": YEAR})
    assert (list(faults(refused)), in_report()) == (["totals_year"], [])
    desk.post(page("texts"), filled_in(refused))
    assert at_home() == ["€6m"]
    change(answers, turnover=3_000_000)
    assert "€6m" in save(desk, "texts", _preview="home en").text


@pytest.mark.parametrize(("areas", "shown"), [(["members"], []), (["members", "settings"], ["€5.1m"])])
def test_only_staff_who_work_on_settings_put_a_year_on_the_home_page(client, answers, areas, shown):
    client.force_login(factories.person(is_staff=True, desk_areas=areas))
    press(client, PUBLISH, on_home_page="on")
    assert (in_report(), at_home()) == ([160, 5_100_000], shown)


def test_each_total_moves_only_after_four_members_have_changed_that_figure(desk, published):
    for _ in range(4):
        change(published[:3], turnover=F("turnover") + 250_000)
    assert press(desk, PUBLISH).context["step"].has_error("corrected")
    change(published[:4], employees=40)
    press(desk, PUBLISH)
    assert in_report() == [190, 5_100_000]
    answer(turnover=1_000_000)
    press(desk, PUBLISH)
    assert (in_report(), at_home()) == ([190, 9_100_000], ["€9.1m"])


@pytest.mark.parametrize("no_change", ["zero", "undone", "merged", "new key", "year chosen again"])
def test_what_hides_nothing_is_not_a_fourth_change(desk, published, coordinator, settings, no_change):
    change(published[:3], turnover=2_000_000)
    if no_change == "zero":
        answer(turnover=0)
    elif no_change == "undone":
        change(published[3:], turnover=5)
        change(published[3:], turnover=1_012_345)
    elif no_change == "merged":
        merge_members(
            Member.objects.get(pk=member().pk), Member.objects.get(pk=published[4].member_id), {}, coordinator
        )
    elif no_change == "new key":
        settings.SECRET_KEY = "another key"
    choose(None)
    assert at_home() == []
    choose(YEAR)
    assert at_home() == ["€5.1m"]


def test_changes_of_public_numbers_do_not_hide_a_private_one(desk, published):
    for _ in range(3):
        answer(member(employees=10), employees=10)
    answer(employees=50)
    press(desk, PUBLISH)
    assert in_report() == [160, 5_100_000]


def test_a_correction_needs_no_four_changes_but_never_overrides_the_rule(desk, published):
    change(published[:2], turnover=2_000_000, employees=None)
    press(desk, PUBLISH, corrected="turnover")
    assert in_report() == [160, 7_000_000]
    press(desk, PUBLISH, corrected="employees")
    assert (in_report(), at_home()) == ([7_000_000], ["€7m"])
    assert f"Ištaisyta {YEAR}\xa0m. bendrų sumų klaida" in markup(desk.get("/admin/log/"))


def test_withdrawing_always_works_and_is_no_way_round_the_four_changes(desk, published):
    opened = desk.get(WITHDRAW)
    change(published[:1], turnover=2_000_000)
    desk.post(WITHDRAW, inputs(opened))
    assert (in_report(), at_home(), Identity.objects.get().totals_year) == ([], [], None)
    press(desk, PUBLISH)
    choose(YEAR)
    assert (in_report(), at_home()) == ([160], [])


@pytest.mark.parametrize("late", [2_000_000, 3_400_000_000])
def test_a_withdrawn_total_comes_back_unchanged_and_only_if_ticked(desk, published, late):
    answer(turnover=late, employees=late // 10_000)
    press(desk, WITHDRAW)
    assert PUBLISH in desk.get(TABLE).text
    assert press(desk, PUBLISH).context["step"].has_error("restored")
    press(desk, PUBLISH, restored="turnover", on_home_page="on")
    assert (in_report(), at_home()) == ([5_100_000], ["€5.1m"])
    assert "sumų klaida" not in desk.get("/admin/log/").text


def test_a_total_that_is_called_a_mistake_does_not_come_back(desk, published):
    change(published[:2], employees=None, turnover=2_000_000)
    press(desk, PUBLISH, corrected="employees")
    press(desk, WITHDRAW)
    press(desk, PUBLISH, restored="employees")
    press(desk, PUBLISH, restored="turnover", corrected="turnover")
    assert in_report() == []


@pytest.mark.parametrize(
    ("turnover", "is_named"), [(3_400_000_000, True), (34_000_000, True), (3400, True), (3_400_000, False)]
)
def test_the_page_names_a_tenfold_change_even_if_it_prevents_publishing(desk, turnover, is_named):
    for _ in range(4):
        answer(turnover=5_000_000)
    alfa = member("Alfa")
    answer(alfa, YEAR - 1, turnover=3_000_000)
    answer(alfa, turnover=turnover)
    assert ("Alfa" in desk.get(PUBLISH).text) == is_named


def test_the_desk_explains_the_employees_that_the_home_page_shows_unpublished(desk):
    answer(member(employees=482), employees=500)
    assert "482" in Client().get("/en/").text
    assert "nariai nurodo savo viešuose puslapiuose" in markup(desk.get(TABLE))


@pytest.mark.parametrize(("private", "is_told"), [(0, False), (1, True), (4, False)])
def test_the_page_says_what_the_report_shows_in_place_of_a_total_of_employees(desk, private, is_told):
    for stated in [20] * 6 + [None] * private:
        answer(member(employees=stated), employees=30, turnover=1000)
    assert ("ataskaitoje sudedami skaičiai iš viešų narių puslapių" in markup(desk.get(PUBLISH))) == is_told


def test_a_total_of_public_numbers_outlasts_a_departure_but_not_a_number_made_private(desk):
    rows = [answer(member(employees=20), employees=30) for _ in range(6)]
    press(desk, PUBLISH)
    Member.objects.filter(pk=rows[0].member_id).update(status="former")
    assert in_report() == [180]
    Member.objects.filter(pk=rows[1].member_id).update(employees=None)
    assert published_totals(YEAR) == []
    assert "savo puslapyje" in markup(desk.get(TABLE))


@pytest.mark.parametrize(("late", "shown"), [([30] * 3, 120), ([30] * 4, 240), ([180, 3, 3, 3], 120)])
def test_a_total_of_public_numbers_takes_in_only_late_answers_that_hide_each_other(late, shown):
    for answers in ([30] * 4, late):
        for employees in answers:
            answer(member(employees=20), employees=employees)
        publish_totals(YEAR)
    assert in_report() == [shown]


def test_totals_can_be_withdrawn_after_their_year_has_left_the_reports(desk, published):
    Identity.objects.update(formed_on=date(YEAR + 1, 1, 1))
    Member.objects.update(joined_on=None)
    assert f'href="?year={YEAR}"' in desk.get("/admin/figures/").text
    assert WITHDRAW in desk.get(TABLE).text
    assert desk.post(WITHDRAW, follow=True).status_code == 200
    assert (in_report(), at_home()) == ([], [])


def test_the_log_does_not_call_the_totals_withdrawn_while_some_are_still_shown(desk, published):
    change(published[:2], employees=None, turnover=2_000_000)
    press(desk, PUBLISH, corrected=["employees", "turnover"])
    assert "Nebeskelbiamos" not in desk.get("/admin/log/").text
    press(desk, WITHDRAW)
    assert "Nebeskelbiamos" in desk.get("/admin/log/").text


def test_published_totals_go_to_the_home_page_without_calling_a_late_answer_a_mistake(desk, answers):
    press(desk, PUBLISH)
    answer(turnover=2_000_000)
    press(desk, PUBLISH, on_home_page="on")
    assert at_home() == ["€5.1m"]
    press(desk, WITHDRAW)
    change(answers[:1], employees=40)
    assert press(desk, PUBLISH, on_home_page="on").context["step"].has_error("restored")


def test_the_report_reminds_of_exactly_those_totals_that_await_their_first_publication(desk):
    report = f"/admin/reports/year/?year={YEAR}"
    rows = [answer(exports=0) for _ in range(4)]
    assert PUBLISH not in desk.get(report).text
    change(rows, employees=10)
    press(desk, PUBLISH)
    change(rows, turnover=1_000_000)
    assert PUBLISH in desk.get(report).text


def test_a_total_disappears_everywhere_once_public_numbers_could_be_subtracted_from_it(desk, published):
    assert "workforce" in Client().get("/en/").text
    Member.objects.filter(pk__in=[row.member_id for row in published[:2]]).update(employees=31)
    assert in_report() == [5_100_000]
    assert "workforce" not in Client().get("/en/").text
    assert "savo puslapyje" in markup(desk.get(TABLE))


def test_a_year_chosen_too_early_does_not_appear_by_itself():
    choose(YEAR)
    for _ in range(4):
        answer(turnover=500_000)
    assert (in_report(), at_home()) == ([], [])


def test_the_upgrade_keeps_what_the_home_page_shows(desk, answers):
    answer(turnover=95_000_000, exports=5)
    answer(member(status="mistake"), turnover=50_000_000)
    upgrade()
    assert (in_report(), at_home()) == ([160, 100_000_000], ["€100m"])
    change(answers[:3], employees=50)
    press(desk, PUBLISH)
    assert in_report() == [160, 100_000_000]
    change(answers[:4], employees=50)
    press(desk, PUBLISH)
    assert in_report() == [230, 100_000_000]


def test_the_upgrade_keeps_a_workforce_that_includes_members_without_a_public_page(answers):
    Member.objects.filter(pk__in=[row.member_id for row in answers[:2]]).update(employees=31, status="suspended")
    upgrade()
    assert "workforce" in Client().get("/en/").text


def test_three_tiny_late_answers_do_not_hide_a_large_one(desk, published):
    for turnover in (30_000_000, 30_000, 20_000, 10_000):
        answer(turnover=turnover)
    assert "vėliau atsakiusio" in markup(press(desk, PUBLISH))
    assert at_home() == ["€5.1m"]
    answer(turnover=4_000_000)
    answer(turnover=4_000_000)
    press(desk, PUBLISH)
    assert at_home() == ["€43m"]


def test_unchanged_totals_can_be_put_on_the_home_page_later(desk, answers):
    press(desk, PUBLISH)
    assert PUBLISH in desk.get(TABLE).text
    assert press(desk, PUBLISH).context["step"].has_error("on_home_page")
    press(desk, PUBLISH, on_home_page="on")
    assert at_home() == ["€5.1m"]
    assert PUBLISH not in desk.get(TABLE).text


def test_the_settings_warn_of_a_tenfold_change(desk, answers):
    assert "dešimt kartų" not in desk.get(page("texts")).text
    answer(answers[0].member, YEAR - 1, turnover=1000)
    assert "dešimt kartų" in desk.get(page("texts")).text


def test_four_slight_corrections_do_not_hide_a_late_answer(desk, published):
    change(published[:4], turnover=F("turnover") + 1000)
    answer(turnover=20_000_000)
    press(desk, PUBLISH)
    assert at_home() == ["€5.1m"]


def test_the_settings_say_if_a_year_has_totals_only_for_the_report(desk, answers):
    change(answers, employees=None, turnover=None, exports=1000)
    assert "pradžios puslapiui sumų nėra, eksportas" in desk.get(page("texts")).text


def test_the_desk_does_not_send_her_to_the_page_of_a_member_that_has_none(desk):
    for _number in range(4):
        answer(member(employees=30), employees=30)
    gone = answer(member("Išėjęs", status="suspended"), employees=10)
    shown = markup(desk.get(PUBLISH))
    assert "nenurodo darbuotojų skaičiaus: Išėjęs. Buvęs ar sustabdytos narystės narys" in shown
    change([gone], employees=None)
    publish_totals(YEAR)
    assert [total.value for total in published_totals(YEAR)] == [120]


def test_the_desk_names_the_few_members_whose_pages_lack_their_employees(desk):
    for _number in range(5):
        answer(member(employees=30), employees=31)
    for name in ("Naujokas", "Atėjūnas"):
        answer(member(name), employees=10)
    answer(member("Be darbuotojų"), employees=0)
    for path in (TABLE, PUBLISH):
        assert "nenurodo darbuotojų skaičiaus: Atėjūnas, Naujokas. Paprašykite" in markup(desk.get(path))
    publish_totals(YEAR)
    assert published_totals(YEAR) == []

    Member.objects.filter(employees=None).update(employees=10)
    assert "Paprašykite" not in markup(desk.get(PUBLISH))
    publish_totals(YEAR)
    assert [total.value for total in published_totals(YEAR)] == [180]
