"""Fixtures that turn the page cache on, as in production. These tests commit their writes."""

import pytest

from cluster_portal.page_cache import generation


@pytest.fixture
def keeping(settings, transactional_db):
    """Turn the page cache on and empty it."""
    settings.PAGE_CACHE = True
    generation.latest.reset(None)
    generation.latest.expire()
    yield
    generation.latest.reset(None)
    generation.latest.expire()
