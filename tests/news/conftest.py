import pytest
from django.test import Client


@pytest.fixture
def desk(coordinator):
    client = Client()
    client.force_login(coordinator, backend="django.contrib.auth.backends.ModelBackend")
    return client
