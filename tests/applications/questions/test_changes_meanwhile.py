"""Tests of members and people who leave, are merged or are erased during and after a written vote."""

from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import call_command
from django.urls import reverse
from django.utils import timezone

from applications import tasks
from applications.exceptions import NotEntitled, Refused
from applications.questions.permissions import may_read_question
from applications.questions.workflow import cancel_question
from applications.workflow import voting
from applications.workflow.admission import admit
from cluster_portal.base.restored import mark_database_as_restored
from cluster_portal.identity.models import Identity
from cluster_portal.mail import delivery, outbox
from cluster_portal.mail.roles import check_unsent_emails
from members.desk.merging import describe_merge_obstacles, merge_members
from members.desk.mistakes import EnteredByMistake
from members.models import Member
from members.people.changes import PeopleChange
from members.people.entered import EnteredPerson
from members.privacy.erasure import anonymise
from tests.support import factories
from tests.support.applications.questions import closed, emails, link_in, member_with_owner, opened, recipients
from tests.support.clock import in_days
from tests.support.members.privacy import ADDRESS, NAME, downloaded, named_in
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db


def remove(member, person, by):
    PeopleChange(member, by, roles={EnteredPerson(person.email, account=person): set()}).save()


@pytest.mark.parametrize("status", ["suspended", "former"])
def test_a_member_that_goes_still_counts_and_its_vote_stands(coordinator, status):
    leaver, silent, stayer = (member_with_owner() for _each in range(3))
    question = opened(coordinator)
    for member in (leaver, stayer):
        voting.cast_vote(question, member.owner, "for")
    Member.objects.exclude(pk=stayer.pk).update(status=status)
    with pytest.raises(NotEntitled):
        voting.cast_vote(question, silent.owner, "against")
    assert question.ballot.recordable == []
    tally = closed(question).ballot.tally()
    assert (tally.for_, tally.entitled) == (2, 3)
    assert recipients(question, "ballot_result") == [stayer.owner.email]


def test_a_removed_person_loses_the_link_and_the_email_of_that_member_only(coordinator):
    alfa = member_with_owner("Alfa")
    beta = member_with_owner("Beta", alfa.owner)
    question = opened(coordinator)
    for_alfa, for_beta = map(link_in, emails(question, "please_vote"))
    remove(alfa, alfa.owner, coordinator)
    assert (for_alfa.person(), for_beta.person()) == (None, beta.owner)
    check_unsent_emails()
    assert link_in(emails(question, "please_vote").get()) == for_beta


def test_two_members_are_merged_once_the_vote_is_over_and_both_votes_stay(coordinator):
    kept, other = member_with_owner("Alfa"), member_with_owner("Alfa")
    question = opened(coordinator)
    voting.cast_vote(question, kept.owner, "for")
    voting.cast_vote(question, other.owner, "against")
    assert describe_merge_obstacles(kept, other)
    before = closed(question).ballot.tally()
    assert not describe_merge_obstacles(kept, other)
    merge_members(kept, other, {}, coordinator)
    assert question.ballot.tally() == before

    newer = member_with_owner()
    assert not may_read_question(newer.owner, question)
    merge_members(newer, kept, {}, coordinator)
    assert may_read_question(newer.owner, question)


def test_a_mistaken_record_that_did_not_vote_is_removed_afterwards_and_stays_in_the_count(coordinator, desk):
    real, mistaken = member_with_owner(), factories.member()
    question = opened(coordinator)
    voting.cast_vote(question, real.owner, "for")
    assert EnteredByMistake.obstacle(mistaken)
    closed(question)
    assert EnteredByMistake.obstacle(real)
    desk.post(reverse("admin:members_member_mistake", args=[mistaken.pk]), {"reason": "Ne narys"})
    assert not Member.objects.contains(mistaken)
    assert question.ballot.tally().entitled == 2


def test_a_person_downloads_their_vote_and_it_stands_after_their_erasure(coordinator, client):
    person = factories.person(ADDRESS, last_name=NAME)
    member = member_with_owner("Alfa", person, contact_email=person.email)
    member.representatives.create(user=factories.person(), role="owner")
    question = opened(coordinator)
    voting.cast_vote(question, person, "against", "Per brangu")
    client.force_login(person)
    data = downloaded(client)[0]["person"]
    [vote] = data["written_votes"]
    assert (vote["written_vote"], vote["comment"]) == (question.title, "Per brangu")
    assert len(data["written_vote_rolls"]) == 2

    anonymise(person, coordinator)
    # The colleague's emails say who has voted and who has gone.
    assert named_in() == {"mail_content"}
    assert closed(question).ballot.tally().against == 1
    assert named_in() == {"mail_content"}


def test_a_forgotten_contact_is_taken_off_the_roll(coordinator):
    factories.member(contact_email="info@alfa.example")
    question = opened(coordinator)
    assert question.roll.exists()
    call_command("forget", "info@alfa.example")
    assert not question.roll.exists()


@pytest.mark.parametrize(("step", "is_founder"), [("found", False), ("end-founding", True)])
def test_the_founder_status_stays_until_the_vote_is_over(coordinator, desk, step, is_founder):
    member = member_with_owner(is_founder=is_founder)
    question = opened(coordinator)
    url = reverse("admin:members_member_step", args=[member.pk, step])
    desk.post(url)
    assert Member.objects.founders().contains(member) == is_founder
    closed(question)
    desk.post(url)
    assert Member.objects.founders().contains(member) != is_founder


def test_members_that_return_from_a_suspension_are_asked_again(coordinator):
    members = [member_with_owner(), factories.member(contact_email="info@alfa.example")]
    question = opened(coordinator)
    asked = recipients(question, "please_vote")
    for step, expected in (("suspend", []), ("return", asked)):
        for member in members:
            apply_step_by_kind(member, step, coordinator, reason="Skola")
        check_unsent_emails()
        assert [tasks.call_new_voters(), tasks.call_new_voters()] == [1, 0]
        assert recipients(question, "please_vote") == expected


def test_a_member_that_returns_before_the_task_has_run_is_asked_again(coordinator):
    member = member_with_owner()
    question = opened(coordinator)
    for step in ("suspend", "return"):
        apply_step_by_kind(member, step, coordinator, reason="Klaida")
        check_unsent_emails()
    assert [tasks.call_new_voters(), tasks.call_new_voters()] == [1, 0]
    assert recipients(question, "please_vote") == [member.owner.email]


def test_a_failed_call_can_be_sent_again_although_that_for_another_member_went(coordinator, monkeypatch):
    member_with_owner("Beta", member_with_owner("Alfa").owner)
    calls = emails(opened(coordinator), "please_vote")
    monkeypatch.setattr(delivery, "has_mailbox", lambda: False)
    monkeypatch.setattr(delivery, "send", lambda mail, *_rest: delivery.Attempt(mail, "failed"))
    delivery.DeliveryRun(None).run()
    calls.filter(pk=calls.last().pk).update(status="sent", sent_at=timezone.now())
    assert outbox.resend(calls.filter(status="failed")) == 1


def test_calls_expire_at_the_deadline_even_if_the_vote_is_not_counted_yet(coordinator, clock):
    member_with_owner()
    factories.member(contact_email="info@alfa.example")
    question = opened(coordinator)
    assert not emails(question, "please_vote").expired()
    clock.set_to(question.ballot.closes_at + timedelta(hours=1))
    assert emails(question, "please_vote").expired().count() == 2


def test_a_restored_portal_asks_for_the_lost_votes_before_it_counts(coordinator, clock, monkeypatch):
    member = member_with_owner()
    question = opened(coordinator)
    clock.set_to(question.ballot.closes_at + timedelta(days=3))
    mark_database_as_restored(question.ballot.opened_at, is_drill=False)
    monkeypatch.setattr("sys.stdin", StringIO("n\ny\n"))
    call_command("resume", "--discard-mail")
    assert tasks.close_due_ballots() == 0
    question.ballot.refresh_from_db()
    assert question.ballot.last_day == in_days(7)
    assert recipients(question, "voting_extended") == [member.owner.email]
    assert "atsarginės kopijos" in emails(question, "voting_extended").get().content.text


def test_a_vote_whose_result_was_lost_can_be_cancelled_before_anybody_is_asked_again(client, coordinator, clock):
    member = member_with_owner()
    question = opened(coordinator)
    clock.set_to(question.ballot.closes_at + timedelta(days=3))
    mark_database_as_restored(question.ballot.opened_at, is_drill=False)
    client.force_login(coordinator)
    page = client.get(f"/admin/questions/{question.pk}/").text
    assert "galėjo būti prarasta balsų" in page
    assert "Atšaukti balsavimą" in page
    cancel_question(question, coordinator, "Sprendimas jau priimtas.")
    call_command("resume", "--yes", "--discard-mail")
    assert tasks.close_due_ballots() == 0
    assert recipients(question, "voting_extended") == []
    assert emails(question, "voting_cancelled").get(status="queued").to == member.owner.email


def test_a_contact_who_is_invited_later_gets_the_question_and_hears_of_the_wait(coordinator):
    member = factories.member(contact_email="klaida@alfa.example")
    question = opened(coordinator)
    assert "24 valand" not in emails(question, "please_vote").get().content.text
    PeopleChange(member, coordinator, contact=EnteredPerson("info@alfa.example")).save()
    assert [tasks.call_new_voters(), tasks.call_new_voters()] == [1, 0]
    assert "24 valand" in emails(question, "please_vote").get(to="info@alfa.example").content.text


def test_a_former_board_member_is_not_readmitted_into_a_vote_of_the_board(desk, coordinator, founders):
    """Without its seat, its main representative would cast the vote that the open ballot still counts."""
    Identity.objects.update(admitting_body="board")
    opened(coordinator, electorate="founders")
    member = founders[1]
    apply_step_by_kind(member, "end", reason="Išstojo")
    desk.post(reverse("admin:members_member_step", args=[member.pk, "readmit"]))
    member.refresh_from_db()
    assert member.status == "former"


def test_an_application_brings_no_former_board_member_into_its_open_vote(applicant, coordinator, founders):
    Identity.objects.update(admitting_body="board")
    question = opened(coordinator, electorate="founders")
    member = founders[4]
    member.company_code = factories.company_code(1)
    member.save()
    apply_step_by_kind(member, "end", reason="Išstojo")
    application = factories.approved(applicant, coordinator, founders, company_code=member.company_code)
    with pytest.raises(Refused):
        admit(application, coordinator)
    closed(question)
    assert admit(application, coordinator).member == member
