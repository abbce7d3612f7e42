import pytest
from django.test import Client


@pytest.fixture(autouse=True)
def watched_locks(no_rendering_under_locks):
    """Watch every test of posts, so that a new page or task that renders under a lock is found."""


@pytest.fixture
def desk(coordinator):
    client = Client()
    client.force_login(coordinator, backend="django.contrib.auth.backends.ModelBackend")
    return client
