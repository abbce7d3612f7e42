"""Tests of a written vote from its opening to its end."""

from hashlib import sha256

import pytest
from django.db import DatabaseError, connection, transaction
from django.test.utils import CaptureQueriesContext

from applications import tasks
from applications.exceptions import LinkSpent, NotEntitled, Refused, VotingClosed
from applications.models import Question, RollEntry, Vote
from applications.models.application import end_of_day
from applications.questions.electorate import work_out_reach
from applications.questions.roll import rights_at_opening
from applications.questions.workflow import ask_again, cancel_question, remove_paper_vote
from applications.workflow import balloting, voting
from applications.workflow.transitions import allow_ballot_writes
from cluster_portal.mail.models import BadAddress, OutgoingMail
from members.models import Member
from tests.support import factories
from tests.support.applications.questions import (
    closed,
    emails,
    link_in,
    member_with_owner,
    opened,
    pdf,
    reach_deadline,
    recipients,
)
from tests.support.clock import in_days

pytestmark = pytest.mark.django_db


@pytest.fixture
def alfa():
    return member_with_owner("Alfa", factories.person("ona@alfa.example", first_name="Ona", last_name="Onaitė"))


def record(question, coordinator, member, choice="for", days=0):
    return voting.record_votes(question, coordinator, {member: choice}, in_days(days), "Raštas Nr. 1")


def test_founders_vote_through_voters_and_others_through_main_representatives(coordinator, alfa):
    founder = factories.founder()
    founders_owner = founder.representatives.create(user=factories.person(), role="owner").user
    editor = alfa.representatives.create(user=factories.person(), role="editor").user
    suspended = member_with_owner(status="suspended")
    question = opened(coordinator)
    late = member_with_owner()

    assert set(question.ballot.entitled.all()) == {alfa, founder}
    assert recipients(question, "please_vote") == sorted([alfa.owner.email, founder.voter.email])
    for person in (founders_owner, editor, suspended.owner, late.owner, coordinator):
        with pytest.raises(NotEntitled):
            voting.cast_vote(question, person, "for")
    assert list(opened(coordinator, electorate="founders").ballot.entitled.all()) == [founder]


def test_the_call_says_what_it_takes_that_votes_are_open_and_how_to_object(coordinator, alfa):
    email = emails(opened(coordinator, files=[pdf()]), "please_vote").get()
    assert email.confidential
    for words in ("Patvirtinti kitų metų", "Biudžetas.pdf", "bent 1 iš 1", "nėra slaptas", "parašykite naują laišką"):
        assert words in email.content.text


@pytest.mark.parametrize(
    "fields", [{"title": " "}, {"text": ""}, {"majority": "two_thirds"}, {"electorate": "founders"}]
)
def test_an_opening_that_is_refused_leaves_nothing(coordinator, alfa, fields):
    with pytest.raises(Refused):
        opened(coordinator, **fields)
    assert not Question.objects.exists()
    assert not OutgoingMail.objects.exists()


@pytest.mark.parametrize("days", [0, 91])
def test_the_last_day_is_within_limits(coordinator, alfa, clock, days):
    with pytest.raises(Refused, match="anksčiausiai rytoj"):
        opened(coordinator, last_day=in_days(days))


def test_only_staff_of_the_area_open_a_question(alfa):
    for person in (alfa.owner, factories.person(is_staff=True, desk_areas=["members", "news"])):
        with pytest.raises(NotEntitled):
            opened(person)


def test_the_text_and_the_files_are_fixed(coordinator, alfa):
    question = opened(coordinator, files=[pdf()])
    file = question.files.get()
    with file.file.open() as stored:
        assert file.sha256 == sha256(stored.read()).hexdigest()
    with pytest.raises(DatabaseError), transaction.atomic(), allow_ballot_writes():
        Question.objects.update(text="Kitas tekstas")
    with pytest.raises(DatabaseError), transaction.atomic():
        question.files.update(name="Kitas.pdf")


def test_whoever_acts_for_two_namesakes_votes_for_each(coordinator, alfa):
    twin = member_with_owner("Alfa", alfa.owner)
    question = opened(coordinator)
    first, second = map(link_in, emails(question, "please_vote"))
    with pytest.raises(NotEntitled, match="kelioms"):
        voting.cast_vote(question, alfa.owner, "for")
    with pytest.raises(LinkSpent):
        voting.cast_vote(question, alfa.owner, "for", link=first, member=twin)
    voting.cast_vote(question, alfa.owner, "for", link=first)
    voting.cast_vote(question, alfa.owner, "against", link=second)
    assert dict(Vote.objects.values_list("founder", "choice")) == {alfa.pk: "for", twin.pk: "against"}


def test_a_vote_is_changed_and_withdrawn_from_its_receipt(coordinator, alfa):
    question = opened(coordinator)
    voting.cast_vote(question, alfa.owner, "for", link=link_in(emails(question, "please_vote").get()))
    voting.cast_vote(question, alfa.owner, "against", link=link_in(emails(question, "vote_receipt").get()))
    assert Vote.objects.get().choice == "against"
    voting.take_back(question, alfa.owner, link=link_in(emails(question, "vote_receipt").last()))
    assert not Vote.objects.exists()
    assert recipients(question, "vote_withdrawn") == [alfa.owner.email]


def test_a_question_never_closes_early_and_nobody_recuses(coordinator, alfa):
    question = opened(coordinator)
    voting.cast_vote(question, alfa.owner, "for")
    assert tasks.close_due_ballots() == 0
    with pytest.raises(Refused):
        balloting.close_voting(question, coordinator)
    with pytest.raises(Refused):
        voting.recuse(question, alfa.owner, "competitor")
    assert Question.objects.get().is_open


@pytest.mark.slow
@pytest.mark.parametrize("days", [1, 2, 40])
def test_those_who_have_not_voted_are_reminded_once_even_after_an_extension(coordinator, alfa, clock, days):
    clock.set(2040, 3, 1, 12)
    beta = member_with_owner()
    factories.member(contact_email="gama@example.org")
    question = opened(coordinator, last_day=in_days(days))
    voting.cast_vote(question, beta.owner, "for")

    def count_reminders(days):
        count = 0
        for _day in range(days):
            clock.move(days=1)
            count += tasks.remind_voters()
        return count

    assert count_reminders(days) == 1
    assert recipients(question, "ballot_reminder") == ["gama@example.org", alfa.owner.email]
    balloting.extend_voting(question, coordinator, 5, "Atostogos")
    assert ["Atostogos" in email.content.text for email in emails(question, "voting_extended")] == [True] * 3
    assert count_reminders(5) == 0


@pytest.mark.parametrize(
    ("choices", "status", "subject"),
    [
        (["for", "abstain"], "approved", "Sprendimas priimtas:"),
        (["for", "against"], "rejected", "Sprendimas nepriimtas:"),
        (["for"], "lapsed", "Sprendimas nepriimtas, nes nebuvo kvorumo:"),
    ],
)
def test_everybody_is_told_the_result_and_the_contact_who_voted(coordinator, alfa, choices, status, subject):
    Member.objects.update(contact_email="info@alfa.example")
    beta = member_with_owner()
    question = opened(coordinator)
    for member, choice in zip([alfa, beta], choices, strict=False):
        voting.cast_vote(question, member.owner, choice)
    reach_deadline(question)
    with pytest.raises(VotingClosed, match="šiuo klausimu"):
        voting.cast_vote(question, alfa.owner, "against")
    with pytest.raises(Refused):
        cancel_question(question, coordinator, "Nepatinka")

    assert tasks.close_due_ballots() == 1
    assert Question.objects.get().status == status
    assert [email.subject.startswith(subject) for email in emails(question, "ballot_result")] == [True] * 3
    assert "Jį atidavė Ona Onaitė" in emails(question, "ballot_result").get(to="info@alfa.example").content.text
    assert recipients(question, "voting_closed") == [coordinator.email]
    assert not emails(question, "please_vote")
    assert not RollEntry.objects.exists()


def test_a_cancelled_vote_has_a_reason_and_no_minutes(coordinator, alfa):
    question = opened(coordinator)
    with pytest.raises(Refused):
        cancel_question(question, coordinator, " ")
    cancel_question(question, coordinator, "Svarstysime susirinkime")
    assert "Svarstysime susirinkime" in emails(question, "voting_cancelled").get().content.text
    assert not emails(question, "please_vote")
    with pytest.raises(VotingClosed):
        voting.cast_vote(question, alfa.owner, "for")
    reach_deadline(question)
    assert tasks.close_due_ballots() == 0


@pytest.mark.slow
def test_a_question_is_asked_again_with_the_same_text_and_majority_but_no_quorum(coordinator, alfa):
    factories.member()
    first = opened(coordinator, majority="two_thirds_of_cast", files=[pdf()])
    with pytest.raises(Refused):
        ask_again(first, coordinator, in_days(7))
    voting.cast_vote(first, alfa.owner, "against")
    closed(first)
    with pytest.raises(Refused):
        balloting.extend_voting(first, coordinator, 3, "Per mažai")

    cancel_question(ask_again(first, coordinator, in_days(2)), coordinator, "Ne ta diena")
    second = ask_again(first, coordinator, in_days(7))
    with pytest.raises(Refused, match="jau pateiktas"):
        ask_again(first, coordinator, in_days(7))
    assert (second.text, second.documents.get()) == (first.text, first.files.get())
    assert second.ballot.rule.threshold == "two_thirds_of_cast"
    assert not second.ballot.votes.exists()
    voting.cast_vote(second, alfa.owner, "for")
    assert closed(second).status == "approved"


def test_a_paper_vote_and_its_removal_reach_a_member_without_representatives(coordinator):
    member = factories.member(contact_email="gama@example.org")
    question = opened(coordinator)
    for wrong in ({"choice": "recused"}, {"days": -2}):
        with pytest.raises(Refused):
            record(question, coordinator, member, **wrong)
    record(question, coordinator, member)
    assert question.ballot.tally().for_ == 1
    balloting.extend_voting(question, coordinator, 1, "Šventės")
    assert recipients(question, "vote_recorded") == ["gama@example.org"]
    remove_paper_vote(question, coordinator, member)
    assert question.ballot.tally().for_ == 0
    assert recipients(question, "paper_vote_removed") == ["gama@example.org"]


def test_the_desk_removes_neither_an_objection_nor_a_members_own_vote(coordinator, alfa):
    question = opened(coordinator)
    record(question, coordinator, alfa)
    voting.object_to_vote(question, alfa.owner, "Nesiuntėme")
    assert recipients(question, "vote_objected") == [coordinator.email]
    with pytest.raises(Refused):
        remove_paper_vote(question, coordinator, alfa)
    voting.cast_vote(question, alfa.owner, "against")
    for action in (remove_paper_vote, record):
        with pytest.raises(Refused):
            action(question, coordinator, alfa)


def test_the_reach_foretells_who_is_emailed(coordinator, alfa):
    invited = factories.member(contact_email="gama@example.org")
    bouncing = member_with_owner()
    BadAddress.objects.create(address=bouncing.owner.email)
    unreachable = {factories.member(), factories.member(is_founder=True), bouncing}
    members = Member.objects.public()
    reach = work_out_reach(members, rights_at_opening(members), end_of_day(in_days(7)), invites=True)
    assert reach.emailed == [alfa]
    assert [contact.member for contact in reach.invited] == [invited]
    assert {member for [member] in reach.unreachable.values()} == unreachable
    question = opened(coordinator)
    assert set(recipients(question, "please_vote")) - {bouncing.owner.email} == {alfa.owner.email, "gama@example.org"}
    assert question.ballot.tally().entitled == 5


def test_where_nobody_may_vote_the_other_representatives_hear_of_a_paper_vote_and_the_result(coordinator):
    founder = member_with_owner(is_founder=True)
    question = opened(coordinator)
    record(question, coordinator, founder)
    assert recipients(question, "vote_recorded") == [founder.owner.email]
    assert recipients(closed(question), "ballot_result") == [founder.owner.email]


def test_refusals_speak_of_neither_recusals_nor_founders(coordinator, alfa):
    question = opened(coordinator)
    with pytest.raises(Refused, match="nebalsavo"):
        voting.take_back(question, alfa.owner)
    voting.cast_vote(question, alfa.owner, "for")
    with pytest.raises(Refused, match="balsas pasikeitė"):
        voting.take_back(question, alfa.owner, seen="earlier")
    with pytest.raises(Refused, match="balsuojantieji"):
        balloting.extend_voting(question, coordinator, 1, " ")


@pytest.mark.slow
def test_opening_and_closing_need_no_query_for_each_representative(coordinator):
    def count_queries(more_members):
        for _each in range(more_members):
            member_with_owner()
        with CaptureQueriesContext(connection) as opening:
            question = opened(coordinator, files=[pdf()])
        for member in Member.objects.all():
            voting.cast_vote(question, member.owners().get(), "for")
        with CaptureQueriesContext(connection) as closing:
            closed(question)
        return len(opening), len(closing)

    assert count_queries(1) == count_queries(2)
