"""Tests of interrupted restores, and that a restored portal stays paused until it is resumed."""

import asyncio
import fcntl
import multiprocessing
import os
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import timedelta
from typing import Any
from urllib.parse import urlsplit, urlunsplit

import psycopg2
import pytest
from django.core.management import CommandError, call_command
from django.db import connection, connections
from django.urls import reverse
from django.utils import timezone

from applications import tasks
from applications.models import Status
from cluster_portal.base.database import override_connection_settings
from cluster_portal.base.numbering import peek_next_number
from cluster_portal.base.required import require_not_none
from cluster_portal.base.restored import mark_database_as_restored, restored_copy
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import Recipient, queue_mails
from cluster_portal.mail.tasks import deliver
from cluster_portal.operations import heartbeats
from cluster_portal.operations.backup import skipping
from cluster_portal.operations.backup.restoring import create_empty_database
from cluster_portal.operations.models import Heartbeat
from cluster_portal.operations.seals import broken_seal_times, make_seal
from members.models import Member
from tests.support import factories
from tests.support.markup import markup
from tests.support.processes import Inbox, Worker, eventually, smtp_server
from tests.support.restorable_portal import on_server, state


@contextmanager
def restoring(portal) -> Iterator[tuple[Any, Iterator[str]]]:
    """Run a restore in a child process, and yield the process and its output lines. Kill it after the block."""
    reading, writing = os.pipe()
    present = connections["default"]

    def restore() -> None:
        # Django stores the connection per event loop. An open browser runs a loop, but the forked process has none.
        connections["default"] = present
        os.close(reading)
        with os.fdopen(writing, "w") as said:
            call_command("restore", portal.archive, "--replace", stdout=said)

    connection.close()  # The child process would otherwise share this connection.
    process = multiprocessing.get_context("fork").Process(target=restore)
    process.start()
    os.close(writing)
    with os.fdopen(reading) as lines:
        try:
            yield process, lines
        finally:
            process.kill()
            process.join()


@contextmanager
def name_kept(database: str) -> Iterator[Any]:
    """Prevent renaming the database until the block ends or the yielded connection is rolled back."""
    superuser = psycopg2.connect(urlunsplit(urlsplit(os.environ["DATABASE_URL"])._replace(path="/postgres")))
    with closing(superuser), superuser.cursor() as cursor:
        cursor.execute("SELECT FROM pg_database WHERE datname = %s FOR UPDATE", [database])
        assert cursor.rowcount == 1
        yield superuser


def waiting_statements() -> list[str]:
    """Return the SQL statements that are waiting for a lock."""
    return on_server("SELECT query FROM pg_stat_activity WHERE wait_event_type = 'Lock'")


# Python warns about forking while threads run. Those threads belong to other tests, and the child does not need them.
@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_killed_restore_changes_nothing_and_can_be_repeated(portal):
    """The restore is killed at each of its steps, and also between the two database renames."""
    factories.member("Po kopijos")
    before = state()
    assert before != portal.state
    for step in ("Reading", "Restoring", "Bringing", "Putting"):
        with name_kept(portal.database), restoring(portal) as (_process, lines):
            assert any(line.startswith(step) for line in lines)
        assert state() == before

    new = f"{portal.database}_restoring"
    with name_kept(portal.database) as present, restoring(portal) as (process, lines):
        assert any(line.startswith("Bringing") for line in lines)
        with name_kept(new):
            present.rollback()
            eventually(lambda: f'ALTER DATABASE "{new}" RENAME TO "{portal.database}"' in waiting_statements())
            process.kill()
            process.join()
    assert state() == before

    call_command("restore", portal.archive, "--replace")
    assert state() == portal.state
    assert new not in portal.databases()


def test_a_local_restore_names_no_commands_of_a_server(portal, settings, tmp_path, capsys):
    settings.DATA_DIR = tmp_path
    with (tmp_path / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        call_command("restore", portal.archive, "--replace")
    said = capsys.readouterr().out
    assert f"then: DATA_DIR={tmp_path} " in said
    assert "runuser" not in said


class SlowServer(Inbox):
    """An SMTP handler that does not accept the first email until the test releases it."""

    def __init__(self) -> None:
        super().__init__()
        self.go_on = threading.Event()

    async def handle_DATA(self, server, session, envelope) -> str:
        answer = await super().handle_DATA(server, session, envelope)
        await asyncio.get_running_loop().run_in_executor(None, self.go_on.wait)
        return answer


def test_a_restored_portal_is_quiet_until_it_resumes(portal, tmp_path, monkeypatch, capsys):
    """A worker that is sending emails during the restore stops too. The restored copy has them queued."""
    call_command("resume", "--yes")
    application = factories.voting(factories.person(), factories.person(is_staff=True))
    factories.past_deadline(application)
    OutgoingMail.objects.all().delete()
    queue_mails(
        key="test",
        recipients=[Recipient(f"{name}@example.org", "lt") for name in "abc"],
        template="account/email/login_code",
        context={"code": "ABCDEF"},
    )
    OutgoingMail.objects.update(urgent=False)  # Urgent emails would be sent over another connection in the meantime.
    backup = portal.back_up()
    monkeypatch.setenv("EMAIL_TIMEOUT", "300")
    monkeypatch.setenv("DJANGO_SETTINGS_MODULE", "tests.support.task_log_settings")
    inbox = SlowServer()
    with smtp_server(inbox) as email_url:
        worker = Worker(tmp_path / "worker.log", email_url, beat=False)
        try:
            deliver.delay()
            eventually(lambda: inbox.mails)
            call_command("restore", backup, "--replace")
            inbox.go_on.set()
            done = [task.delay().id for task in (tasks.close_due_ballots, tasks.remind_voters, deliver)]
            eventually(lambda: all(f"[{task}] ignored" in worker.log.read_text() for task in done))
            assert len(inbox.mails) == 1
            assert OutgoingMail.objects.filter(status="queued").count() == 3
            application.refresh_from_db()
            assert application.status == Status.VOTING

            capsys.readouterr()
            call_command("resume", "--yes", "--discard-mail")
            assert "have probably been sent since: 3\n" in (said := capsys.readouterr().out)
            assert "are asked to vote again: " in said
            tasks.close_due_ballots.delay()
            eventually(lambda: len(inbox.mails) > 1 and application.minutes.exists())
            application.refresh_from_db()
            assert application.status == Status.LAPSED
            assert OutgoingMail.objects.filter(status="discarded").count() == 3
        finally:
            inbox.go_on.set()
            worker.stop()


def test_a_new_record_does_not_inherit_the_links_of_a_lost_one(portal):
    lost = factories.event("prarastas")
    call_command("restore", portal.archive, "--replace")
    assert factories.event("naujas").pk > lost.pk


def test_a_calendar_entry_is_newer_than_its_lost_versions(portal):
    event = factories.event(f"perkeltas-{next(factories.numbers)}")
    backup = portal.back_up()
    event.raise_sequence()
    lost_version = event.sequence
    call_command("restore", backup, "--replace")
    event.refresh_from_db()
    assert event.sequence > lost_version
    assert event.events.count() == 1


def test_outside_a_trial_a_trials_backup_is_restored_only_on_request(portal, settings):
    settings.TRIAL = True
    backup = portal.back_up()
    later = factories.member()
    with pytest.raises(CommandError, match="add --replace"):
        call_command("restore", backup)
    settings.TRIAL = False
    with pytest.raises(CommandError, match=r"never sent.*Move to a server.*--from-trial"):
        call_command("restore", backup, "--replace")
    call_command("restore", backup, "--replace", "--from-trial")
    assert not Member.objects.filter(pk=later.pk).exists()


def test_only_a_restore_that_may_have_lost_records_skips_numbers(portal):
    call_command("restore", portal.archive, "--replace", "--stood-still")
    exact = max(Member.objects.values_list("number", flat=True)) + 1
    assert peek_next_number(Member) == exact
    factories.member(number=exact + 5000)
    call_command("restore", portal.archive, "--replace")
    assert peek_next_number(Member) == exact + 5001
    make_seal()
    assert not broken_seal_times()


def test_a_very_old_backup_does_not_use_up_keys_of_32_bits(portal, monkeypatch):
    monkeypatch.setattr(skipping, "SKIPPED_KEYS", 2**31)
    call_command("restore", portal.archive, "--replace")
    assert factories.event("naujas").pk > 2**31


def test_a_drill_never_resumes(portal):
    call_command("restore", portal.archive, "--replace", "--drill")
    with pytest.raises(CommandError, match="never resumes"):
        call_command("resume", "--yes")
    assert require_not_none(restored_copy()).is_drill


def test_the_doctor_does_not_take_the_backups_age_for_processes_that_stand_still(portal):
    Heartbeat.objects.create(process="beat", seen_at=timezone.now() - timedelta(hours=1))
    call_command("restore", portal.back_up(), "--replace")
    assert heartbeats.heartbeat_ages()["beat"] < heartbeats.HEARTBEAT_TIMEOUT


def test_a_portal_that_has_stood_still_since_its_backup_goes_on_at_once(portal):
    call_command("restore", portal.archive, "--replace", "--stood-still")
    assert restored_copy() is None


def test_people_are_told_of_a_restored_portal(client, coordinator):
    """The desk says what to do, and the log-in page says that no code will be sent."""
    mark_database_as_restored(timezone.now(), is_drill=False)
    codes = reverse("account_request_login_code")
    assert "ką tik atkurtas iš atsarginės kopijos. Prisijunkite slaptažodžiu" in markup(client.get(codes))
    client.force_login(coordinator)
    assert "komandą „portal resume“" in client.get("/admin/").content.decode()
    mark_database_as_restored(timezone.now(), is_drill=True)
    assert "Tai bandomoji kopija" in client.get("/admin/").content.decode()
    own_page = client.get(reverse("account_email")).content.decode()
    assert ("ji niekada nesiunčia el. laiškų" in own_page, "Prisijunkite" in own_page) == (True, False)


def test_a_restored_database_knows_the_letters_that_the_present_one_knows(portal):
    """The locale provider must be kept, because the C locale knows only ASCII letters."""
    present = f"{portal.database}_letters"
    options = "LOCALE_PROVIDER builtin BUILTIN_LOCALE 'C.UTF-8' LC_COLLATE 'C' LC_CTYPE 'C'"
    on_server(f'CREATE DATABASE "{present}" TEMPLATE template0 {options}')
    superuser = urlsplit(os.environ["DATABASE_URL"]).username
    with override_connection_settings(NAME=present, USER=superuser):
        create_empty_database(f"{present}_restoring")
        with override_connection_settings(NAME=f"{present}_restoring"), connection.cursor() as cursor:
            cursor.execute("SELECT lower('ŠIAULIAI')")
            assert cursor.fetchone() == ("šiauliai",)
