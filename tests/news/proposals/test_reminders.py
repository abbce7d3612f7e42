"""Tests of the email that keeps a proposed event or partner search from passing unseen."""

import pytest
from django.urls import reverse

from cluster_portal.mail.models import OutgoingMail
from news.tasks import remind_of_proposals
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.moments import at
from tests.support.news.proposals.factories import proposal
from tests.support.news.proposals.proposing import editor_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("in_may")]


@pytest.mark.parametrize("kind", ["event", "call"])
def test_the_staff_hear_once_of_a_waiting_proposal_whose_day_is_near(kind, clock, coordinator, desk):
    member = factories.member()
    author = editor_of(member)
    near = proposal(member, author, kind)
    proposal(member, author)
    proposal(member, author, kind, returned_at=at(4, 10), note="Ne")
    proposal(factories.member(status="suspended"), author, kind)
    for day, expected in [(9, []), (10, [coordinator.email]), (11, [coordinator.email])]:
        clock.set_to(at(day, 10))
        remind_of_proposals()
        assert [mail.to for mail in OutgoingMail.objects.all()] == expected

    desk.force_login(coordinator)
    url = reverse("admin:news_post_proposal_return", args=[near.pk])
    desk.post(url, filled_in(desk.get(url), "note") | {"note": "Ne"})
    assert OutgoingMail.objects.get(to=coordinator.email).status == "discarded"
