"""The desk that most tests of fees use. A file that needs another one overrides it."""

import pytest


@pytest.fixture
def desk(desk):
    # pytest can load this file before Django is set up.
    from tests.support.fees.factories import fee_settings

    fee_settings()
    return desk


@pytest.fixture
def in_english(desk, coordinator):
    coordinator.language = "en"
    coordinator.save()
    desk.cookies.load({"django_language": "en"})
