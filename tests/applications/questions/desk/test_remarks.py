"""Tests of the coordinator's remarks for the minutes."""

from django.contrib.admin.models import LogEntry
from django.urls import reverse

from applications.minutes_text import build_minutes_text
from applications.models import Question
from tests.support.applications.questions import closed, reach_deadline
from tests.support.forms import filled_in

REMARK = "„Gama“ nesutinka spręsti raštu."


def open_form(desk, question):
    url = reverse("admin:question-remarks", args=[question.pk])
    return url, filled_in(desk.get(url))


def test_only_the_last_remarks_are_kept_and_members_read_them_only_in_the_minutes(desk, client, question, members):
    url, form = open_form(desk, question)
    desk.post(url, form | {"remarks": "Onai pranešta paštu."})
    url, form = open_form(desk, question)
    assert form["remarks"].strip() == "Onai pranešta paštu."
    assert REMARK in desk.post(url, form | {"remarks": REMARK}, follow=True).text
    assert (question.history.count(), LogEntry.objects.count()) == (1, 2)
    assert "Onai" not in str([*question.history.values(), *LogEntry.objects.values()])

    client.force_login(members[0].owner)
    assert REMARK not in client.get(question.get_absolute_url()).text
    sections = build_minutes_text(closed(question).minutes.get(), "en")["sections"]
    assert {"heading": "The coordinator’s remarks", "text": REMARK} in sections


def test_a_colleagues_remarks_are_shown_before_they_are_replaced(desk, question):
    url, form = open_form(desk, question)
    desk.post(url, form | {"remarks": REMARK})
    page = desk.post(url, form | {"remarks": "Kita pastaba."})
    assert REMARK in page.text
    assert Question.objects.get().remarks == REMARK
    desk.post(url, filled_in(page))
    assert Question.objects.get().remarks == "Kita pastaba."


def test_remarks_cannot_change_after_the_deadline(desk, question):
    url, form = open_form(desk, question)
    reach_deadline(question)
    page = desk.post(url, form | {"remarks": REMARK})
    assert (filled_in(page)["remarks"].strip(), Question.objects.get().remarks) == (REMARK, "")
