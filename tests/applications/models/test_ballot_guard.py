"""Tests that the database lets only the workflow change votes, recusals and ballots, and nobody the history."""

from copy import deepcopy

import pytest
from django.db import DatabaseError, connection, transaction
from django.utils import timezone

from applications.exceptions import Refused, VotingClosed
from applications.models import Ballot, Recusal, Vote
from applications.workflow import balloting, voting
from applications.workflow.transitions import allow_ballot_writes
from tests.support import factories
from tests.support.applications.guarded_tables import (
    CHANGES,
    COLUMNS,
    RECORDS,
    REFUSED_BY_GUARD,
    REFUSED_FOR_GOOD,
    STATEMENTS,
    create_records,
    everything,
    guard_setting,
)

pytestmark = pytest.mark.django_db


@pytest.fixture(scope="module")
def shared(module_rows):
    with module_rows():
        return create_records()


@pytest.fixture
def records(db, shared):
    return deepcopy(shared)


@pytest.mark.parametrize(("sql", "words"), STATEMENTS)
def test_sql_past_the_workflow_is_refused(records, sql, words):
    before = everything()
    with pytest.raises(DatabaseError, match=words), transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(sql.format(**records.numbers))
    assert everything() == before


@pytest.mark.parametrize("table", RECORDS)
def test_the_history_stays_protected_with_the_guard_lifted(records, table):
    for sql in (f"UPDATE {table} SET {COLUMNS[table]}", f"DELETE FROM {table}"):
        with (
            pytest.raises(DatabaseError, match=REFUSED_FOR_GOOD),
            transaction.atomic(),
            allow_ballot_writes(),
            connection.cursor() as cursor,
        ):
            cursor.execute(sql)


@pytest.mark.parametrize(
    "change",
    [
        lambda ballot, founder: Vote.objects.update(choice="for"),
        lambda ballot, founder: ballot.votes.first().save(),
        lambda ballot, founder: ballot.votes.all().delete(),
        lambda ballot, founder: Vote.objects.bulk_create(
            [Vote(ballot=ballot, founder=founder, voter=founder.voter, choice="for", cast_at=timezone.now())]
        ),
        lambda ballot, founder: Recusal.objects.all().delete(),
        lambda ballot, founder: ballot.save(),
        lambda ballot, founder: ballot.delete(),
        lambda ballot, founder: ballot.application.delete(),
        lambda ballot, founder: ballot.entitled.remove(founder),
        lambda ballot, founder: ballot.entitled.add(factories.founder()),
    ],
)
def test_djangos_own_ways_are_refused(records, change):
    before = everything()
    ballot = Ballot.objects.get(pk=records.numbers["ballot"])
    with pytest.raises(DatabaseError), transaction.atomic():
        change(ballot, records.founders[3])
    assert everything() == before


# The guard is active again after each step.


def refused():
    with pytest.raises(DatabaseError, match=REFUSED_BY_GUARD), transaction.atomic():
        Vote.objects.update(choice="for")
    return True


def test_it_is_back_after_a_step(records):
    assert connection.in_atomic_block  # The test's transaction continues after the step's has ended.
    voting.cast_vote(records.application, records.founders[2].voter, "abstain")
    assert guard_setting() == ""
    assert refused()


def test_it_is_back_after_a_refusal_within_the_step(records):
    with pytest.raises(Refused):
        voting.cast_vote(records.application, records.founders[2].voter, "perhaps")
    assert guard_setting() != "open"
    assert refused()


def test_it_is_back_after_a_failure_within_the_step(records, monkeypatch):
    def fail(*arguments, **about):  # This simulates a broken email template.
        raise RuntimeError

    monkeypatch.setattr("applications.emails.email_staff", fail)
    with pytest.raises(RuntimeError):
        voting.recuse(records.application, records.founders[2].voter, "competitor")
    assert guard_setting() != "open"
    assert refused()
    assert Recusal.objects.filter(founder=records.founders[2]).count() == 0


def test_it_is_back_after_the_database_itself_refused_a_row(records):
    with (
        pytest.raises(DatabaseError),
        voting.cast_vote.locked_transaction(records.application, records.founders[1].voter) as locked,
    ):
        Vote.objects.create(
            ballot=locked.ballot,
            founder=records.founders[1],  # This founder has already voted.
            voter=records.founders[1].voter,
            choice="for",
            cast_at=timezone.now(),
        )
    assert guard_setting() != "open"
    assert refused()


def test_it_is_not_lifted_for_a_step_that_is_not_legal(records):
    factories.past_deadline(records.application)
    balloting.close_voting(records.application, None)
    with (
        pytest.raises(VotingClosed),
        voting.cast_vote.locked_transaction(records.application, records.founders[2].voter),
    ):
        pytest.fail("it opened")
    assert refused()


# Constraints apply even while the guard is lifted.


@pytest.mark.parametrize(
    ("sql", "constraint"),
    [
        (CHANGES["applications_vote"][0].replace("{founder}", "{voted}"), "one_vote_a_founder"),
        ("UPDATE applications_vote SET choice = 'perhaps'", "vote_choice_known"),
        ("UPDATE applications_vote SET manner = 'pigeon'", "vote_manner_known"),
        ("UPDATE applications_vote SET manner = 'recorded'", "recorded_vote_has_its_source"),
        ("UPDATE applications_vote SET reference = 'Nr. 7'", "recorded_vote_has_its_source"),
        ("UPDATE applications_vote SET objected_at = now()", "recorded_vote_has_its_source"),
        (CHANGES["applications_recusal"][0].replace("{founder}", "{recused}"), "one_recusal_a_founder"),
        ("UPDATE applications_recusal SET interest = 'friendship'", "recusal_interest_known"),
        ("UPDATE applications_ballot SET outcome = 'approved'", "closed_has_outcome"),
        ("UPDATE applications_ballot SET closed_at = now()", "closed_has_outcome"),
        ("UPDATE applications_ballot SET closes_at = opened_at", "closes_after_opening"),
    ],
)
def test_nonsense_is_refused_with_the_guard_lifted(records, sql, constraint):
    numbers = {**records.numbers, "voted": records.founders[1].pk, "recused": records.founders[0].pk}
    with (
        pytest.raises(DatabaseError, match=constraint),
        transaction.atomic(),
        allow_ballot_writes(),
        connection.cursor() as cursor,
    ):
        cursor.execute(sql.format(**numbers))


def test_the_minutes_number_is_given_once(records):
    columns = "application_id, year, sequence, edition, round, issued_at, content, pdf_lt, pdf_en, sha256_lt, sha256_en"
    with pytest.raises(DatabaseError, match="minutes_number_once"), transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(f"INSERT INTO applications_minutes ({columns}) SELECT {columns} FROM applications_minutes")
