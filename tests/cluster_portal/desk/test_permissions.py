"""Tests of what a last day at the desk means for a colleague's rights."""

from datetime import date

import pytest

from cluster_portal.desk.permissions import DeskArea, is_coordinator, is_lead_coordinator, staff_with_access, works_on
from tests.support import factories

pytestmark = pytest.mark.django_db
TODAY = date(2024, 5, 2)
YESTERDAY = date(2024, 5, 1)


@pytest.fixture(autouse=True)
def just_after_midnight(clock):
    clock.set(2024, 5, 2, 0, 1)


@pytest.mark.parametrize(("last_day", "has_access"), [(None, True), (TODAY, True), (YESTERDAY, False)])
def test_a_colleague_keeps_the_desk_until_the_last_day_ends(last_day, has_access):
    colleague = factories.person(is_staff=True, desk_until=last_day)
    assert is_coordinator(colleague) == has_access
    assert works_on(colleague, DeskArea.NEWS) == has_access
    assert (colleague in staff_with_access(DeskArea.NEWS)) == has_access


def test_a_colleague_with_a_last_day_does_not_lead_even_with_every_area():
    assert is_lead_coordinator(factories.person(is_staff=True, desk_areas=DeskArea.values))
    assert not is_lead_coordinator(factories.person(is_staff=True, desk_areas=DeskArea.values, desk_until=TODAY))
