"""Tests of “We cannot come”, and of the desk's count of the members that are coming."""

from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail, Wording
from cluster_portal.mail.outbox import Recipient
from members.models import Area, Member, Representative
from news.events import registering
from news.mail.emails import queue_invitations
from news.mail.inviting import people_to_invite_again
from news.models import CallAnswer, Post
from news.respondents import Respondent
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.posts import desk_url, form_url, invitation
from tests.support.news.registrations import edit, register

pytestmark = pytest.mark.django_db


@pytest.fixture
def meeting(members):
    return factories.event(admits_guests=False)


def open_link(post, who: str, data=None):
    client = Client()
    page = client.get(Respondent(f"{who}@example.org").link(post)(), follow=True)
    if data is None:
        return page
    return client.post(page.request["PATH_INFO"], data, follow=True)


def count(desk, post) -> str:
    return desk.get(desk_url(post)).context.get("who_is_coming")


def test_a_member_declines_from_its_link_and_a_registration_overrules_that(desk, meeting, members):
    assert "Dalyvauti negalėsime" in open_link(meeting, "beta").text
    assert "dalyvauti negalės." in open_link(meeting, "beta", {"decline": members["Beta"].pk}).text
    register(meeting, "alfa", "Ona Onaitė", "Jonas Jonaitis")
    assert count(desk, meeting) == "Dalyvaus 1 iš 3 narių, 1 negali, 1 neatsakė"
    assert "Dalyvauti negalėsime" not in open_link(meeting, "alfa").text
    [row] = register(meeting, "beta")
    assert count(desk, meeting) == "Dalyvaus 2 iš 3 narių, 1 neatsakė"
    registering.cancel(meeting, row.pk)
    assert count(desk, meeting) == "Dalyvaus 1 iš 3 narių, 1 atšaukė registraciją, 1 neatsakė"
    open_link(meeting, "beta", {"decline": members["Beta"].pk})
    assert count(desk, meeting) == "Dalyvaus 1 iš 3 narių, 1 negali, 1 neatsakė"


def test_the_emailed_refusal_opens_on_its_own_button_and_saves_nothing_by_itself(client, meeting):
    page = client.get(Respondent("beta@example.org").link(meeting)() + "?decline=1", follow=True)
    assert ('name="decline"' in page.text, 'name="names"' in page.text) == (True, False)
    assert not meeting.answers.exists()


def test_a_member_is_coming_only_while_one_of_its_people_has_a_place(desk, members):
    meeting = factories.event(admits_guests=False, places=2)
    first, second = register(meeting, "alfa", "Ona Onaitė", "Jonas Jonaitis")
    register(meeting, "beta")
    assert count(desk, meeting) == "Dalyvaus 1 iš 3 narių, 1 laukia vietos, 1 neatsakė"
    registering.cancel(meeting, first.pk)
    assert count(desk, meeting) == "Dalyvaus 2 iš 3 narių, 1 neatsakė"
    registering.cancel(meeting, second.pk)
    assert count(desk, meeting) == "Dalyvaus 1 iš 3 narių, 1 atšaukė registraciją, 1 neatsakė"


def test_nobody_declines_for_another_member_over_a_colleague_or_too_late(meeting, members):
    Representative.objects.create(member=members["Alfa"], user=factories.person("kolega@example.org"), role="editor")
    register(meeting, "kolega")
    for member in members["Beta"], members["Alfa"]:
        assert open_link(meeting, "alfa", {"decline": member.pk}).status_code == 422
    Post.objects.update(starts_at=timezone.now())
    assert open_link(meeting, "beta", {"decline": members["Beta"].pk}).status_code == 422
    assert not CallAnswer.objects.exists()


def test_only_the_members_of_a_working_group_are_counted_and_asked(desk, members):
    group = Area.objects.create(name_lt="Eksportas")
    members["Alfa"].areas.add(group)
    meeting = factories.event(invited_area=group)
    register(meeting, "beta")
    assert count(desk, meeting) == "Dalyvaus 0 iš 1 nario, 1 neatsakė"
    assert "Dalyvauti negalėsime" not in open_link(meeting, "gama").text


def test_an_event_with_guests_neither_asks_nor_counts(desk, members):
    event = factories.event()
    assert count(desk, event) is None
    assert "negalėsime" not in open_link(event, "alfa").text + invitation(event).content.text


@pytest.mark.parametrize("own_words", ["", "[Registruotis]({link})"])
def test_the_invitation_offers_to_decline_whatever_its_wording(meeting, own_words):
    if own_words:
        Wording.objects.create(template="news/emails/invitation", language="lt", subject="Kvietimas", text=own_words)
    text = invitation(meeting).content.text
    assert f"{Respondent('ona@example.org').link(meeting)()}?decline=1" in text.partition("Dalyvauti negalėsime")[2]


def test_she_records_and_removes_a_refusal_and_only_the_silent_are_invited_again(desk, meeting, members):
    desk.post(desk_url(meeting, "refusal/"), {"member": members["Beta"].pk})
    desk.post(desk_url(meeting, "refusal/"), {"member": members["Gama"].pk})
    desk.post(desk_url(meeting, "remove-refusal/"), {"member": members["Gama"].pk})
    assert [answer.member for answer in meeting.answers.all()] == [members["Beta"]]
    assert not OutgoingMail.objects.exists()
    people = [Recipient(f"{name.lower()}@example.org", "lt") for name in members]
    queue_invitations(meeting, people, "mailings")
    OutgoingMail.objects.update(status="sent", sent_at=timezone.now())
    register(meeting, "alfa")
    again = people_to_invite_again(meeting, Member.objects.all())
    assert [person.email for person in again.people] == ["gama@example.org"]


def test_a_refusal_outlasts_an_edit_but_not_a_new_time_that_she_confirms(desk, meeting, members):
    CallAnswer.objects.create(post=meeting, member=members["Beta"])
    edit(desk, meeting, venue="Vilnius")
    assert meeting.answers.count() == 1
    day = timezone.localdate(meeting.starts_at) + timedelta(days=7)
    page = edit(desk, meeting, starts_at=f"{day}T10:00", ends_at=f"{day}T12:00")
    assert "ankstesniu laiku: Beta." in page.text
    assert meeting.answers.count() == 1
    desk.post(form_url(meeting), filled_in(page, "title_lt"))
    assert not meeting.answers.exists()
