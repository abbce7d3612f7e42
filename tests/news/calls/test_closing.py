"""Tests of closing and extending a call, and of recording its outcome."""

from datetime import date
from importlib import import_module

import pytest
from django.db import connection

from news.models import Post
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.moments import at
from tests.support.news.registrations import mails

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("members")]


def submit(desk, call: Post, step: str, **changes):
    """Submit the step's form as it is shown, with these changes, and reload the call. None unticks a checkbox."""
    page = f"/admin/news/post/{call.pk}/{step}/"
    typed = {**filled_in(desk.get(page), "seen"), **changes}
    response = desk.post(page, {name: value for name, value in typed.items() if value is not None})
    call.refresh_from_db()
    return response


def test_closing_cancels_unsent_invitations_and_a_last_day_opens_it_again(desk):
    call = factories.call(offers=["pjovimas"])
    mail_new_posts()
    submit(desk, call, "deadline", _close="", answer_by="")
    assert (call.takes_answers, call.answer_by, mails("alfa")) == (False, date(2027, 5, 14), [])
    submit(desk, call, "deadline")
    assert (call.takes_answers, call.sequence) == (True, 2)


def test_extending_puts_the_new_day_into_unsent_invitations(desk):
    call = factories.call(offers=["pjovimas"])
    mail_new_posts()
    submit(desk, call, "deadline", answer_by="2027-06-01")
    assert ["birželio" in mail.text for mail in mails("alfa")] == [True]


@pytest.mark.parametrize("day", ["", "2027-05-03", "9999-12-31"])
def test_a_missing_past_or_mistyped_last_day_is_refused(desk, day):
    call = factories.call()
    assert list(submit(desk, call, "deadline", answer_by=day).context["step"].errors) == ["answer_by"]


@pytest.mark.parametrize("step", ["deadline", "outcome"])
def test_a_stale_page_undoes_nothing(desk, step):
    call = factories.call()
    page = f"/admin/news/post/{call.pk}/{step}/"
    stale = {**filled_in(desk.get(page), "seen"), "outcome": "Sena"}
    submit(desk, call, "outcome", outcome="Laimėjome")
    desk.post(page, stale)
    call.refresh_from_db()
    assert (call.outcome, call.takes_answers) == ("Laimėjome", False)


@pytest.mark.parametrize("text", [" ", "x" * 1001])
def test_an_empty_or_overlong_outcome_is_refused(desk, text):
    call = factories.call()
    page = submit(desk, call, "outcome", outcome=text)
    assert (list(page.context["step"].errors), call.outcome) == (["outcome"], "")


def today_in_database() -> date:
    with connection.cursor() as cursor:
        cursor.execute("SELECT (now() AT TIME ZONE 'Europe/Vilnius')::date")
        return cursor.fetchone()[0]


def test_the_migration_dates_an_outcome_by_its_edit_or_else_by_the_publication():
    published_at = at(1, 9).replace(year=2020)
    imported = factories.call("ikeltas", outcome="Seniai", published_at=published_at)
    written = factories.call(published_at=published_at)
    Post.objects.update(outcome="Laimėjome", outcome_on=date(2000, 1, 1))
    with connection.cursor() as cursor:
        cursor.execute(import_module("news.migrations.0008_outcomes").DATE_OUTCOMES)
    days = dict(Post.objects.values_list("pk", "outcome_on"))
    assert days == {imported.pk: date(2020, 5, 1), written.pk: today_in_database()}
