"""Tests of the list of surveys, and of a survey's result as a page and as a workbook."""

from datetime import timedelta
from io import BytesIO

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone
from openpyxl import load_workbook

from members.models import Area, Member
from news.calls.answers import save_answer
from news.calls.closing import close_call
from news.desk.mistakes import describe_detaching_member, detach_mistaken_member
from tests.support import factories
from tests.support.news.questions import DAYS, DIET, ROOM

pytestmark = pytest.mark.django_db
REPLIES = {DIET.label_lt: "=1+1", ROOM.label_lt: ["Dvivietis"], DAYS.label_lt: ["Antradienis", "Penktadienis"]}


def result(desk, survey):
    return desk.get(f"/admin/news/post/{survey.pk}/")


def stands(desk, survey) -> dict[str, list[str]]:
    return {label: list(map(str, members)) for label, members in result(desk, survey).context["stands"].items()}


def test_the_list_groups_the_surveys_and_the_search_finds_it(desk, members):
    running = factories.survey()
    draft = factories.survey("draft", status="draft")
    closed = factories.survey("closed", is_closed_early=True)
    factories.call()
    save_answer(running, members["Alfa"], "", replies=REPLIES)
    page = desk.get("/admin/news/post/surveys/")
    assert [posts for _heading, posts, _count in page.context["groups"]] == [[running], [draft], [closed]]
    assert "1 atsakymas" in page.text
    assert "/admin/news/post/surveys/" in desk.get("/admin/search/", {"q": "anketa"}).text


def test_a_draft_shows_its_questions_and_nobody_as_silent(desk, members):
    page = result(desk, factories.survey(status="draft"))
    assert ROOM.label_lt in page.text
    assert "Alfa" not in page.text


def test_a_member_that_has_left_stays_in_the_result_and_a_mistake_does_not(desk, members):
    survey = factories.survey()
    for name in ("Alfa", "Beta"):
        save_answer(survey, members[name], "", replies=REPLIES)
    Member.objects.filter(name="Alfa").update(status="former")
    assert describe_detaching_member(members["Beta"]) == ["Jos atsakymai į apklausas nebebus skaičiuojami."]
    detach_mistaken_member(members["Beta"])
    Member.objects.filter(name="Beta").update(status="mistake")
    assert stands(desk, survey) == {"Atsakė": ["Alfa"], "Dar neatsakė": ["Gama"]}
    assert result(desk, survey).context["tallies"][1].choices == [("Vienvietis", []), ("Dvivietis", ["Alfa"])]


def test_a_member_that_joined_after_the_last_day_is_not_silent(desk, members):
    today = timezone.localdate()
    survey = factories.survey(answer_by=today - timedelta(days=1))
    Member.objects.exclude(name="Gama").update(created_at=timezone.now() - timedelta(days=9))
    Member.objects.filter(name="Beta").update(joined_on=today)
    assert stands(desk, survey) == {"Atsakė": [], "Neatsakė": ["Alfa"]}


@pytest.mark.django_db(transaction=True)
def test_a_member_that_joined_the_group_after_an_early_close_is_not_silent(desk, members):
    group = Area.objects.create(slug="grupe", name_lt="Grupė", name_en="Group")
    group.members.add(members["Alfa"])
    survey = factories.survey(invited_area=group)
    close_call(survey)
    group.members.add(members["Beta"])
    survey.title_lt = "Pataisyta"
    survey.save()
    assert stands(desk, survey) == {"Atsakė": [], "Neatsakė": ["Alfa"]}


def test_the_workbook_has_a_column_for_each_question_and_no_formula(desk, members):
    survey = factories.survey()
    save_answer(survey, members["Alfa"], "", replies=REPLIES)
    heading, row = load_workbook(BytesIO(desk.get(f"/admin/news/post/{survey.pk}/answers.xlsx").content)).active.rows
    assert [cell.value for cell in heading[4:]] == list(REPLIES)
    assert [cell.value for cell in (row[0], *row[4:])] == ["Alfa", "=1+1", "Dvivietis", "Antradienis; Penktadienis"]
    assert row[4].data_type == "s"


@pytest.mark.parametrize("page", ["", "answers.xlsx"])
def test_more_members_need_no_more_queries(desk, members, page):
    survey = factories.survey()
    url = f"/admin/news/post/{survey.pk}/{page}"
    save_answer(survey, members["Alfa"], "", replies=REPLIES)
    desk.get(url)
    with CaptureQueriesContext(connection) as few:
        desk.get(url)
    save_answer(survey, members["Beta"], "", replies=REPLIES)
    factories.member("Delta")
    desk.get(url)
    with CaptureQueriesContext(connection) as more:
        desk.get(url)
    assert len(more) == len(few)
