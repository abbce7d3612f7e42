"""Tests of the chain of seals over the history, and of what `manage.py doctor` reports about it."""

import json
from copy import deepcopy

import pytest
from django.core.management import call_command
from django.db import connection
from django.utils import timezone

from cluster_portal.base.required import require_not_none
from cluster_portal.operations import seals
from cluster_portal.operations.mail_kinds import seal_check_command
from cluster_portal.operations.models import Seal
from members.privacy.erasure import anonymise
from tests.support import factories
from tests.support.applications.guarded_tables import create_records

pytestmark = pytest.mark.django_db


@pytest.fixture(scope="module")
def shared(module_rows):
    """Create a ballot with its history and minutes and seal it. Then create another under a second seal."""
    with module_rows():
        guarded = create_records()
        seals.make_seal()
        factories.submitted(factories.person())
        seals.make_seal()
        return guarded


@pytest.fixture
def records(db, shared):
    return deepcopy(shared)


def as_superuser(sql: str) -> None:
    """Run the SQL with all triggers disabled, which only a PostgreSQL superuser can do."""
    with connection.cursor() as cursor:
        cursor.execute(
            f"SET LOCAL session_replication_role = replica; {sql}; SET LOCAL session_replication_role = origin"
        )


def doctor(capsys, *arguments: str) -> tuple[int, dict[str, dict]]:
    """Run the doctor and return its exit status and its findings by check name."""
    try:
        call_command("doctor", "--json", *arguments)
        status = 0
    except SystemExit as ended:
        status = int(ended.code or 0)
    said = json.loads(capsys.readouterr().out)
    return status, {finding["check"]: finding for finding in said["checks"]}


@pytest.mark.parametrize(
    ("change", "broken"),
    [
        ("UPDATE applications_votehistory SET choice = 'for' WHERE choice = 'against'", [0]),
        ("DELETE FROM applications_recusalhistory", [0]),
        (
            (
                "INSERT INTO applications_ballothistory SELECT (jsonb_populate_record(history, '{\"pgh_id\": -1}')).*"
                " FROM applications_ballothistory history LIMIT 1"
            ),
            [0],
        ),
        ("UPDATE pghistory_context SET metadata = metadata || '{\"user\": 0}' WHERE metadata->>'verb' = 'recuse'", [0]),
        ("UPDATE applications_minutes SET pdf_lt = 'another'", [0]),
        ("UPDATE applications_decisionrule SET quorum_numerator = 0", [0]),
        (
            (
                "DELETE FROM applications_applicationhistory WHERE pgh_id = (SELECT max(pgh_id) FROM"
                " applications_applicationhistory)"
            ),
            [1],
        ),
        ("UPDATE operations_seal SET covers = '{}' WHERE id = (SELECT max(id) FROM operations_seal)", [1]),
        ("DELETE FROM operations_seal WHERE id = (SELECT min(id) FROM operations_seal)", [1]),
        # These do not alter the sealed history: a column added by a later version, and everyday changes.
        ("ALTER TABLE applications_votehistory ADD COLUMN added text NOT NULL DEFAULT 'later'", []),
        ("UPDATE members_user SET is_staff = true", []),
    ],
)
def test_every_later_change_breaks_its_own_seal(records, change, broken):
    made = list(Seal.objects.order_by("pk"))
    assert seals.broken_seal_times() == []
    as_superuser(change)
    assert seals.broken_seal_times() == [made[number].sealed_at for number in broken]


def test_erasing_a_person_breaks_no_seal(records):
    draft = factories.application(factories.person())
    withdrawn = factories.in_status("withdrawn", factories.person(), factories.person(is_staff=True), records.founders)
    seals.make_seal()
    for person in (draft.applicant, withdrawn.applicant):
        anonymise(person)
    seals.make_seal()
    assert seals.broken_seal_times() == []


def test_the_doctor_names_the_day_and_knows_an_emailed_value(records, capsys):
    _status, found = doctor(capsys)
    states = {name: found[name]["state"] for name in ("roles", "guards", "record", "erasing")}
    # The roles check warns because the test role owns the tables.
    assert states == {"roles": "warning", "guards": "ok", "record": "ok", "erasing": "ok"}
    emailed = seal_check_command(require_not_none(Seal.objects.last()).value).split()[2:]
    assert doctor(capsys, *emailed)[1]["seal"]["state"] == "ok"

    as_superuser("UPDATE applications_minutes SET sequence = sequence + 1")
    status, found = doctor(capsys)
    assert (status, found["record"]["state"]) == (2, "fault")
    assert f"sealed on {timezone.localdate()} were changed" in found["record"]["found"]

    # The owner of the tables could rebuild a valid chain, but it would not match the emailed value.
    as_superuser("DELETE FROM operations_seal")
    seals.make_seal()
    status, found = doctor(capsys, *emailed)
    assert (status, found["record"]["state"], found["seal"]["state"]) == (2, "ok", "fault")
