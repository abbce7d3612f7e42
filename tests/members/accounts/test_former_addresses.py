"""Tests of the migration that removes the addresses which stopped being primary under earlier versions."""

from datetime import timedelta
from importlib import import_module

import pytest
from allauth.account.models import EmailAddress
from django.db import connection
from django.utils import timezone

from members.models import AccountChange, User
from tests.support import factories

pytestmark = pytest.mark.django_db
FIRST = "pirmas@example.org"
SECOND = "antras@example.org"


@pytest.fixture
def person():
    person = factories.person(FIRST)
    EmailAddress.objects.create(user=person, email=SECOND, verified=True)
    return person


def addresses_after_upgrade(person: User) -> set[str]:
    with connection.cursor() as cursor:
        cursor.execute(import_module("members.migrations.0045_former_addresses").REMOVE)
    return set(EmailAddress.objects.filter(user=person).values_list("email", flat=True))


def test_a_former_address_stops_logging_in(person, client):
    person.account_changes.create(what=AccountChange.What.EMAIL_CHANGED, old_address=FIRST)
    EmailAddress.objects.get(email=SECOND).set_as_primary()
    assert client.login(email=FIRST, password=factories.PASSWORD)
    assert addresses_after_upgrade(person) == {SECOND}
    assert not client.login(email=FIRST, password=factories.PASSWORD)


def test_an_address_that_was_primary_for_a_while_is_removed(person):
    person.account_changes.create(what=AccountChange.What.EMAIL_CHANGED, old_address=FIRST)
    person.account_changes.create(what=AccountChange.What.EMAIL_CHANGED, old_address=SECOND)
    assert addresses_after_upgrade(person) == {FIRST}


def test_an_added_address_stays(person):
    person.account_changes.create(what=AccountChange.What.EMAIL_ADDED, old_address=FIRST)
    assert addresses_after_upgrade(person) == {FIRST, SECOND}


def test_a_spare_address_that_is_older_than_the_primary_one_stays(person):
    EmailAddress.objects.create(user=person, email="trecias@example.org", verified=True).set_as_primary()
    EmailAddress.objects.get(email=FIRST).delete()
    assert addresses_after_upgrade(person) == {SECOND, "trecias@example.org"}


def test_a_former_address_goes_although_the_record_of_its_change_has_expired(person):
    User.objects.filter(pk=person.pk).update(date_joined=timezone.now() - AccountChange.KEPT - timedelta(days=1))
    assert addresses_after_upgrade(person) == {FIRST}
