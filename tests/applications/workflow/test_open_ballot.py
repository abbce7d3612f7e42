"""Tests of an open ballot: votes, recorded votes, objections, recusals, reminders, extensions and closing."""

from datetime import timedelta

import pytest
from django.utils import timezone, translation

from applications import tasks
from applications.exceptions import LinkSpent, NotEntitled, Refused, VotingClosed, WrongStatus
from applications.minutes_text import build_minutes_text
from applications.models import Application, Ballot, DecisionRule, Status, Vote
from applications.vote_links import VoteLink
from applications.workflow import admission, balloting, closing, voting
from applications.workflow.transitions import VERBS, Actor
from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail
from members.models import Representative
from tests.support import factories
from tests.support.applications.verbs import arguments, record, steps
from tests.support.members.steps import apply_step_by_kind

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("opened")]


MEETING = "Visuotinio susirinkimo protokolas Nr. 4"


@pytest.mark.parametrize("verb", [name for name, verb in VERBS.items() if verb.actor == Actor.VOTER])
def test_only_a_founders_voter_votes(application, verb, applicant, coordinator, founders):
    late = factories.founder()  # This founder joined after the ballot opened.
    owner = factories.person()
    Representative.objects.create(member=founders[0], user=owner, role=Representative.Role.OWNER)
    for person in (applicant, coordinator, late.voter, owner):
        with pytest.raises(NotEntitled):
            VERBS[verb](application, *arguments(verb, person, founders))


def test_voting_lasts_fourteen_days_to_the_end_of_the_day(applicant, coordinator, founders):
    ballot = factories.voting(applicant, coordinator).ballot
    closes = timezone.localtime(ballot.closes_at)
    assert (closes.date() - timezone.localdate()).days == 14
    assert (closes.hour, closes.minute) == (23, 59)


def test_a_founder_changes_its_vote_until_the_ballot_closes(application, founders):
    voting.cast_vote(application, founders[0].voter, "against")
    vote = voting.cast_vote(application, founders[0].voter, "for", " gerai ")
    assert (vote.choice, vote.comment) == ("for", "gerai")
    assert application.ballot.votes.count() == 1
    assert [event.choice for event in vote.history.order_by("pgh_id")] == ["against", "for"]


def test_a_vote_after_the_deadline_is_refused(application, founders):
    factories.past_deadline(application)
    with pytest.raises(VotingClosed):
        voting.cast_vote(application, founders[0].voter, "for")
    assert application.ballot.votes.count() == 0


def test_the_scheduled_task_lapses_a_ballot_without_quorum_and_an_extension_reopens_it(
    application, coordinator, founders
):
    voting.cast_vote(application, founders[0].voter, "for")
    factories.past_deadline(application)
    assert tasks.close_due_ballots() == 1
    application.refresh_from_db()
    assert application.status == Status.LAPSED
    application = balloting.extend_voting(application, coordinator, 7, "Ne visi spėjo.")
    assert application.status == Status.VOTING
    assert application.ballot.closes_at > timezone.now()


def test_a_ballot_that_is_still_open_is_not_closed(application):
    with pytest.raises(Refused):
        balloting.close_voting(application, None)


def test_the_applicant_learns_of_a_rejection_from_the_coordinator(application, coordinator, founders):
    for founder in founders[:3]:
        voting.cast_vote(application, founder.voter, "against")
    application.refresh_from_db()
    assert (application.status, application.public_status) == (Status.REJECTED, Status.VOTING)
    assert list(Application.objects.waiting_for_coordinator()) == [application]
    with pytest.raises(Refused):
        closing.reject(application, coordinator, "  ")
    application = closing.reject(application, coordinator, "Veikla nesusijusi su gamyba.")
    assert (application.public_status, application.rejection_reason) == (
        Status.REJECTED,
        "Veikla nesusijusi su gamyba.",
    )


def test_a_vote_from_paper_is_marked_with_its_day_and_reference(application, coordinator, founders):
    day = timezone.localdate() - timedelta(days=3)
    vote = record(application, coordinator, founders[0], "against", decided_on=day)
    vote.refresh_from_db()
    assert (vote.founder, vote.voter, vote.choice) == (founders[0], coordinator, "against")
    assert (vote.manner, vote.decided_on, vote.reference) == ("recorded", day, "Protokolas Nr. 7")
    tally = application.ballot.tally()
    assert (tally.against, tally.missing, tally.outcome) == (1, 4, "open")


@pytest.mark.parametrize(
    "changed",
    [
        {"reference": "  "},
        {"choice": "perhaps"},
        {"decided_on": timedelta(days=1)},
        {"decided_on": -timedelta(days=365 * 2000)},
    ],
)
def test_a_vote_from_paper_has_a_source_that_can_be_looked_up(application, coordinator, founders, changed):
    if "decided_on" in changed:
        changed = {"decided_on": timezone.localdate() + changed["decided_on"]}
    with pytest.raises(Refused):
        record(application, coordinator, founders[0], **changed)
    assert application.ballot.votes.count() == 0


def test_the_coordinator_records_nothing_over_a_founders_own_word(application, coordinator, founders):
    voting.cast_vote(application, founders[0].voter, "for")
    voting.recuse(application, founders[1].voter, "affiliate")
    for founder in (*founders[:2], factories.founder(), factories.member()):
        with pytest.raises(Refused):
            record(application, coordinator, founder, "against")
    assert [vote.choice for vote in application.ballot.votes.all()] == ["for"]
    factories.past_deadline(application)
    with pytest.raises(Refused):
        record(application, coordinator, founders[2])


@pytest.mark.parametrize("step", ["end-founding", "suspend", "end"])
def test_no_vote_is_recorded_for_a_founder_that_can_no_longer_vote(step, application, coordinator, founders):
    """There would be nobody to notify who could object to the vote."""
    apply_step_by_kind(founders[0], step)
    with pytest.raises(Refused):
        record(application, coordinator, founders[0])
    assert application.ballot.votes.count() == 0
    assert set(Ballot.objects.get().recordable) == set(founders[1:])


def test_a_vote_wrongly_recorded_is_recorded_again_also_when_no_vote_is_missing(application, coordinator, founders):
    for founder in founders:
        record(application, coordinator, founder, "for")
    assert "record_votes" in steps(application)
    assert "remind_voters" not in steps(application)
    vote = record(application, coordinator, founders[0], "against", reference="Protokolas Nr. 8")
    assert application.ballot.votes.count() == 5
    assert [(event.choice, event.reference) for event in vote.history.order_by("pgh_id")] == [
        ("for", "Protokolas Nr. 7"),
        ("against", "Protokolas Nr. 8"),
    ]


def test_the_founder_confirms_or_changes_what_was_recorded_for_it(application, coordinator, founders):
    record(application, coordinator, founders[0])
    record(application, coordinator, founders[1])
    voting.cast_vote(application, founders[0].voter, "for")
    voting.cast_vote(application, founders[1].voter, "against")
    stands = application.ballot.votes.order_by("founder__name").values_list(
        "manner", "choice", "decided_on", "reference"
    )
    assert list(stands) == [("page", "for", None, ""), ("page", "against", None, "")]


def test_an_objection_takes_the_vote_out_of_the_count_until_closing(application, coordinator, founders):
    record(application, coordinator, founders[0])
    with pytest.raises(Refused):
        voting.object_to_vote(application, founders[0].voter, "  ")
    with pytest.raises(Refused):
        # No vote was recorded for this founder.
        voting.object_to_vote(application, founders[1].voter, "Nieko nesiuntėme.")
    voting.object_to_vote(application, founders[0].voter, " Posėdyje nebuvome. ")
    vote = application.ballot.votes.get()
    assert (vote.choice, vote.objection, application.ballot.tally().voted) == ("for", "Posėdyje nebuvome.", 0)
    assert founders[0] in application.ballot.missing
    with pytest.raises(Refused):
        voting.object_to_vote(application, founders[0].voter, "Dar kartą.")
    voting.cast_vote(application, founders[0].voter, "against")
    with pytest.raises(Refused):
        voting.object_to_vote(application, founders[0].voter, "Ir balsavome patys.")
    assert (application.ballot.tally().against, application.ballot.votes.get().objection) == (1, "")
    factories.past_deadline(application)
    with pytest.raises(VotingClosed):
        voting.object_to_vote(application, founders[0].voter, "Per vėlu.")


def test_votes_from_paper_decide_at_the_deadline_but_not_before(application, coordinator, founders):
    for founder in founders:
        record(application, coordinator, founder)
    application.refresh_from_db()
    assert application.status == Status.VOTING
    factories.past_deadline(application)
    assert balloting.close_voting(application, None).status == Status.APPROVED


def test_a_founders_own_vote_ends_no_ballot_that_votes_from_paper_would_decide(application, coordinator, founders):
    for founder in founders[:2]:
        record(application, coordinator, founder)
    voting.cast_vote(application, founders[2].voter, "for")
    voting.recuse(application, founders[3].voter, "competitor")
    assert application.ballot.tally(settled=True).outcome == "approved"
    application.refresh_from_db()
    assert application.status == Status.VOTING  # Two founders may still object.


def test_the_coordinator_closes_on_votes_from_paper_after_two_days_to_object(clock, application, coordinator, founders):
    for founder in founders[:2]:
        record(application, coordinator, founder)
    with translation.override("lt"), pytest.raises(Refused, match="Steigėjai dar gali balsuoti"):
        balloting.close_voting(application, coordinator)
    clock.move(hours=5)
    record(application, coordinator, founders[2])
    assert "close_voting" not in steps(application)
    for hours in (1, 46.9):
        clock.move(hours=hours)
        with pytest.raises(Refused):
            balloting.close_voting(application, coordinator)
        with pytest.raises(Refused):
            balloting.close_voting(application, None)  # The scheduled task cannot close it either.
    clock.move(hours=0.2)
    assert "close_voting" in steps(application)
    assert balloting.close_voting(application, coordinator).status == Status.APPROVED


def test_an_objection_undoes_what_the_coordinator_could_close(clock, application, coordinator, founders):
    for founder in founders[:3]:
        record(application, coordinator, founder)
    clock.move(days=3)
    voting.object_to_vote(application, founders[0].voter, "Posėdyje nebuvome.")
    with pytest.raises(Refused):
        balloting.close_voting(application, coordinator)


def test_a_recusal_leaves_the_denominator_and_its_vote_the_count(application, founders):
    voting.cast_vote(application, founders[0].voter, "against")
    recusal = voting.recuse(application, founders[0].voter, "other", " Esame partneriai. ")
    assert (recusal.interest, recusal.word, recusal.declared_by) == ("other", "Esame partneriai.", founders[0].voter)
    tally = application.ballot.tally()
    assert (tally.entitled, tally.voted, tally.needed) == (4, 0, 2)
    for step in (
        lambda: voting.cast_vote(application, founders[0].voter, "for"),
        lambda: voting.recuse(application, founders[0].voter, "competitor"),
        lambda: voting.object_to_vote(application, founders[0].voter, "Ne."),
    ):
        with pytest.raises(NotEntitled):
            step()


@pytest.mark.parametrize(("interest", "word"), [("other", " "), ("friendship", "Draugai."), ("", "")])
def test_an_interest_is_named(application, founders, interest, word):
    with pytest.raises(Refused):
        voting.recuse(application, founders[0].voter, interest, word)
    assert application.ballot.recusals.count() == 0


def test_a_recusal_may_decide(application, founders):
    """Two for and one against leaves the ballot open. When the other two recuse themselves, it is decided."""
    for founder, choice in zip(founders[:3], ("for", "for", "against"), strict=True):
        voting.cast_vote(application, founder.voter, choice)
    for founder in founders[3:]:
        application.refresh_from_db()
        assert application.status == Status.VOTING
        voting.recuse(application, founder.voter, "competitor")
    application.refresh_from_db()
    assert (application.status, application.minutes.count()) == (Status.APPROVED, 1)


def test_a_recusal_turns_a_majority_into_a_tie(application, founders):
    for founder, choice in zip(founders[:3], ("for", "for", "against"), strict=True):
        voting.cast_vote(application, founder.voter, choice)
    voting.recuse(application, founders[0].voter, "affiliate")
    factories.past_deadline(application)
    assert balloting.close_voting(application, None).status == Status.REJECTED


def test_when_all_have_recused_themselves_the_portal_cannot_decide(application, coordinator, founders):
    for founder in founders:
        voting.recuse(application, founder.voter, "competitor")
    application.refresh_from_db()
    assert (application.status, application.ballot.outcome) == (Status.LAPSED, "inquorate")
    assert steps(application) == ["admit", "reject", "withdraw_for_applicant"]
    words = "Nusišalino visi steigėjai: sprendimą reikia priimti ne portale."
    with translation.override("lt"), pytest.raises(Refused, match=words):
        balloting.extend_voting(application, coordinator, 7, "Bandome dar kartą.")
    rejected = closing.reject(application, coordinator, "Nuspręsta visuotiniame susirinkime.")
    with pytest.raises(WrongStatus):
        balloting.reopen_voting(rejected, coordinator, 7, "Bandome dar kartą.")


@pytest.mark.slow
def test_what_was_decided_outside_the_portal_leads_to_admission(application, coordinator, founders):
    for founder in founders:
        voting.recuse(application, founder.voter, "competitor")
    with translation.override("lt"), pytest.raises(Refused, match="Nurodykite sprendimą"):
        admission.admit(application, coordinator, outside_decision=" ")
    application.refresh_from_db()
    assert (application.status, application.member) == (Status.LAPSED, None)
    admitted = admission.admit(application, coordinator, outside_decision=f" {MEETING} ")
    assert (admitted.status, require_not_none(admitted.member).name) == (Status.ADMITTED, application.name)
    content = require_not_none(admitted.minutes.last()).content
    assert (content["outcome"], content["admission"]["member"]) == (
        "inquorate",
        require_not_none(admitted.member).number,
    )
    words = str(build_minutes_text(require_not_none(admitted.minutes.last()), "lt"))
    assert f"Ne portale priimtas sprendimas: {MEETING}" in words
    assert admitted.history.last().outside_decision == MEETING


def test_a_rejection_after_which_all_recused_could_not_be_reopened(application, coordinator, founders):
    """The workflow cannot reach this state, because the last recusal closes a ballot. The check applies anyway."""
    for founder in founders:
        voting.recuse(application, founder.voter, "competitor")
    Application.objects.filter(pk=application.pk).update(status=Status.REJECTED)
    words = "Nusišalino visi steigėjai: sprendimą reikia priimti ne portale."
    with translation.override("lt"), pytest.raises(Refused, match=words):
        balloting.reopen_voting(application, coordinator, 7, "Bandome dar kartą.")


def test_a_second_click_reminds_nobody_twice(clock, application, coordinator, founders):
    voting.cast_vote(application, founders[0].voter, "for")
    reminders = OutgoingMail.objects.filter(key__contains=":ballot_reminder:")
    balloting.remind_voters(application, coordinator)
    with pytest.raises(Refused):
        balloting.remind_voters(application, coordinator)
    assert sorted(reminders.values_list("to", flat=True)) == sorted(founder.voter.email for founder in founders[1:])
    clock.move(minutes=11)
    balloting.remind_voters(application, coordinator)
    assert reminders.count() == 8


def test_an_extension_keeps_the_votes_and_may_come_again(application, coordinator, founders):
    voting.cast_vote(application, founders[0].voter, "for")
    first = application.ballot.last_day
    for days, reason in ((3, "Ne visi spėjo."), (4, "Vis dar ne visi.")):
        application = balloting.extend_voting(application, coordinator, days, reason)
    assert application.ballot.last_day == first + timedelta(days=7)
    assert application.ballot.votes.count() == 1
    assert [row.reason for row in application.ballot.history.order_by("pgh_id")] == [
        "",
        "Ne visi spėjo.",
        "Vis dar ne visi.",
    ]


def test_a_reopened_decision_is_voted_on_again(application, coordinator, founders):
    link = VoteLink.make(application.ballot, founders[0], founders[0].voter)
    voting.recuse(application, founders[4].voter, "competitor")
    for founder in founders[:2]:  # With two of four against, the best possible result is a tie.
        voting.cast_vote(application, founder.voter, "against")
    application.refresh_from_db()
    assert application.status == Status.REJECTED
    balloting.reopen_voting(application, coordinator, 7, "Paaiškėjo naujų aplinkybių.")
    application = Application.objects.get(pk=application.pk)
    ballot = application.ballot
    assert (application.status, application.decided_at, ballot.outcome, ballot.closed_at) == ("voting", None, "", None)
    assert (ballot.round, ballot.votes.count(), ballot.recusals.count()) == (2, 0, 1)
    assert ballot.last_day == timezone.localdate() + timedelta(days=7)
    set_aside = Vote._meta.apps.get_model("applications", "VoteHistory").objects.filter(pgh_label="set_aside")
    assert sorted(set_aside.values_list("founder", "choice")) == sorted(
        (founder.pk, "against") for founder in founders[:2]
    )
    with pytest.raises(LinkSpent):
        voting.cast_vote(application, founders[0].voter, "for", link=link)
    for founder in founders[:3]:
        voting.cast_vote(application, founder.voter, "for")
    application.refresh_from_db()
    assert application.status == Status.APPROVED
    assert list(application.minutes.values_list("edition", "round")) == [(1, 1), (1, 2)]


def test_a_ballot_keeps_the_rule_under_which_it_was_opened(application, founders):
    DecisionRule.objects.create(threshold="unanimity", quorum_numerator=1, quorum_denominator=1)
    for founder in founders[:3]:
        voting.cast_vote(application, founder.voter, "for")
    application.refresh_from_db()
    assert application.status == Status.APPROVED


def test_a_tie_at_the_deadline_rejects(application, founders):
    for founder, choice in zip(founders, ("for", "for", "against", "against"), strict=False):
        voting.cast_vote(application, founder.voter, choice)
    assert Ballot.objects.get(application=application).closed_at is None
    factories.past_deadline(application)
    assert balloting.close_voting(application, None).status == Status.REJECTED
