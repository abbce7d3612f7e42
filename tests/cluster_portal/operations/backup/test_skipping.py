"""Tests of the gap that a restore leaves in the numbers when the previous database is gone."""

from datetime import timedelta

from applications.models import Minutes
from cluster_portal.base.numbering import peek_next_number
from cluster_portal.operations.backup.skipping import skip_lost_numbers
from members.models import Certificate, Member, PaymentNotice
from tests.support import factories


def test_every_series_that_can_have_begun_continues_after_a_gap(db, clock):
    clock.set(2028, 1, 2, 2)
    factories.member(number=7)
    skip_lost_numbers(timedelta(days=3), {})
    expected = {Minutes: [104, 104, 1, 1], Certificate: [106, 106, 1, 1], PaymentNotice: [106, 106, 106, 1]}
    for model, numbers in expected.items():
        assert [peek_next_number(model, "sequence", year=year) for year in range(2027, 2031)] == numbers
    assert factories.member(number=peek_next_number(Member)).number == 111
    assert peek_next_number(Member) == 112
