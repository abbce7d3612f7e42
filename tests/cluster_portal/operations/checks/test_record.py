"""Tests of the doctor's checks on the history other than the seals, and of when seals are made."""

import psycopg2
import pytest
from django.db import connection

from cluster_portal.operations import seals
from cluster_portal.operations.checks import history
from cluster_portal.operations.checks.finding import State
from cluster_portal.operations.models import Seal
from tests.support import factories
from tests.support.processes import database_url

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize(
    "change",
    [
        "ALTER TABLE applications_minutes DISABLE TRIGGER USER",
        "DROP TRIGGER never_emptied ON applications_vote",
    ],
)
def test_the_doctor_misses_a_guard_that_is_off(change):
    assert history.guards().state == State.OK
    with connection.cursor() as cursor:
        cursor.execute(change)
    assert history.guards().state == State.FAULT


def test_a_day_is_sealed_once_and_a_standstill_is_told(clock):
    assert history.record().state == State.WARNING
    assert (seals.seal_when_due(), seals.seal_when_due(), Seal.objects.count()) == (True, False, 1)
    assert history.record().state == State.OK
    clock.move(days=3)
    assert history.record().state == State.WARNING
    assert (seals.seal_when_due(), Seal.objects.count()) == (True, 2)


@pytest.mark.django_db(transaction=True)
def test_who_is_writing_is_not_made_to_wait():
    """Sealing is retried on the next run, and does not skip the rows of a transaction that was in progress."""
    factories.submitted(factories.person())
    outside = psycopg2.connect(database_url())
    outside.cursor().execute("UPDATE applications_application SET status = 'withdrawn'")
    assert seals.seal_when_due() is False
    outside.commit()
    outside.close()
    assert seals.seal_when_due() is True
    assert seals.broken_seal_times() == []
