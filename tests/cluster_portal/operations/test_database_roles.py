"""Tests that the portal works as a database role that owns nothing and cannot alter the history."""

from datetime import timedelta

import psycopg2
import pytest
from django.core.management import call_command
from django.db import connection, transaction

from applications.models import Application
from applications.workflow import admission
from cluster_portal.local_services.postgres import RUNTIME_ROLE
from cluster_portal.mail import outbox
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.operations import retention, seals
from cluster_portal.operations.checks import history
from cluster_portal.operations.checks.finding import State
from members.models import Member, Tag
from members.privacy.erasure import anonymise
from tests.support import factories
from tests.support.applications.guarded_tables import CHANGES, COLUMNS, RECORDS, STATEMENTS, create_records, everything
from tests.support.processes import as_the_portal, database_url

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def portal_role(transactional_db):
    """Make the test's connection use the portal's runtime role too."""
    with as_the_portal():
        connection.close()
        with connection.cursor() as cursor:
            cursor.execute("SELECT current_user")
            assert cursor.fetchone() == (RUNTIME_ROLE,)
        yield
    connection.close()


def test_all_work_is_done_without_owning_a_table(portal_role):
    """This covers an application up to its emails, and work that needs privileges: table locks, erasing and pruning."""
    founders = factories.founders()
    coordinator = factories.person(is_staff=True)
    applicant = factories.person()
    application = factories.approved(applicant, coordinator, founders)
    admission.admit(application, coordinator)
    application = Application.objects.get(pk=application.pk)
    assert application.member in Member.objects.all()
    assert application.minutes.count() == 2
    verbs = [
        row.pgh_context.metadata["verb"] for row in application.history.exclude(pgh_context=None).order_by("pgh_id")
    ]
    assert verbs[-1] == "admit"
    assert OutgoingMail.objects.filter(topic=application.topic, to=applicant.email).count() >= 2

    other = factories.person()
    factories.application(other)
    anonymise(other)
    seals.make_seal()
    Tag.objects.create(name_lt="lazeris")
    Tag.objects.create(name_lt="pjovimas").absorb(Tag.objects.filter(name_lt="lazeris"))
    outbox.erase_email_address(applicant.email, "person-1@anonymised.invalid")
    for rule in retention.RULES.values():
        rule.erase(timedelta(days=rule.days))
    call_command("clearsessions")
    assert history.roles().state == State.OK


def attacks(numbers: dict[str, int]) -> list[str]:
    """Return SQL statements that would alter the history unnoticed if the role were allowed to run them."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT string_agg(tgname, ',') FROM pg_trigger WHERE tgname LIKE 'pgtrigger%'")
        ignoring = f"SET LOCAL pgtrigger.ignore = '{{{cursor.fetchone()[0]}}}'"
        cursor.execute("SELECT tgfoid::regproc FROM pg_trigger WHERE tgname LIKE 'pgtrigger_cast_insert%'")
        recording = cursor.fetchone()[0]
    tables = (*CHANGES, *RECORDS, "operations_seal")
    refused = [sql.format(**numbers) for sql, _words in STATEMENTS]
    return [
        *refused,
        *(f"{ignoring}; {sql}" for sql in refused),
        *(f"SET LOCAL portal.door = 'open'; UPDATE {table} SET {COLUMNS[table]}" for table in RECORDS),
        *(f"ALTER TABLE {table} DISABLE TRIGGER USER" for table in tables),
        *(f"DROP TABLE {table} CASCADE" for table in tables),
        "TRUNCATE members_member CASCADE",
        "SET session_replication_role = replica",
        f"SET ROLE {connection.settings_dict['USER']}",
        "DROP FUNCTION never_emptied CASCADE",
        (
            "CREATE OR REPLACE FUNCTION _pgtrigger_should_ignore(trigger_name name) RETURNS bool LANGUAGE sql AS"
            " 'SELECT true'"
        ),
        "INSERT INTO applications_votehistory SELECT * FROM applications_votehistory",
        "INSERT INTO operations_seal (sealed_at, covers, value) VALUES (now(), '{}', '')",
        "DELETE FROM operations_seal",
        # The trigger functions write with their owner's privileges, so the role must not attach them to its tables.
        (
            "CREATE TEMP TABLE mine (LIKE applications_vote); CREATE TRIGGER forge AFTER INSERT ON mine FOR EACH ROW"
            f" EXECUTE FUNCTION {recording}()"
        ),
    ]


def test_nothing_recorded_can_be_changed(transactional_db):
    guarded = create_records()
    seals.make_seal()
    before = everything()
    statements = attacks(guarded.numbers)
    answers = dict.fromkeys(statements, "")
    with as_the_portal():
        outside = psycopg2.connect(database_url())
    try:
        for sql in statements:
            try:
                outside.cursor().execute(sql)
            except psycopg2.Error as refusal:
                answers[sql] = refusal.pgcode
            outside.rollback()
    finally:
        outside.close()
    # 42501 is insufficient_privilege, and P0001 is an exception raised by a trigger.
    assert {sql: answer for sql, answer in answers.items() if answer not in ("42501", "P0001")} == {}
    assert everything() == before


def test_what_it_changes_past_the_workflow_is_recorded(transactional_db):
    """A setting can disable the guard, because the workflow needs that. No setting can disable the history."""
    guarded = create_records()
    rows = guarded.application.ballot.votes.earliest("pk").history.count
    count = rows()
    with as_the_portal():
        outside = psycopg2.connect(database_url())
    with outside, outside.cursor() as cursor:
        cursor.execute("SELECT string_agg(tgname, ',') FROM pg_trigger WHERE tgname LIKE 'pgtrigger%'")
        cursor.execute("SELECT set_config('pgtrigger.ignore', %s, false)", [f"{{{cursor.fetchone()[0]}}}"])
        cursor.execute("SET portal.door = 'open'; UPDATE applications_vote SET choice = 'for'")
    outside.close()
    assert rows() == count + 1


def test_who_did_it_is_not_rewritten_by_a_later_transaction(transactional_db):
    """The stock pghistory function would update whichever context row a session setting names."""
    create_records()
    with connection.cursor() as cursor:
        cursor.execute("SELECT id::text, metadata::text FROM pghistory_context ORDER BY created_at LIMIT 1")
        known = cursor.fetchone()
        cursor.execute(
            "SELECT set_config('pghistory.context_id', %s, false),"
            " set_config('pghistory.context_metadata', '{\"user\": 1}', false)",
            known[:1],
        )
        cursor.execute("UPDATE members_user SET is_staff = NOT is_staff")
        cursor.execute("SELECT id::text, metadata::text FROM pghistory_context WHERE id = %s", known[:1])
        assert cursor.fetchone() == known
        cursor.execute("RESET pghistory.context_id; RESET pghistory.context_metadata")


def test_nor_where_two_settings_make_the_same_number(transactional_db):
    """The context ID combines a setting and the transaction ID, so "a1" with 23 collides with "a" with 123."""
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(
            "INSERT INTO pghistory_context (id, metadata, created_at, updated_at)"
            " VALUES (md5('a' || pg_current_xact_id())::uuid, '{\"user\": 1}', now() - interval '1 day', now())"
        )
        cursor.execute(
            "SELECT set_config('pghistory.context_id', 'a', true),"
            " set_config('pghistory.context_metadata', '{\"user\": 2}', true), _pgh_attach_context()"
        )
        made = cursor.fetchone()[2]
        cursor.execute("SELECT metadata::text FROM pghistory_context WHERE id = %s", [made])
        assert '"user": 1' in str(cursor.fetchone())
