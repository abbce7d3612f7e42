"""Tests of entering an answer to a survey, closing it and copying it."""

from datetime import timedelta

import pytest
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from members.models import Area, Member
from news.calls.answers import save_answer
from news.mail import audiences, emails
from news.models import Post
from news.respondents import Respondent
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.questions import DIET, ROOM, sent

pytestmark = pytest.mark.django_db


def entering(survey, member) -> str:
    return f"/admin/news/post/{survey.pk}/enter-answer/?member={member.pk}"


def test_an_answer_is_entered_after_the_close_and_may_skip_a_required_question(desk, members):
    survey = factories.survey(is_closed_early=True)
    desk.post(entering(survey, members["Beta"]), sent({DIET: ""}))
    desk.post(entering(survey, members["Alfa"]), sent({DIET: "Žuvies"}))
    assert list(survey.answers.values_list("member__name", "replies")) == [("Alfa", {DIET.label_lt: "Žuvies"})]


def test_an_answer_that_came_meanwhile_is_shown_before_it_is_replaced(desk, members):
    survey = factories.survey()
    url = entering(survey, members["Alfa"])
    typed = filled_in(desk.get(url), "seen") | sent({DIET: "Žuvies"})
    save_answer(survey, members["Alfa"], "", replies={ROOM.label_lt: ["Dvivietis"]})
    refused = desk.post(url, typed)
    assert survey.answers.get().replies == {ROOM.label_lt: ["Dvivietis"]}
    desk.post(url, filled_in(refused, "seen"))
    assert survey.answers.get().replies == {DIET.label_lt: "Žuvies", ROOM.label_lt: ["Dvivietis"]}


def test_saving_an_unchanged_answer_keeps_its_writer(desk, members):
    survey = factories.survey()
    save_answer(
        survey, members["Alfa"], "", Respondent("alfa@example.org"), replies={DIET.label_lt: "Žuvies\nir sojos"}
    )
    url = entering(survey, members["Alfa"])
    assert desk.post(url, filled_in(desk.get(url), "seen")).status_code == 302
    assert survey.answers.get().email == "alfa@example.org"


def test_nothing_is_entered_for_a_member_that_is_not_asked_or_in_another_post(desk, members):
    Member.objects.filter(name="Beta").update(status="former")
    refused = desk.post(entering(factories.survey(), members["Beta"]), sent({DIET: "Žuvies"}))
    assert "Žuvies" in refused.text
    for post in (factories.survey("draft", status="draft"), factories.event()):
        assert desk.post(entering(post, members["Alfa"])).context["obstacles"]
    assert not Post.objects.exclude(answers=None).exists()


def test_closing_cancels_the_unsent_invitations(desk, members, coordinator):
    survey = factories.survey()
    emails.send_post(survey, audiences.all_members_audience(survey, coordinator))
    waiting = OutgoingMail.objects.filter(topic=survey.topic, status="queued")
    assert waiting.count() == 3
    desk.post(f"/admin/news/post/{survey.pk}/close-survey/")
    assert not Post.objects.get().is_open_survey
    assert not waiting.exists()


@pytest.mark.parametrize("days_ago", [-10, 800])
def test_a_copy_is_one_open_draft_without_answers(desk, members, days_ago):
    group = Area.objects.create(slug="grupe", name_lt="Grupė", name_en="Group")
    last_day = timezone.localdate() - timedelta(days=days_ago)
    survey = factories.survey(answer_by=last_day, is_closed_early=True, invited_area=group)
    factories.document(survey)
    save_answer(survey, members["Alfa"], "", replies={DIET.label_lt: "Žuvies"})
    for _press in range(2):
        response = desk.post(f"/admin/news/post/{survey.pk}/copy-survey/")
    copy = Post.objects.exclude(pk=survey.pk).get()
    assert response.url == f"/admin/news/post/{copy.pk}/change/"
    assert (copy.status, copy.questions, copy.invited_area) == ("draft", survey.questions, group)
    assert (copy.is_in_time, copy.documents.count(), copy.answers.count()) == (True, 1, 0)
