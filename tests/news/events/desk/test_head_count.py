"""Tests of entering how many people came to a past event."""

from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from news.events.desk.start_page import IS_UNTICKED
from news.models import Post, Registration
from tests.support import factories


@pytest.fixture
def event(db):
    return factories.event(starts_at=timezone.now() - timedelta(days=200))


def enter(desk, event: Post, typed: str, **data) -> int | None:
    """Submit the step, and return the head count that is stored afterwards."""
    desk.post(reverse("admin:news_post_head-count", args=[event.pk]), {"head_count": typed, **data})
    event.refresh_from_db()
    return event.head_count


def test_a_head_count_is_shown_recorded_and_can_be_removed(desk, event):
    Registration.objects.create(post=event, name="Ona", status="coming")
    assert enter(desk, event, "31") == 31
    assert "Dalyvavo: 31" in desk.get(reverse("admin:news_post_events")).text
    assert event.events.latest("pgh_id").head_count == 31
    assert list(Post.objects.filter(IS_UNTICKED)) == []
    assert enter(desk, event, "") is None
    assert list(Post.objects.filter(IS_UNTICKED)) == [event]


def test_a_slip_does_not_replace_the_head_count(desk, event):
    for name in ("Ona", "Jonas"):
        desk.post(
            reverse("admin:news_post_add-person", args=[event.pk]), {"name": name, "email": f"{name}@example.org"}
        )
    enter(desk, event, "31")
    assert [enter(desk, event, typed) for typed in ("1", "apie 30", "9999999999")] == [31] * 3
    assert enter(desk, event, "40", seen="None") == 31
    assert OutgoingMail.objects.count() == 0


def test_a_coming_event_takes_no_head_count(desk):
    assert enter(desk, factories.event(), "31") is None
