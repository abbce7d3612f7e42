"""Tests that an answer to a survey and a refusal of an invitation are never taken for an answer to a call."""

import re
from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from members.desk.involvement import ACTIVITIES, took_part_in_year_q
from members.desk.merging import merge_members
from members.models import Member, User
from members.people.access import clean_up_replaced_contact
from members.privacy.download import read_tables, translated_column_label
from members.privacy.erasure import anonymise, describe_erasure_effects
from news import privacy
from news.calls.answers import save_answer
from news.calls.merging import describe_dropped_answers
from news.models import CallAnswer, TextWriter
from news.questions.results import delete_replies
from news.respondents import Respondent
from tests.support import factories
from tests.support.news.access import move_account
from tests.support.news.questions import DIET, ROOM

pytestmark = pytest.mark.django_db
CHOICES = {ROOM.label_lt: ["Dvivietis"]}
REPLIES = {DIET.label_lt: "Žuvies", **CHOICES}
ALFA = Respondent("alfa@example.org")


@pytest.fixture
def survey(members):
    """Return a survey that Alfa has answered. Alfa has also declined an event."""
    post = factories.survey()
    save_answer(post, members["Alfa"], "", ALFA, replies=REPLIES)
    save_answer(factories.event(), members["Alfa"], "", ALFA)
    return post


def row_counts(tables, whose) -> dict[str, int]:
    return {table.key: len(rows) for table, rows in read_tables(tables, whose) if rows}


def test_only_the_survey_is_activity_and_neither_is_in_the_yearly_report(survey, members):
    assert [activity.name for activity in ACTIVITIES if activity.signs().exists()] == ["surveys"]
    entries = [entry for activity in ACTIVITIES for entry in activity.entries(members["Alfa"])]
    assert [entry.what for entry in entries] == ["Atsakė į apklausą"]
    assert not Member.objects.filter(took_part_in_year_q(timezone.localdate().year)).exists()


def test_a_merge_keeps_the_later_answer(survey, members, coordinator):
    alfa, beta = members["Alfa"], members["Beta"]
    for post in list(alfa.call_answers.values_list("post", flat=True)):
        CallAnswer.objects.create(post_id=post, member=beta, replies=CHOICES)
    [sentence] = describe_dropped_answers(alfa, beta)
    assert survey.title in sentence
    merge_members(alfa, beta, {}, coordinator)
    assert list(survey.answers.values_list("member", "replies")) == [(alfa.pk, CHOICES)]


def test_an_erasure_keeps_the_choices_and_the_refusal(survey, coordinator):
    user = User.objects.get(email=ALFA.email)
    user.representations.update(role="editor")
    preview = " ".join(describe_erasure_effects(user))
    assert "Kiti tekstai išlieka" in preview
    assert "negali dalyvauti" in preview
    assert "partnerių" not in preview
    anonymise(user, coordinator)
    assert list(CallAnswer.objects.values_list("name", "email", "replies")) == [("", "", CHOICES), ("", "", {})]


@pytest.mark.parametrize(
    ("erased", "remaining"),
    [("alfa", {"Kiek?": "Du", "Kur?": "Kaune"}), ("kolega", {DIET.label_lt: "Žuvies.", "Kiek?": "Du"})],
)
@pytest.mark.parametrize("last", ["alfa", "kolega", "trecias", None])
def test_each_text_is_erased_with_its_own_writer(survey, members, last, erased, remaining):
    # The coordinator corrects Alfa's text and enters one. Then a colleague adds one, and somebody changes a choice.
    entered = REPLIES | {DIET.label_lt: "Žuvies.", "Kiek?": "Du"}
    save_answer(survey, members["Alfa"], "", replies=entered)
    save_answer(survey, members["Alfa"], "", Respondent("kolega@example.org"), replies=entered | {"Kur?": "Kaune"})
    choices = {ROOM.label_lt: ["Vienvietis"]}
    person = last and Respondent(f"{last}@example.org")
    save_answer(survey, members["Alfa"], "", person, replies=entered | {"Kur?": "Kaune"} | choices)
    assert privacy.erase_responses_of_address(f"{erased}@example.org")
    assert survey.answers.get().replies == remaining | choices
    assert not TextWriter.objects.filter(email__startswith=erased).exists()


@pytest.mark.parametrize(
    ("text", "remaining"), [("Žuvies", CHOICES), ("Žuvienės", {DIET.label_lt: "Žuvienės", **CHOICES})]
)
def test_a_text_is_a_users_own_until_a_colleague_rewrites_it(survey, members, coordinator, text, remaining):
    user = User.objects.get(email=ALFA.email)
    user.representations.update(role="editor")
    save_answer(survey, members["Alfa"], "", Respondent("kolega@example.org"), replies=REPLIES | {DIET.label_lt: text})
    is_own = text == "Žuvies"
    assert (survey.title in " ".join(describe_erasure_effects(user))) == is_own
    assert ("survey_texts" in row_counts(privacy.TABLES, user)) == is_own
    anonymise(user, coordinator)
    assert survey.answers.values_list("email", "replies").get() == ("kolega@example.org", remaining)


@pytest.mark.parametrize("erased", ["alfa", "kolega"])
def test_a_text_to_which_a_colleague_has_added_goes_with_either(survey, members, erased):
    for text in ("Sojos ir žuvies.", "Sojos, žuvies ir pieno."):
        save_answer(
            survey, members["Alfa"], "", Respondent("kolega@example.org"), replies=REPLIES | {DIET.label_lt: text}
        )
    assert TextWriter.objects.count() == 2
    privacy.erase_responses_of_address(f"{erased}@example.org")
    assert (survey.answers.get().replies, TextWriter.objects.count()) == (CHOICES, 0)


def test_two_people_of_one_mailbox_are_two_writers(survey, members):
    user = User.objects.get(email=ALFA.email)
    for text in ("Žuvies ir sojos", "Žuvies, sojos"):
        save_answer(survey, members["Alfa"], "", ALFA, account=user, replies={DIET.label_lt: text})
    assert list(TextWriter.objects.order_by("pk").values_list("account", flat=True)) == [None, user.pk]


def test_a_deletion_locks_the_answer_before_its_writers_as_an_erasure_does(survey):
    with CaptureQueriesContext(connection) as queries:
        survey.delete()
    first = next(query["sql"] for query in queries if re.search("FOR UPDATE|DELETE", query["sql"]))
    assert re.search("FROM .news_callanswer.*FOR UPDATE", first)


def test_a_text_follows_its_writer_to_a_new_address(survey, members, coordinator):
    user = User.objects.get(email=ALFA.email)
    user.representations.update(role="editor")
    save_answer(survey, members["Alfa"], "", Respondent("kolega@example.org"), replies=REPLIES)
    move_account("alfa", "nauja")
    user.account_changes.all().delete()
    anonymise(factories.person(ALFA.email), coordinator)
    assert survey.answers.get().replies == REPLIES
    anonymise(user, coordinator)
    assert survey.answers.get().replies == CHOICES


def test_a_text_follows_a_contact_persons_corrected_address():
    survey = factories.survey()
    member = factories.member(contact_name="Ona Onaitė", contact_email="nauja@example.org")
    save_answer(survey, member, "", Respondent("sena@example.org"), replies=REPLIES)
    save_answer(survey, member, "", replies=REPLIES)
    clean_up_replaced_contact(member, "sena@example.org", "Ona Onaitė")
    privacy.erase_responses_of_address("nauja@example.org")
    assert survey.answers.get().replies == CHOICES


def test_a_removed_question_takes_its_writers_along(survey):
    assert TextWriter.objects.exists()
    delete_replies(survey, DIET.label_lt)
    assert not TextWriter.objects.exists()


def test_a_member_whose_whole_answer_is_erased_is_silent_again(survey, members):
    save_answer(survey, members["Alfa"], "", ALFA, replies={DIET.label_lt: "Žuvies"})
    privacy.erase_responses_of_address(ALFA.email)
    assert not survey.answers.exists()


def test_the_retention_period_begins_at_the_end_and_covers_entered_texts(survey, members):
    month = timedelta(days=30)
    long_ago = timezone.now() - 2 * month
    closed = factories.survey("closed", answer_by=long_ago.date())
    save_answer(closed, members["Beta"], "", Respondent("beta@example.org"), replies=REPLIES)
    save_answer(closed, members["Beta"], "", replies=REPLIES | {"Kiek?": "Du"})
    save_answer(factories.event("past", starts_at=long_ago), members["Alfa"], "", ALFA)
    CallAnswer.objects.update(changed_at=long_ago)
    assert [answer.post.slug for answer in privacy.old_answers(month)] == ["closed", "past"]
    privacy.erase_old_responses(month)
    assert closed.answers.get().replies == CHOICES
    assert not closed.answers.get().writers.exists()
    assert not privacy.old_answers(month).exists()


def test_the_downloads_keep_them_apart_and_a_colleagues_change_is_not_the_persons(survey, members):
    user = User.objects.get(email=ALFA.email)
    assert row_counts(privacy.TABLES, user) == {"survey_answers": 1, "survey_texts": 1, "refusals": 1}
    assert row_counts(privacy.OF_MEMBER, members["Alfa"]) == {"survey_answers": 1, "refusals": 1}
    for table in privacy.TABLES + privacy.OF_MEMBER:
        if table.key in ("survey_answers", "refusals"):
            assert "paieška" not in translated_column_label(table, "post__title_lt")
    survey.answers.update(account=user)
    save_answer(survey, members["Alfa"], "", Respondent("kolega@example.org"), replies=CHOICES)
    assert row_counts(privacy.TABLES, user) == {"refusals": 1}
