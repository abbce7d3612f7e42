"""Tests that the portal's password hashes are Django's own, so that earlier and later versions read them."""

import pytest
from django.contrib.auth.hashers import PBKDF2PasswordHasher, PBKDF2SHA1PasswordHasher, check_password, get_hasher

from cluster_portal.settings import PASSWORD_HASHERS
from members.accounts.hashers import QuickPBKDF2Hasher


@pytest.fixture(autouse=True)
def real_hashers(settings):
    settings.PASSWORD_HASHERS = PASSWORD_HASHERS


@pytest.mark.parametrize("password", ["", "klasteris-2020", "Ąžuolas 🌳\0" * 20])
def test_a_hash_is_the_same_as_djangos(password):
    assert get_hasher().encode(password, "druska", 10) == PBKDF2PasswordHasher().encode(password, "druska", 10)


def test_stored_hashes_are_checked_by_the_quick_hasher_at_djangos_strength():
    hasher = get_hasher("pbkdf2_sha256")
    assert isinstance(hasher, QuickPBKDF2Hasher)
    assert hasher.decode(hasher.encode("slapta", "druska"))["iterations"] == PBKDF2PasswordHasher.iterations


def test_a_hash_of_another_of_djangos_hashers_still_works():
    assert check_password("slapta", PBKDF2SHA1PasswordHasher().encode("slapta", "druska", 10))
