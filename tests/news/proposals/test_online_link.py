"""Tests of the link to join a proposed online event."""

import pytest
from django.urls import reverse

from news import publishing
from news.models import Post, Proposal
from news.proposals.accepting import accept
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.news.moments import at
from tests.support.news.proposals.proposing import NEW, NEWS, editor_of, form_data

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("in_may")]
LINK = "https://meet.example.org/slaptas"


def test_the_link_reaches_the_coordinator_and_the_event_but_not_the_public(desk, client):
    author = browser_of(editor_of(factories.member()))
    event = {"kind": "event", "starts_at": at(14, 10), "ends_at": at(14, 12), "online_url": LINK}
    author.post(NEW, form_data(author.get(NEW), **NEWS | event))
    proposal = Proposal.objects.get()
    assert LINK in desk.get(reverse("admin:news_post_proposal", args=[proposal.pk])).text
    post = accept(proposal)
    publishing.publish(Post.objects.all())
    assert post.online_url == LINK
    page = client.get(post.get_absolute_url()).text
    assert post.title in page
    assert LINK not in page
