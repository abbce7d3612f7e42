"""Tests of simultaneous actions on a written vote. The second action waits for a lock that the first one holds."""

from uuid import uuid4

import pytest

from applications.exceptions import LinkSpent, NotEntitled, Refused, VotingClosed
from applications.models import Minutes, Question, Vote
from applications.questions.workflow import ask_again
from applications.workflow import balloting, voting
from tests.support import factories
from tests.support.applications.questions import closed, emails, link_in, member_with_owner, opened, reach_deadline
from tests.support.clock import in_days
from tests.support.processes import after

pytestmark = pytest.mark.django_db(transaction=True)


def attempt(action, *args, **kwargs):
    """Return a function that runs the action, and returns the class of its refusal or None."""

    def run():
        try:
            action(*args, **kwargs)
        except Refused as refusal:
            return type(refusal)
        return None

    return run


def test_a_double_press_opens_one_vote_closes_it_once_and_repeats_it_once(coordinator):
    member_with_owner()
    press = attempt(opened, coordinator, token=uuid4())
    after(press, press)
    question = Question.objects.get()
    assert emails(question, "please_vote").count() == 1

    reach_deadline(question)
    close = attempt(balloting.close_voting, question, None)
    assert after(close, close) is Refused
    assert Minutes.objects.count() == emails(question, "ballot_result").count() == 1

    repeat = attempt(ask_again, question, coordinator, in_days(7))
    assert after(repeat, repeat) is Refused
    assert question.repetitions.count() == 1


def test_a_double_press_a_colleague_and_a_paper_leave_one_vote(coordinator):
    member = member_with_owner()
    colleague = member.representatives.create(user=factories.person(), role="owner").user
    question = opened(coordinator)
    link = link_in(emails(question, "please_vote").get(to=member.owner.email))
    press = attempt(voting.cast_vote, question, member.owner, "for", link=link)
    assert after(press, press) is LinkSpent

    voting.take_back(question, member.owner)
    against = attempt(voting.cast_vote, question, colleague, "against")
    assert after(attempt(voting.cast_vote, question, member.owner, "for"), against) is None
    assert Vote.objects.get().voter == colleague

    voting.take_back(question, member.owner)
    paper = attempt(voting.record_votes, question, coordinator, {member: "for"}, in_days(0), "Raštas")
    assert after(against, paper) is Refused
    assert Vote.objects.get().choice == "against"


def test_a_vote_at_the_deadline_is_in_the_minutes_or_is_refused(coordinator):
    member = member_with_owner()
    in_time, too_late = opened(coordinator), opened(coordinator)
    after(attempt(voting.cast_vote, in_time, member.owner, "for"), lambda: closed(in_time))
    assert in_time.minutes.get().content["count"]["for"] == 1
    assert after(lambda: closed(too_late), attempt(voting.cast_vote, too_late, member.owner, "for")) is VotingClosed
    assert too_late.minutes.get().content["count"]["for"] == too_late.ballot.votes.count() == 0


def test_a_person_who_is_being_removed_does_not_vote(coordinator):
    member = member_with_owner()
    question = opened(coordinator)
    vote = attempt(voting.cast_vote, question, member.owner, "for")
    assert after(member.representatives.all().delete, vote) is NotEntitled
    assert not Vote.objects.exists()
