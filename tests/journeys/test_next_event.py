"""Browser test of a coordinator who repeats a training next month."""

from datetime import timedelta

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from cluster_portal.mail.models import OutgoingMail
from news.models import Post, Registration
from news.tasks import mail_new_posts
from tests.journeys.audit import faults
from tests.journeys.hand import Hand
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_next_months_training_is_copied_and_published_in_five_presses(person, coordinator):
    noon = timezone.localtime().replace(hour=12, minute=0, second=0, microsecond=0)
    held = factories.event(title_lt="Meistrų mokymai", starts_at=noon - timedelta(days=3), places=1, is_mailed=False)
    Registration.objects.create(post=held, name="Ona", status="coming", attended=True)
    Registration.objects.create(post=held, name="Jonas", email="jonas@example.org", language="lt", status="waiting")

    desk = person(coordinator.email)
    hand = Hand(desk)
    hand.begin()
    hand.press("link", "Renginiai")
    hand.press("link", "Meistrų mokymai")
    hand.press("link", "Kopijuoti kitai datai")
    assert faults(desk) == []
    hand.press("button", "Kopijuoti ir paskelbti…")
    hand.press("button", "Paskelbti dabar")
    hand.said("Siunčiama laiškų: 1.")
    assert hand.presses == 5

    copy = Post.objects.published().upcoming().get()
    expect(desk).to_have_url(f"/admin/news/post/{copy.pk}/")
    mail_new_posts()
    assert OutgoingMail.objects.get(topic=copy.topic).to == "jonas@example.org"
