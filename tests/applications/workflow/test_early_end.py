"""Tests of ending a ballot early, once the remaining votes cannot change the outcome.

Founders first get time to object to anything that was done in their name.
"""

from collections import Counter
from copy import deepcopy
from datetime import UTC, date, datetime, timedelta

import pytest
from django.core.management import call_command
from django.db import IntegrityError, transaction
from django.urls import reverse
from django.utils import timezone, translation

from applications import tasks
from applications.emails import email_vote_links
from applications.exceptions import Refused, VotingClosed
from applications.models import Ballot, DecisionRule, Status
from applications.vote_links import VoteLink
from applications.workflow import balloting, joining, voting
from applications.workflow.transitions import allow_ballot_writes
from cluster_portal.base.restored import mark_database_as_restored
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import check_unsent_emails
from members.models import Representative
from tests.support import factories
from tests.support.applications.ballots import cast_votes, status_of
from tests.support.clock import stopped_clock
from tests.support.markup import markup
from tests.support.members.steps import apply_step_by_kind

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("opened")]


OPENING = datetime(2027, 5, 1, 7, tzinfo=UTC)


@pytest.fixture(scope="module")
def opened(cast, module_rows):
    """Open a ballot that runs until the end of 15 May, under the default decision rule."""
    with module_rows(), stopped_clock() as clock:
        clock.set_to(OPENING)
        DecisionRule.objects.create()
        return factories.voting(cast.applicant, cast.coordinator, name="Baltijos zona")


@pytest.fixture
def application(clock, opened):
    clock.set_to(OPENING)
    return deepcopy(opened)


def mails(kind: str) -> list[str]:
    found = OutgoingMail.objects.filter(key__contains=f":{kind}:").exclude(status="discarded")
    return sorted(found.values_list("to", flat=True))


def test_a_decided_ballot_closes_after_a_day(clock, application, founders):
    assert DecisionRule.current().objection_hours == 24
    cast_votes(application, founders, "for for for")
    assert (status_of(application), application.ballot.closes_early_at) == (Status.VOTING, None)
    ballot = Ballot.objects.get()
    assert ballot.closes_early_at == timezone.now() + timedelta(hours=24)
    clock.move(hours=23.9)
    assert tasks.close_due_ballots() == 0
    clock.move(hours=0.1)
    with pytest.raises(VotingClosed):
        voting.cast_vote(application, founders[4].voter, "against")  # The scheduled task has not run yet.
    end = timezone.now()
    clock.move(seconds=50)
    assert tasks.close_due_ballots() == 1
    ballot.refresh_from_db()
    assert (status_of(application), ballot.closed_at, ballot.closes_early_at) == (Status.APPROVED, end, None)


def test_a_changed_vote_is_counted_and_opens_the_ballot_again(clock, application, founders):
    cast_votes(application, founders, "for for for")
    clock.move(hours=20)
    voting.cast_vote(application, founders[2].voter, "against")
    assert Ballot.objects.get().closes_early_at is None
    clock.move(days=3)
    assert (tasks.close_due_ballots(), status_of(application)) == (0, Status.VOTING)
    cast_votes(application, founders[3:], "against against")
    clock.move(hours=24)
    assert (tasks.close_due_ballots(), status_of(application)) == (1, Status.REJECTED)


@pytest.mark.parametrize("what", ["recuse", "take_back"])
def test_a_recusal_and_a_vote_taken_back_are_counted(clock, application, founders, what):
    """Three of five votes decide the ballot, but two of four or two of five do not."""
    cast_votes(application, founders, "for for for")
    clock.move(hours=23)
    if what == "recuse":
        voting.recuse(application, founders[0].voter, "competitor")
    else:
        voting.take_back(application, founders[0].voter)
    assert Ballot.objects.get().closes_early_at is None


def test_whatever_is_done_in_a_founders_name_leaves_it_the_whole_time(clock, application, coordinator, founders):
    """A last-minute vote by an impostor decides nothing until the founder has had a full day to object."""
    cast_votes(application, founders, "for for for")
    clock.move(hours=23)
    voting.cast_vote(application, founders[3].voter, "for")
    assert Ballot.objects.get().closes_early_at == timezone.now() + timedelta(hours=24)
    clock.move(hours=23)
    voting.record_votes(application, coordinator, {founders[4]: "for"}, date(2027, 5, 2), "Nr. 7")
    assert Ballot.objects.get().closes_early_at == timezone.now() + timedelta(hours=24)


def test_an_application_costs_each_person_few_emails(clock, applicant, coordinator, founders):
    """This counts from submission to result. A receipt is sent if somebody else voted or could have voted."""
    clock.set_to(OPENING)
    application = factories.application(applicant)
    joining.submit(application, applicant)
    ballot = balloting.open_voting(application, coordinator).ballot
    for founder in founders[:2]:
        voting.cast_vote(application, founder.voter, "for", link=VoteLink.make(ballot, founder, founder.voter))
    cast_votes(application, founders[2:4], "for against")
    voting.record_votes(application, coordinator, {founders[4]: "for"}, timezone.localdate(), "Nr. 7")
    clock.move(days=1)
    assert (tasks.close_due_ballots(), status_of(application)) == (1, Status.APPROVED)
    emails = Counter(OutgoingMail.objects.filter(topic=application.topic).values_list("to", flat=True))
    receipts = (1, 1, 0, 0, 1)
    expected = {founder.voter.email: 2 + one for founder, one in zip(founders, receipts, strict=True)}
    assert emails == {applicant.email: 1, coordinator.email: 2, **expected}


def test_the_early_end_is_never_past_the_deadline(client, clock, application, founders):
    clock.set(2027, 5, 15, 20)
    cast_votes(application, founders, "for for for")
    ballot = Ballot.objects.get()
    assert ballot.closes_early_at == ballot.closes_at
    client.force_login(founders[4].voter)
    page = client.get(reverse("ballots:detail", args=[application.pk])).content.decode()
    assert "Iki 2027 m. gegužės 15 d. imtinai" in page.replace("\xa0", " ")
    with pytest.raises(IntegrityError, match="closes_early_or_on_time"), transaction.atomic(), allow_ballot_writes():
        Ballot.objects.update(closes_early_at=ballot.closes_at + timedelta(seconds=1))


def test_without_time_to_object_it_closes_at_once(clock, applicant, coordinator, founders):
    DecisionRule.objects.create(objection_hours=0)
    application = factories.voting(applicant, coordinator)
    cast_votes(application, founders, "for for for")
    assert status_of(application) == Status.APPROVED


def test_when_all_have_recused_themselves_one_may_think_better_of_it(clock, application, founders):
    for founder in founders:
        voting.recuse(application, founder.voter, "competitor")
    assert status_of(application) == Status.VOTING
    voting.take_back(application, founders[0].voter)
    assert Ballot.objects.get().closes_early_at is None
    voting.recuse(application, founders[0].voter, "competitor")
    clock.move(hours=24)
    assert (tasks.close_due_ballots(), status_of(application)) == (1, Status.LAPSED)


def test_the_coordinator_neither_hastens_nor_delays_the_early_end(clock, application, coordinator, founders):
    cast_votes(application, founders, "for for for")
    for step in (
        lambda: balloting.close_voting(application, coordinator),
        lambda: balloting.extend_voting(application, coordinator, 7, "Ne visi spėjo."),
        lambda: balloting.remind_voters(application, coordinator),
    ):
        with translation.override("lt"), pytest.raises(Refused, match="balsavimas baigsis"):
            step()
    clock.set(2027, 5, 8, 9)
    assert tasks.remind_voters() == 0


def test_pages_say_when_it_ends(client, clock, application, coordinator, founders):
    cast_votes(application, founders, "for for for")
    words = "balsavimas baigsis anksčiau: 2027-05-02 10:00"
    for person, address in (
        (founders[4].voter, reverse("ballots:list")),
        (founders[4].voter, reverse("ballots:detail", args=[application.pk])),
        (coordinator, reverse("admin:applications_application_overview", args=[application.pk])),
    ):
        client.force_login(person)
        assert words in client.get(address).content.decode().replace("\xa0", " "), address


def test_the_applicant_sees_nothing_of_an_early_end(client, clock, application, applicant, founders):
    """An early end would reveal a rejection before the coordinator has announced it."""
    client.force_login(applicant)
    address = reverse("applications:detail", args=[application.pk])

    def seen() -> str:
        return markup(client.get(address)).split("<main")[1].split("</main>")[0].split("csrfmiddlewaretoken")[0]

    before = seen()
    assert "ne ilgiau kaip iki 2027 m." in before.replace("\xa0", " ")
    cast_votes(application, founders, "against against against")
    assert seen() == before
    clock.move(hours=24)
    assert seen() == before
    tasks.close_due_ballots()
    assert (status_of(application), seen()) == (Status.REJECTED, before)


# Voters who were appointed meanwhile


def appoint(founder, votes_from):
    person = factories.person()
    Representative.objects.create(member=founder, user=person, role="voter", votes_from=votes_from)
    return person


def test_a_new_voter_is_called_when_its_wait_is_over_and_once(clock, application, coordinator, founders):
    person = appoint(founders[0], timezone.now() + timedelta(hours=24))
    other = appoint(founders[1], timezone.now() + timedelta(hours=24))
    clock.move(hours=2)
    balloting.remind_voters(application, coordinator)
    assert person.email not in mails("ballot_reminder")
    voting.cast_vote(application, founders[1].voter, "for")
    assert tasks.call_new_voters() == 0
    clock.move(hours=22)
    assert [tasks.call_new_voters() for _turn in range(3)] == [1, 0, 0]
    assert mails("please_vote").count(person.email) == 1
    assert other.email not in mails("please_vote")  # This voter's founder has already voted.
    clock.move(hours=1)
    balloting.remind_voters(application, coordinator)
    assert person.email in mails("ballot_reminder")


def test_a_founder_whose_call_a_suspension_recalled_is_called_on_its_return(clock, application, coordinator, founders):
    founder = founders[-1]
    apply_step_by_kind(founder, "suspend", coordinator, reason="Klaida")
    check_unsent_emails()
    assert tasks.call_new_voters() == 0
    apply_step_by_kind(founder, "return", coordinator, reason="Klaida")
    assert [tasks.call_new_voters(), tasks.call_new_voters()] == [1, 0]
    assert OutgoingMail.objects.unsent().filter(kind="please_vote", to=founder.voter.email).count() == 1


def test_a_ballot_that_looks_decided_in_a_backup_is_not_counted(clock, application, coordinator, founders):
    cast_votes(application, founders, "for for for")
    mark_database_as_restored(timezone.now(), is_drill=False)
    clock.move(days=2)
    with pytest.raises(Refused, match="prarasta"):
        balloting.close_voting(application, coordinator)
    call_command("resume", "--yes")
    assert tasks.close_due_ballots() == 0
    assert mails("voting_extended") == sorted(founder.voter.email for founder in founders)


@pytest.mark.parametrize("name", ["please_vote", "ballot_reminder", "voting_extended", "voting_reopened"])
def test_a_call_to_vote_expires_at_the_deadline(clock, application, founders, name):
    OutgoingMail.objects.all().delete()
    email_vote_links(application, name, founders[:1])
    for seconds, expired in [(-1, 0), (1, 1)]:
        clock.set_to(application.ballot.closes_at + timedelta(seconds=seconds))
        assert OutgoingMail.objects.expired().count() == expired


def test_the_rule_in_words_says_how_long_one_may_object(db):
    with translation.override("en"):
        words = DecisionRule(threshold="share_of_entitled", share_numerator=2, share_denominator=3).in_words(5)
        at_once = DecisionRule(objection_hours=0).in_words(5)
    assert words[1:4] == [
        "An application is approved when at least 4 of the 5 entitled founders vote in favour (2/3 of all).",
        "Voting takes 14 days, or less if the result is clear sooner.",
        "Before such an early end founders have 24 hours from the last vote to change or withdraw their own.",
    ]
    assert not any("hours" in sentence for sentence in at_once)


@pytest.mark.parametrize("share", [(0, 3), (4, 3)])
def test_the_database_knows_a_share(db, share):
    numerator, denominator = share
    with pytest.raises(IntegrityError, match="threshold_is_a_share"), transaction.atomic():
        DecisionRule.objects.create(
            threshold="share_of_entitled", share_numerator=numerator, share_denominator=denominator
        )


def test_two_thirds_of_all_decide_on_a_ballot(applicant, coordinator, founders):
    DecisionRule.objects.create(threshold="share_of_entitled", objection_hours=0)
    application = factories.voting(applicant, coordinator)
    cast_votes(application, founders, "for for for")
    assert status_of(application) == Status.VOTING
    cast_votes(application, founders[3:], "for")
    assert status_of(application) == Status.APPROVED
