"""Tests that a held email about an event or a call is not sent once it is too late for what it asks."""

from copy import copy
from datetime import timedelta

import pytest
from django.urls import reverse

from cluster_portal.mail.expiry import withdraw_expired
from cluster_portal.mail.models import Announcement, OutgoingMail
from cluster_portal.mail.outbox import Recipient
from news.events.emails import (
    email_confirmation_link,
    email_reminder,
    notify_event_changed,
    notify_moved_off_waiting_list,
)
from news.events.registering import call_off, notify_and_refill_after_edit
from news.mail.emails import queue_invitations
from news.mail.inviting import summarise_sent_invitations
from news.models import Post
from news.publishing import take_back
from news.respondents import Respondent
from news.tasks import has_missed_its_emails, remind_of_calls, remind_of_proposals
from tests.support import factories
from tests.support.news.moments import at
from tests.support.news.proposals.factories import proposal
from tests.support.news.proposals.proposing import editor_of
from tests.support.news.registrations import register

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("in_may")]


@pytest.fixture
def statuses_at(clock):
    def read(moment):
        clock.set_to(moment)
        withdraw_expired()
        return dict(OutgoingMail.objects.values_list("kind", "status"))

    return read


def test_nobody_is_asked_to_come_to_an_event_that_is_over(statuses_at):
    event = factories.event(places=1)
    (ona,) = register(event, "ona")
    register(event, "jonas")
    email_reminder(event, {ona.email})
    assert set(statuses_at(event.starts_at - timedelta(minutes=1)).values()) == {"queued"}
    assert statuses_at(event.ends_at) == {"registered": "failed", "waiting": "failed", "reminder": "discarded"}


@pytest.mark.parametrize(("create", "field"), [(factories.event, "last_day"), (factories.call, "answer_by")])
def test_an_invitation_waits_until_the_last_day_ends_and_then_counts_as_not_sent(statuses_at, create, field):
    post = create(**{field: at(8, 12).date()})
    queue_invitations(post, [Recipient("ona@example.org", "lt")], Announcement.NEWS)
    assert list(statuses_at(at(8, 23)).values()) == ["queued"]
    assert list(statuses_at(at(9, 0)).values()) == ["failed"]
    assert summarise_sent_invitations(post).people == 0


def test_a_freed_place_is_not_announced_after_the_event(statuses_at):
    event = factories.event()
    notify_moved_off_waiting_list(event, register(event, "ona"))
    assert statuses_at(event.starts_at)["moved_up"] == "queued"
    assert statuses_at(event.ends_at)["moved_up"] == "failed"


@pytest.mark.parametrize("days", [-1, 5])
def test_waiting_emails_expire_by_the_new_time_of_a_moved_event(statuses_at, days):
    event = factories.event(places=1)
    register(event, "ona")
    register(event, "jonas")
    before = copy(event)
    event.starts_at += timedelta(days=days)
    event.ends_at += timedelta(days=days)
    event.save()
    notify_event_changed(event, before)
    assert set(statuses_at(event.starts_at - timedelta(minutes=1)).values()) == {"queued"}
    assert statuses_at(event.ends_at) == {"registered": "failed", "waiting": "failed", "event_changed": "queued"}


def test_a_guest_is_not_asked_to_confirm_after_the_last_day(statuses_at):
    email_confirmation_link(factories.event(last_day=at(8, 12).date()), Respondent("ona@example.org"), "lt")
    assert list(statuses_at(at(8, 23)).values()) == ["queued"]
    assert list(statuses_at(at(9, 0)).values()) == ["discarded"]


@pytest.mark.parametrize("day", [6, 10])
def test_a_guests_link_waits_until_the_new_last_day(statuses_at, day):
    event = factories.event(last_day=at(8, 12).date())
    email_confirmation_link(event, Respondent("ona@example.org"), "lt")
    before = copy(event)
    event.last_day = at(day, 12).date()
    event.save()
    notify_and_refill_after_edit(event, before)
    assert list(statuses_at(at(day, 23)).values()) == ["queued"]
    assert list(statuses_at(at(day + 1, 0)).values()) == ["discarded"]


def test_a_guest_is_not_asked_to_confirm_for_a_cancelled_or_unpublished_event():
    cancelled = factories.event()
    email_confirmation_link(cancelled, Respondent("ona@example.org"), "lt")
    email_confirmation_link(factories.event(slug="kitas"), Respondent("jonas@example.org"), "lt")
    call_off(cancelled, "Susirgo lektorius.")
    assert OutgoingMail.objects.get(status="queued").to == "jonas@example.org"
    take_back(Post.objects.filter(slug="kitas"))
    assert not OutgoingMail.objects.filter(status="queued").exists()


def test_the_staff_are_not_reminded_of_a_day_that_has_passed(statuses_at, coordinator):
    member = factories.member()
    proposal(member, editor_of(member), "call", answer_by=at(24, 12).date())
    factories.call(answer_by=at(24, 12).date())
    assert not statuses_at(at(20, 12))
    remind_of_calls()
    remind_of_proposals()
    assert statuses_at(at(24, 23)) == {"closes": "queued", "reminder": "queued"}
    assert statuses_at(at(25, 0)) == {"closes": "failed", "reminder": "discarded"}


def test_a_post_that_grew_too_old_to_be_emailed_says_so_until_it_is_sent(clock, desk, coordinator):
    post = factories.call(mailed_at=None, published_at=at(1, 12), answer_by=at(24, 12).date())
    url = reverse("admin:news_post_overview", args=[post.pk])
    for day, is_said in [(7, False), (9, True)]:
        clock.set_to(at(day, 12))
        desk.force_login(coordinator)
        assert ("neišsiųsta el. paštu" in desk.get(url).text.lower()) == is_said
    queue_invitations(post, [Recipient("ona@example.org", "lt")], Announcement.NEWS)
    assert "neišsiųsta el. paštu" not in desk.get(url).text.lower()


def test_old_news_is_not_marked_as_having_missed_its_emails(clock):
    post = Post.objects.create(
        slug="sena", title_lt="Sena", body_lt="Tekstas", status="published", published_at=at(1, 12)
    )
    for days, is_marked in [(8, True), (31, False)]:
        clock.set_to(post.published_at + timedelta(days=days))
        assert has_missed_its_emails(post) == is_marked
