"""Tests of the accounts that staff create for a member's people."""

import pytest
from django.utils import translation

from members.people.entered import EnteredPerson


@pytest.mark.django_db
def test_a_new_account_does_not_take_the_language_of_the_desk():
    with translation.override("en"):
        assert EnteredPerson("ona@example.org").get_or_create_account().language == "lt"
