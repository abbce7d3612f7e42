"""Tests of the warning before a founder is left without a voter."""

import pytest

from members.models import Representative
from tests.support import factories
from tests.support.members.access import close_account, represent, say_has_left

pytestmark = pytest.mark.django_db


def voters() -> int:
    return Representative.objects.filter(role="voter", user__is_active=True).count()


def test_closing_the_account_of_the_only_voter_says_so_first(desk, founders):
    assert "niekas negalės balsuoti" in close_account(founders[0].voter, desk)
    assert voters() == 4


@pytest.mark.parametrize("successor", [{}, {"email": "jonas@example.org", "roles": ["voter"]}])
def test_another_voter_in_the_place_of_the_last_is_nothing_to_warn_about(successor):
    founder = factories.member("Alfa", is_founder=True)
    represent(founder, "ona", "voter")
    said = say_has_left(founder, "ona", factories.person(is_staff=True, language="en"), **successor)
    assert ("nobody can vote" in said) == (not successor)
    assert voters() == bool(successor)
