"""Tests of publishing old news under its real date."""

from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import Announcement, OutgoingMail, Subscription
from news import tasks
from news.models import Post
from tests.support import factories


def draft(**fields) -> Post:
    return Post.objects.create(slug="sena", title_lt="Sena naujiena", body_lt="Tekstas", **fields)


def step_url(post: Post) -> str:
    return reverse("admin:news_post_publish_old", args=[post.pk])


@pytest.mark.parametrize("days", [0, 1, 250])
def test_old_news_keeps_its_date_and_is_emailed_to_nobody(desk, coordinator, days):
    Subscription.objects.choose("ona@example.org", Announcement.NEWS, True, "lt")
    factories.member(contact_email="jonas@example.org")
    post = draft(status="published", published_at=timezone.now() + timedelta(days=1), to_members_by=coordinator)
    day = timezone.localdate() - timedelta(days=days)
    desk.post(step_url(post), {"day": day})
    assert desk.post(step_url(post), {"day": "2020-01-01"}).context["obstacles"] == ["Įrašas jau paskelbtas."]
    assert timezone.localdate(Post.objects.published().get().published_at) == day
    assert (tasks.mail_new_posts(), OutgoingMail.objects.count()) == (0, 0)


@pytest.mark.parametrize("button", ["_schedule", "_now"])
def test_a_past_day_on_the_publishing_page_publishes_nothing_and_shows_the_way(desk, button):
    post = draft()
    page = desk.post(f"/admin/news/post/publish/?post={post.pk}", {"at": "2020-04-01T10:00", button: "1"})
    assert step_url(post) in page.text
    assert Post.objects.live().count() == 0


def test_what_is_still_to_come_is_no_old_news(desk):
    today = timezone.localdate()
    assert list(desk.post(step_url(draft()), {"day": today + timedelta(days=1)}).context["step"].errors) == ["day"]
    for post in (factories.event(status="draft"), factories.call(status="draft")):
        assert len(desk.post(step_url(post), {"day": today}).context["obstacles"]) == 1
    assert Post.objects.live().count() == 0
