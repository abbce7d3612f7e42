"""A fixed clock that each test can move. It applies to all tests of the file or conftest that imports it."""

import pytest

from tests.support.news.moments import NOW


@pytest.fixture(autouse=True)
def clock(monkeypatch):
    def set_to(moment) -> None:
        monkeypatch.setattr("django.utils.timezone.now", lambda: moment)

    set_to(NOW)
    return set_to
