"""Tests of the desk's table of yearly figures."""

from decimal import Decimal

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from cluster_portal.desk import paging
from members.figures.forms import FiguresForm
from members.models import Member, YearlyFigures, YearlyFiguresEvent
from tests.support import factories
from tests.support.figures.factories import (
    ASK,
    FUNDER,
    PUBLISH,
    TABLE,
    WITHDRAW,
    WORKBOOK,
    YEAR,
    answer,
    inputs,
    known,
    member,
    representative,
)
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


def save(desk, page, of, **typed):
    """Submit the table as `page` shows it, with `typed` in the member's row."""
    cells = {f"{of.pk}-{name}": text for name, text in typed.items()}
    return desk.post(TABLE, inputs(page) | cells)


@pytest.mark.parametrize(
    ("name", "typed", "value"),
    [
        ("employees", "1 200", 1200),
        ("employees", "0", 0),
        ("turnover", "1 200 000", 1200000),
        ("turnover", "1.200.000,5 €", Decimal("1200000.50")),
    ],
)
def test_numbers_are_read_as_people_type_them(name, typed, value):
    form = FiguresForm({name: typed}, YearlyFigures())
    assert form.is_valid()
    assert form.changes == {name: value}


@pytest.mark.parametrize(
    ("name", "typed"),
    [
        ("employees", "12,5"),
        ("employees", "9" * 12),
        ("turnover", "1,2 mln."),
        ("exports", "-5"),
        ("research", "9" * 13),
    ],
)
def test_what_is_not_clearly_a_figure_is_refused(name, typed):
    assert list(FiguresForm({name: typed}, YearlyFigures()).errors) == [name]


def test_saving_writes_only_the_edited_rows_and_logs_who_did_it_without_the_values(desk, coordinator):
    alfa = member("Alfa", employees=7)
    member("Tylus")
    untouched = answer(turnover=Decimal("1200000.50"), employees=1200)
    page = desk.get(TABLE)

    assert save(desk, page, alfa, employees="12", turnover="987 654", exports="0").url == TABLE
    save(desk, page, alfa, employees="12", turnover="987 654", exports="0")

    assert known(alfa) == {"employees": 12, "turnover": 987654, "exports": 0}
    assert Member.objects.get(pk=alfa.pk).employees == 7
    assert YearlyFigures.objects.exclude(member=alfa).get().answered_at == untouched.answered_at
    assert YearlyFiguresEvent.objects.get(member=alfa).pgh_context.metadata["user"] == coordinator.pk
    log = markup(desk.get("/admin/log/"))
    assert f"Išsaugoti {YEAR} m. rodikliai" in log
    assert "987\xa0654" not in log
    overview = markup(desk.get(f"/admin/members/member/{alfa.pk}/"))
    assert f"Išsaugoti {YEAR} m. rodikliai" in overview
    assert "987\xa0654\xa0€" in overview


def test_going_to_another_page_saves_what_was_typed_or_shows_its_errors(desk, monkeypatch):
    monkeypatch.setattr(paging, "ROWS_ON_PAGE", 1)
    monkeypatch.setattr(paging, "ORPHANS", 0)
    alfa = member("Alfa")
    beta = member("Beta")
    first = desk.get(TABLE)
    assert f"{beta.pk}-seen" not in inputs(first)
    assert 'form="figures" name="p" value="2"' in markup(first)

    refused = desk.post(TABLE, inputs(first) | {f"{alfa.pk}-employees": "daug", "p": "2"})
    assert inputs(refused)[f"{alfa.pk}-employees"] == "daug"
    second = desk.post(TABLE, inputs(refused) | {f"{alfa.pk}-employees": "5", "p": "2"}, follow=True)
    assert known(alfa) == {"employees": 5}
    assert f"{beta.pk}-seen" in inputs(second)
    assert f'action="?year={YEAR}&amp;p=2"' in markup(second)
    assert desk.post(f"{TABLE}&p=2", inputs(second)).url == f"{TABLE}&p=2"


def test_an_answer_that_arrived_while_the_page_was_open_is_kept(desk):
    alfa = member()
    page = desk.get(TABLE)
    answer(alfa, employees=10, turnover=500)
    save(desk, page, alfa, research="20")
    assert known(alfa) == {"employees": 10, "turnover": 500, "research": 20}


def test_an_answer_is_replaced_only_after_it_was_shown(desk):
    alfa = member()
    page = desk.get(TABLE)
    answer(alfa, employees=10, turnover=500)

    refused = save(desk, page, alfa, turnover="600")
    assert "ką tik išsaugojo 500\xa0€" in markup(refused)
    assert inputs(refused)[f"{alfa.pk}-employees"] == "10"
    assert known(alfa) == {"employees": 10, "turnover": 500}

    save(desk, refused, alfa)
    assert known(alfa) == {"employees": 10, "turnover": 600}


def test_an_error_saves_nothing_keeps_what_was_typed_and_says_where_it_is(desk):
    alfa = member("Alfa")
    beta = member("Beta")
    typed = {f"{alfa.pk}-employees": "5", f"{beta.pk}-turnover": '"daug"'}
    refused = desk.post(TABLE, inputs(desk.get(TABLE)) | typed)
    assert not YearlyFigures.objects.exists()
    assert typed.items() <= inputs(refused).items()
    assert f'<a href="#id_{beta.pk}-turnover">Beta – Apyvarta, €</a>' in markup(refused)
    assert f'id="id_{beta.pk}-turnover" aria-invalid="true"' in markup(refused)
    assert f'id="id_{beta.pk}-turnover_error"' in markup(refused)

    save(desk, refused, beta, turnover="100")
    assert (known(alfa), known(beta)) == ({"employees": 5}, {"turnover": 100})


def test_exports_above_turnover_are_questioned_once_for_each_pair_of_values(desk):
    alfa = member()
    questioned = save(desk, desk.get(TABLE), alfa, turnover="100", exports="200")
    again = save(desk, questioned, alfa, exports="300")
    assert "Eksportas didesnis už apyvartą" in markup(again)
    assert not YearlyFigures.objects.exists()
    save(desk, again, alfa)
    save(desk, desk.get(TABLE), alfa, employees="3")
    assert known(alfa) == {"employees": 3, "turnover": 100, "exports": 300}


def test_clearing_a_row_takes_the_answer_back(desk):
    asked = answer(employees=5, asked_at=timezone.now())
    never_asked = answer(employees=5)
    for figures in (asked, never_asked):
        save(desk, desk.get(TABLE), figures.member, employees="")
    assert list(YearlyFigures.objects.values_list("member", "answered_at")) == [(asked.member_id, None)]


def test_figures_typed_for_a_record_that_was_removed_meanwhile_are_quoted(desk):
    alfa = member()
    page = desk.get(TABLE)
    Member.objects.filter(pk=alfa.pk).update(status="mistake")
    save(desk, page, alfa, turnover="4321")
    assert "neišsaugoti: Apyvarta, €: 4321" in markup(desk.get(TABLE))
    assert not YearlyFigures.objects.exists()


def test_the_table_can_list_only_those_who_have_not_answered(desk):
    answer(member("Atsakęs"), employees=5)
    member("Tylintis")
    page = markup(desk.get(f"{TABLE}&show=missing"))
    assert "Tylintis" in page
    assert "Atsakęs" not in page
    assert "Atsakė 1 iš 2" in page


@pytest.mark.parametrize("path", [TABLE, ASK, PUBLISH, FUNDER, WORKBOOK])
def test_more_members_need_no_more_queries(desk, path):
    def queries():
        representative(member())
        answer(employees=1)
        with CaptureQueriesContext(connection) as captured:
            desk.get(path)
        return len(captured)

    queries()
    assert queries() == queries()


def test_only_staff_who_work_on_members_get_in_and_only_for_a_year_on_offer(client):
    client.force_login(factories.person(is_staff=True, desk_areas=["members"]))
    years = [YEAR, YEAR + 2, "x"]
    assert [client.get(f"/admin/figures/?year={year}").status_code for year in years] == [200, 404, 404]
    client.force_login(factories.person(is_staff=True, desk_areas=["applications", "fees", "news", "settings"]))
    paths = (TABLE, ASK, PUBLISH, WITHDRAW, FUNDER, WORKBOOK)
    assert {ask(path).status_code for path in paths for ask in (client.get, client.post)} == {403}
