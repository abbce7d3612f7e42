"""Tests that a log-in hashes a password once."""

from unittest import mock

import pytest
from django.contrib.auth import get_user
from django.contrib.auth.hashers import MD5PasswordHasher

from tests.support import factories

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("name", ["known", "unknown", "passwordless", "closed"])
@pytest.mark.parametrize("password", ["a wrong password", factories.PASSWORD])
def test_a_password_is_hashed_once_whatever_the_address(client, name, password):
    factories.person("known@example.org")
    factories.person("closed@example.org", is_active=False)
    passwordless = factories.person("passwordless@example.org")
    passwordless.set_unusable_password()
    passwordless.save()
    with mock.patch.object(MD5PasswordHasher, "encode", autospec=True, side_effect=MD5PasswordHasher.encode) as encode:
        client.post("/paskyra/login/", {"login": f"{name}@example.org", "password": password})
    assert encode.call_count == 1
    assert get_user(client).is_authenticated == ((name, password) == ("known", factories.PASSWORD))
