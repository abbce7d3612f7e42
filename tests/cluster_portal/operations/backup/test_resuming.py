"""Tests what resuming repeats from the replaced database, what it asks without one, and the coordinator's tasks."""

from datetime import UTC, date, datetime, timedelta
from io import StringIO
from types import SimpleNamespace

import pytest
from django.core.management import CommandError, call_command
from django.utils import timezone

from applications.models import Question
from applications.questions.workflow import cancel_question
from cluster_portal.base.restored import mark_database_as_restored, restored_copy
from cluster_portal.desk.models import Task
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.operations.backup.resuming import Evidence
from members.models import ErasureRequest, User
from members.privacy.erasure import anonymise
from members.privacy.resuming import plan_erasures
from tests.support import factories
from tests.support.applications.questions import closed, emails, member_with_owner, opened, reach_deadline
from tests.support.restorable_portal import on_server

# This date is among the longest to write.
BACKED_UP_AT = datetime(2025, 11, 28, 8, 47, tzinfo=UTC)


@pytest.mark.parametrize(("language", "words"), [("lt", "Portalas atkurtas"), ("en", "The portal was set back")])
def test_the_start_page_names_the_restore_before_overdue_tasks(client, coordinator, language, words):
    coordinator.language = language
    coordinator.save()
    for text in "abc":
        Task.objects.create(text=text, due_on=date(2025, 1, 1), assignee=coordinator)
    mark_database_as_restored(BACKED_UP_AT, is_drill=False)
    call_command("resume", "--yes")
    call_command("resume", "--yes")
    client.force_login(coordinator)
    assert words in client.get("/admin/").text
    assert Task.objects.filter(text__contains="10:47").count() == 3


def test_a_backup_of_a_paused_portal_still_lacks_what_the_first_restore_lost(coordinator):
    mark_database_as_restored(BACKED_UP_AT, is_drill=False)
    mark_database_as_restored(BACKED_UP_AT + timedelta(hours=17), is_drill=False)
    call_command("resume", "--yes")
    assert Task.objects.filter(text__contains="10:47").count() == 3


def test_without_the_replaced_database_only_a_person_says_that_a_vote_has_ended(
    client, coordinator, clock, monkeypatch, capsys
):
    member_with_owner()
    question = opened(coordinator)
    mark_database_as_restored(timezone.now(), is_drill=False)
    clock.set_to(question.ballot.closes_at + timedelta(days=1))
    with pytest.raises(CommandError, match=r"biudžetas.*without --yes"):
        call_command("resume", "--yes")
    for answers in ("", "\ny\n", "y\nn\n"):
        monkeypatch.setattr("sys.stdin", StringIO(answers))
        with pytest.raises(CommandError, match="stays quiet"):
            call_command("resume")
    assert Question.objects.get().status == Question.Status.VOTING
    assert "remove them again first" in capsys.readouterr().out

    monkeypatch.setattr("sys.stdin", StringIO("y\ny\n"))
    call_command("resume")
    assert "its result stands" in Question.objects.get().cancellation_reason
    assert not OutgoingMail.objects.filter(topic=question.topic, status="queued").exists()
    client.force_login(coordinator)
    assert "Kitų metų biudžetas" in client.get("/admin/desk/task/").text


def test_the_only_coordinator_is_erased_again_once_her_successor_has_access(coordinator):
    evidence = Evidence([SimpleNamespace(erased_pks=[coordinator.pk], non_staff_pks=[coordinator.pk])], ask=bool)
    with pytest.raises(CommandError, match="create-coordinator"):
        plan_erasures(evidence)
    call_command("create_coordinator", "jonas@example.org", "--administrator")
    for repair in plan_erasures(evidence):
        assert "blocked" not in repair.description
        repair.run()
    assert User.objects.get(pk=coordinator.pk).is_erased


@pytest.mark.slow
def test_erasures_and_the_ends_of_votes_survive_two_restores_in_a_row(portal, capsys, monkeypatch):
    call_command("resume", "--yes")
    coordinator = factories.person(is_staff=True)
    member = member_with_owner()
    editor = factories.person()
    member.representatives.create(user=editor, role="editor")
    for person in (editor, member.owner):
        ErasureRequest.objects.create(user=person, due_on=timezone.localdate())
    counted, cancelled, running = (opened(coordinator) for _each in range(3))
    colleague = factories.person(is_staff=True)
    backup = portal.back_up()
    User.objects.filter(pk=colleague.pk).update(is_staff=False)
    member.representatives.create(user=factories.person(), role="owner")
    anonymise(member.owner)
    anonymise(editor)
    closed(counted)
    cancel_question(cancelled, coordinator, "Svarstysime susirinkime.")
    call_command("restore", backup, "--replace")
    call_command("restore", backup, "--replace")
    reach_deadline(running)
    assert emails(running, "please_vote").filter(to=member.owner.email, status="queued").exists()

    capsys.readouterr()
    # The replaced database may have stood still, so it does not prove that the third vote is open.
    monkeypatch.setattr("sys.stdin", StringIO("n\ny\n"))
    call_command("resume", "--discard-mail")
    said = capsys.readouterr().out
    assert f"{editor.email} is erased again" in said
    assert f"Warning: The account {member.owner.email} is closed" in said
    assert "has no other main representative" in said
    assert ErasureRequest.objects.get(ended_at=None).user == member.owner
    assert not OutgoingMail.objects.filter(kind="people_changed", status="queued").exists()
    assert User.objects.get(pk=editor.pk).is_erased
    assert not User.objects.get(pk=colleague.pk).is_staff
    assert not Task.objects.filter(assignee=colleague).exists()
    assert not User.objects.get(pk=member.owner.pk).is_active
    assert Task.objects.about(member.owner).filter(assignee=coordinator).exists()
    assert not OutgoingMail.objects.filter(to__in=[editor.email, member.owner.email], status="queued").exists()
    assert "too few took part" in Question.objects.get(pk=counted.pk).cancellation_reason
    assert Question.objects.get(pk=cancelled.pk).cancellation_reason == "Svarstysime susirinkime."
    assert Question.objects.get(pk=running.pk).is_open


@pytest.mark.slow
def test_a_stranger_a_paused_copy_and_an_empty_database_prove_nothing(portal):
    call_command("resume", "--yes")
    person = factories.person()
    question = opened(factories.person(is_staff=True))
    backup = portal.back_up()
    # This makes it another portal, which has erased the account with the same key.
    anonymise(person)
    User.objects.update(date_joined=timezone.now())
    call_command("restore", backup, "--replace")
    call_command("restore", backup, "--replace")
    on_server(f'CREATE DATABASE "{portal.database}_replaced_{timezone.now():%Y%m%d_%H%M%S_%f}"')
    reach_deadline(question)
    with pytest.raises(CommandError, match="without --yes"):
        call_command("resume", "--yes")
    assert restored_copy()

    cancel_question(question, factories.person(is_staff=True), "Sprendimas jau priimtas.")
    call_command("resume", "--yes")
    assert not User.objects.get(pk=person.pk).is_erased
