"""Tests of the database's ballot guard from other connections."""

import psycopg2
import pytest

from applications.workflow import voting
from tests.support.applications.guarded_tables import (
    REFUSED_BY_GUARD,
    STATEMENTS,
    create_records,
    everything,
    guard_setting,
)
from tests.support.processes import database_url

pytestmark = pytest.mark.django_db(transaction=True)


def test_a_connection_that_knows_no_django_is_refused_too():
    guarded = create_records()
    before = everything()
    found = {}
    outside = psycopg2.connect(database_url())
    try:
        for sql, _words in STATEMENTS:
            with pytest.raises(psycopg2.Error) as refusal:
                outside.cursor().execute(sql.format(**guarded.numbers))
            outside.rollback()
            found[sql] = str(refusal.value).splitlines()[0]
    finally:
        outside.close()
    assert [sql for sql, words in STATEMENTS if words not in found[sql]] == []
    assert everything() == before


def test_it_is_open_in_no_other_connection_meanwhile():
    guarded = create_records()
    outside = psycopg2.connect(database_url())
    try:
        with voting.cast_vote.locked_transaction(guarded.application, guarded.founders[2].voter):
            assert guard_setting() == "open"
            with pytest.raises(psycopg2.Error, match=REFUSED_BY_GUARD):
                outside.cursor().execute("UPDATE applications_vote SET choice = 'for'")
    finally:
        outside.close()
    assert guard_setting() != "open"
