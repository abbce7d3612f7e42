"""Tests of the warning before a founder is left without a voter. Saving again confirms the change."""

import pytest
from django.urls import reverse

from members.models import Representative
from tests.support import factories
from tests.support.markup import markup
from tests.support.members.access import represent, say_has_left
from tests.support.members.admin_forms import sent_back

pytestmark = pytest.mark.django_db
WORDS = "Išsaugojus niekas negalės balsuoti"


def voters() -> int:
    return Representative.objects.filter(role="voter", user__is_active=True).count()


def test_closing_the_account_of_the_only_voter_is_asked_about_once(desk, founders):
    voter = founders[0].voter
    address = reverse("admin:members_user_change", args=[voter.pk])
    sent = sent_back(desk.get(address))
    del sent["is_active"]
    page = desk.post(address, sent)
    assert WORDS in markup(page)
    assert f'name="without_voter" value="{founders[0].pk}"' in markup(page)
    assert voters() == 5
    assert desk.post(address, {**sent, "without_voter": founders[0].pk}).status_code == 302
    assert voters() == 4


@pytest.mark.parametrize("successor", [{}, {"email": "jonas@example.org", "roles": ["voter"]}])
def test_another_voter_in_the_place_of_the_last_is_nothing_to_warn_about(successor):
    founder = factories.member("Alfa", is_founder=True)
    represent(founder, "ona", "voter")
    said = say_has_left(founder, "ona", factories.person(is_staff=True, language="en"), **successor)
    assert ("nobody can vote" in said) == (not successor)
    assert voters() == bool(successor)
