"""Tests that a held email about an event or a call is not sent once it is too late for what it asks."""

from datetime import timedelta

import pytest

from cluster_portal.mail.expiry import withdraw_expired
from cluster_portal.mail.models import Announcement, OutgoingMail
from cluster_portal.mail.outbox import Recipient
from news.events.emails import email_reminder
from news.mail.emails import queue_invitations
from news.mail.inviting import summarise_sent_invitations
from tests.support import factories
from tests.support.news.clock import clock  # noqa: F401
from tests.support.news.moments import at
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db


@pytest.fixture
def statuses_at(clock):  # noqa: F811
    def read(moment):
        clock(moment)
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
