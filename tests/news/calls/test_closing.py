"""Tests of closing and extending a call, and of its outcome: the steps, the date, the members and the report."""

from datetime import date
from importlib import import_module

import pytest
from django.db import connection
from lxml import html

from members.desk.merging import merge_members
from members.models import Member
from news.calls.reports import joint_project_rows
from news.desk import mistakes
from news.models import CallPartner, Post
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.members.privacy import downloaded
from tests.support.news.answers import answer, logged_in
from tests.support.news.moments import at
from tests.support.news.registrations import edit, mails

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("members")]


def submit(desk, call: Post, step: str, **changes):
    """Submit the step's form as it is shown, with these changes, and reload the call. None unticks a checkbox."""
    page = f"/admin/news/post/{call.pk}/{step}/"
    typed = {**filled_in(desk.get(page), "seen"), **changes}
    response = desk.post(page, {name: value for name, value in typed.items() if value is not None})
    call.refresh_from_db()
    return response


def projects(year: int) -> list:
    return [row.values for row in joint_project_rows(year)]


def partners(call: Post) -> list[str]:
    return sorted(map(str, call.partners.all()))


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


def test_a_joint_project_is_reported_with_its_members_in_the_year_of_its_outcome(desk, members):
    call = factories.call(published_at=at(1, 9).replace(year=2026))
    submit(desk, call, "outcome", outcome="Laimėjome", members=[members["Beta"].pk, members["Alfa"].pk])
    assert (projects(2026), projects(2027)) == ([], [["Laimėjome", "Alfa, Beta"]])
    submit(desk, call, "outcome", outcome_on="2026-12-31", members=[members["Gama"].pk])
    assert (projects(2026), projects(2027)) == ([["Laimėjome", "Gama"]], [])


def test_an_outcome_that_is_no_joint_project_is_kept_but_not_counted(desk):
    call = factories.call()
    submit(desk, call, "outcome", outcome="Pirkėjas atsisakė", is_joint_project=None)
    assert (call.outcome, projects(2027), list(Post.objects.joint_projects())) == ("Pirkėjas atsisakė", [], [])


@pytest.mark.parametrize("fault", [{"outcome": " "}, {"outcome": "x" * 1001}, {"outcome_on": "2027-05-05"}])
def test_a_refused_outcome_keeps_the_chosen_members(desk, members, fault):
    call = factories.call()
    page = submit(desk, call, "outcome", **{"outcome": "Laimėjome", "members": members["Gama"].pk, **fault})
    assert (list(page.context["step"].errors), call.outcome) == (list(fault), "")
    assert filled_in(page, "seen")["members"] == str(members["Gama"].pk)


def test_those_who_answered_are_offered_first_even_after_leaving(desk):
    call = factories.call()
    answer(call, "gama")
    Member.objects.filter(name__in=["Beta", "Gama"]).update(status="suspended")
    page = html.fromstring(desk.get(f"/admin/news/post/{call.pk}/outcome/").text)
    assert [label.text_content().strip() for label in page.xpath("//label[input[@name='members']]")] == ["Gama", "Alfa"]


def test_an_outcome_from_the_form_is_dated_once_and_loses_its_date_with_its_text(desk, clock):
    call = factories.call()
    days = []
    for day, text in ((5, "Laimėjome"), (6, "Laimėjome konkursą"), (7, "")):
        clock.set_to(at(day, 12))
        edit(desk, call, outcome=text)
        days.append(Post.objects.get().outcome_on)
    assert days == [date(2027, 5, 5), date(2027, 5, 5), None]


def today_in_database() -> date:
    with connection.cursor() as cursor:
        cursor.execute("SELECT (now() AT TIME ZONE 'Europe/Vilnius')::date")
        return cursor.fetchone()[0]


def test_an_outcome_that_bypasses_save_is_dated_too():
    factories.call()
    Post.objects.update(outcome="Laimėjome")
    assert Post.objects.get().outcome_on == today_in_database()


def test_the_migration_dates_an_outcome_by_its_edit_or_else_by_the_publication():
    published_at = at(1, 9).replace(year=2020)
    imported = factories.call("ikeltas", outcome="Seniai", published_at=published_at)
    written = factories.call(published_at=published_at)
    Post.objects.update(outcome="Laimėjome", outcome_on=date(2000, 1, 1))
    with connection.cursor() as cursor:
        cursor.execute(import_module("news.migrations.0008_outcomes").DATE_OUTCOMES)
    days = dict(Post.objects.values_list("pk", "outcome_on"))
    assert days == {imported.pk: date(2020, 5, 1), written.pk: today_in_database()}


def test_a_members_part_is_downloaded_follows_a_merge_and_goes_with_a_mistake(members, coordinator):
    both = factories.call(outcome="Laimėjome")
    alone = factories.call("kitas", outcome="Pastatėme")
    for call, name in ((both, "Alfa"), (both, "Beta"), (both, "Gama"), (alone, "Beta")):
        CallPartner.objects.create(post=call, member=members[name])
    merge_members(members["Alfa"], members["Beta"], {}, coordinator)
    mistakes.detach_mistaken_member(members["Gama"])
    assert (partners(both), partners(alone)) == (["Alfa"], ["Alfa"])
    assert "Pastatėme" in str(downloaded(logged_in("alfa"))[0])
