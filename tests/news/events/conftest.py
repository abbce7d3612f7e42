"""Fixtures that run the event tests on a fixed clock, which each test can move."""

import pytest

from tests.support.news.moments import NOW


@pytest.fixture(autouse=True)
def clock(monkeypatch):
    def set_to(moment) -> None:
        monkeypatch.setattr("django.utils.timezone.now", lambda: moment)

    set_to(NOW)
    return set_to
