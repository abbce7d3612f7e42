"""Tests of writing, publishing and emailing a survey."""

import re

import pytest
from django.urls import reverse
from django.utils import timezone
from lxml import html

from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import OutgoingMail, Subscription
from members.models import Area
from members.people.corrected_addresses import AddressCorrection
from news.calls.answers import save_answer
from news.calls.closing import close_call
from news.mail.missed_invitations import resend_missed_invitations
from news.models import Post
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.clock import in_days
from tests.support.forms import filled_in
from tests.support.news.access import represent
from tests.support.news.posts import ADD, desk_url, form_url
from tests.support.news.questions import ROOM

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("members")]


def publishing_page(survey: Post) -> str:
    return reverse("admin:news_post_publish", query={"post": survey.pk})


def publish(desk, survey: Post, **more) -> None:
    desk.post(publishing_page(survey), filled_in(desk.get(publishing_page(survey)), "seen") | more)
    mail_new_posts()
    survey.refresh_from_db()


def published(desk, **fields) -> Post:
    survey = factories.survey(status="draft", **fields)
    publish(desk, survey)
    return survey


def edit(desk, survey: Post, **changes):
    page = desk.post(form_url(survey), filled_in(desk.get(form_url(survey)), "title_lt") | changes, follow=True)
    survey.refresh_from_db()
    return page


def queued() -> list[str]:
    addresses = OutgoingMail.objects.filter(status="queued").values_list("to", flat=True)
    return sorted(address.partition("@")[0] for address in addresses)


def deliver() -> None:
    OutgoingMail.objects.filter(status="queued").update(status="sent", sent_at=timezone.now(), content=None)


def test_a_survey_needs_a_last_day_and_a_question_and_its_preview_shows_them(desk):
    Area.objects.all().delete()
    url = f"{ADD}?kind=survey"
    typed = filled_in(desk.get(url), "title_lt") | {"title_lt": "Planai", "body_lt": "Tekstas"}
    assert "invited_area" not in typed
    assert set(desk.post(url, typed).context["adminform"].form.errors) == {"answer_by", "questions"}
    typed |= {"answer_by": in_days(3), "questions-1-label_lt": "Ko reikia?"}
    assert "Ko reikia?" in desk.post(url, typed | {"_preview": "lt"}).text
    desk.post(url, typed)
    assert Post.objects.get(is_survey=True).members_only


def test_publishing_invites_all_people_of_its_members_and_no_subscriber(desk, members):
    represent(members["Alfa"], "kolega")
    Subscription.objects.choose("svecias@example.org", "news", True, "lt")
    published(desk)
    assert queued() == ["alfa", "beta", "gama", "kolega"]
    assert set(OutgoingMail.objects.values_list("subject", "confidential")) == {("Apklausa: Mokymų poreikis", True)}


def test_its_tab_of_emails_lists_the_invitation(desk):
    assert "Kvietimas" in desk.get(desk_url(published(desk), "?tab=emails")).text


def test_a_scheduled_survey_is_emailed_when_it_appears_and_a_test_at_once(desk, coordinator):
    survey = factories.survey(status="draft")
    publish(desk, survey, _test="")
    assert list(OutgoingMail.objects.values_list("to", flat=True)) == 2 * [coordinator.email]
    deliver()
    publish(desk, survey, at=f"{in_days(11)}T10:00")
    assert survey.status == "draft"
    publish(desk, survey, at=f"{in_days(2)}T10:00")
    assert (survey.is_scheduled, queued()) == (True, [])
    Post.objects.update(published_at=timezone.now())
    mail_new_posts()
    assert queued() == ["alfa", "beta", "gama"]


def test_a_survey_that_would_reach_nobody_is_not_published(desk):
    writer = browser_of(factories.person(is_staff=True, desk_areas=[DeskArea.NEWS]))
    for client, survey in [
        (writer, factories.survey(status="draft")),
        (desk, factories.survey("baigta", status="draft", answer_by=in_days(-1))),
    ]:
        assert client.post(publishing_page(survey), {"to_members": "on"}).context["step"].obstacles()
    assert not Post.objects.live().exists()


def test_inviting_again_reaches_only_the_silent_of_the_group(desk, members, group):
    Subscription.objects.choose("gama@example.org", "news", True, "lt")
    survey = published(desk, invited_area=group)
    assert queued() == ["alfa", "beta"]
    deliver()
    save_answer(survey, members["Alfa"], "", replies={ROOM.label_lt: ["Dvivietis"]})
    page = desk.get(desk_url(survey, "invite/"))
    assert list(page.context["step"].groups) == ["unanswered"]
    desk.post(desk_url(survey, "invite/"), filled_in(page, "seen"))
    assert queued() == ["beta"]


def test_unsent_invitations_follow_an_edit_and_closing_and_a_later_day_reopens(desk, group):
    survey = published(desk)
    edit(desk, survey, title_lt="Planai", invited_area=group.pk)
    assert queued() == ["alfa", "beta"]
    assert set(OutgoingMail.objects.filter(status="queued").values_list("subject", flat=True)) == {"Apklausa: Planai"}
    close_call(survey)
    edit(desk, survey, title_lt="Kiti planai")
    assert (survey.is_open_survey, queued()) == (False, [])
    assert desk_url(survey, "invite/") in edit(desk, survey, answer_by=in_days(20)).text
    assert survey.is_open_survey


def test_a_new_group_must_include_those_who_answered(desk, members, group):
    survey = factories.survey()
    save_answer(survey, members["Gama"], "")
    edit(desk, survey, invited_area=group.pk)
    assert survey.invited_area is None
    group.members.add(members["Gama"])
    edit(desk, survey, invited_area=group.pk)
    assert survey.invited_area == group


def test_a_corrected_address_gets_the_missed_invitation(desk, members):
    published(desk)
    deliver()
    represent(members["Alfa"], "naujas")
    resend_missed_invitations(
        AddressCorrection(members["Alfa"], "alfa@example.org", "naujas@example.org", was_mistyped=True)
    )
    assert queued() == ["naujas"]


def test_its_desk_pages_speak_of_no_other_kind(desk, in_english, group):
    survey = factories.survey(invited_area=group)
    draft = factories.survey("kita", status="draft", invited_area=group)
    closed = factories.survey("baigta", is_closed_early=True)
    urls = [form_url(closed), publishing_page(draft), desk_url(survey, "invite/"), desk_url(closed, "invite/")]
    for url in [*urls, reverse("admin:news_post_take_back", query={"post": survey.pk})]:
        words = html.fromstring(desk.get(url).text).get_element_by_id("content").text_content().lower()
        assert not re.findall("partner search|regist|subscriber|feed|meeting", words), url
