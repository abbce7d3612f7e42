"""Tests of the workflow's transitions: every verb from every status, and its effects."""

import sys
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime, timedelta
from functools import partial
from itertools import chain, repeat
from operator import attrgetter
from traceback import walk_stack

import pytest
from django.db import IntegrityError, transaction
from django.utils import timezone

from applications.exceptions import AlreadyKnown, Incomplete, NotEntitled, Refused, VotingClosed, WrongStatus
from applications.models import Application, DecisionRule, Meeting, Status
from applications.models.application import end_of_day
from applications.workflow import admission, balloting, closing, joining, voting
from applications.workflow.terms import send_terms
from applications.workflow.transitions import VERBS, Actor
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, Representative
from tests.support import factories
from tests.support.applications import meetings
from tests.support.applications.terms import set_terms
from tests.support.applications.verbs import LEADS_TO, arguments, record, steps
from tests.support.savepoints import taken_back

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("standings")]


def actor(verb, applicant, coordinator, founders):
    """Return the user who takes this verb's step."""
    actors = {
        Actor.APPLICANT: applicant,
        Actor.VOTER: founders[0].voter,
        Actor.COORDINATOR: coordinator,
        Actor.CLOCK: None,
    }
    return actors[VERBS[verb].actor]


def prepare(verb, application, by, coordinator, founders):
    """Set up the verb's preconditions other than the status and the time."""
    status = application.status
    if verb == "object_to_vote" and status == "voting":
        record(application, coordinator, founders[0])
    if verb == "take_back" and status == "voting":
        voting.cast_vote(application, by, "for")
    if verb == "call_new_voters" and status == "voting":
        role = Representative(member=founders[1], user=factories.person(), role="voter", votes_from=timezone.now())
        role.save()
    if verb == "record_decision":
        meetings.adopt()
    # These can only be closed if the company is already a member.
    if verb == "close" and status in ("approved", "lapsed"):
        factories.member(company_code=application.company_code)
    row = Application.objects.filter(pk=application.pk)
    today = timezone.localdate()
    if verb in ("enter", "correct"):
        row.update(received_on=today)
    if verb == "take_back_record":
        row.update(meeting=Meeting.objects.create(day=today))
    if verb in ("send_terms", "attach_papers"):
        set_terms()
    if verb in ("meet_terms", "remind_applicant", "close_overdue") and status == "approved":
        set_terms()
        send_terms(application, *arguments("send_terms", coordinator, founders))
        row.update(answer_by=today - timedelta(days=1))
    if verb == "remind_applicant" and status in ("information_requested", "approved"):
        row.update(answer_by=today, reminded_at=timezone.now() - timedelta(days=9))
    application.refresh_from_db()


def test_the_table_has_a_success_of_every_verb():
    assert {verb for verb, _status in LEADS_TO} == set(VERBS)


@pytest.mark.parametrize(
    ("verb", "status"),
    [
        ("enter", "draft"),
        ("correct", "submitted"),
        ("take_back_record", "approved"),
        ("send_terms", "approved"),
        ("meet_terms", "approved"),
        ("attach_papers", "admitted"),
        ("close_overdue", "approved"),
    ],
)
def test_a_verb_of_letters_meetings_or_terms_is_refused_without_them(verb, status, standing):
    assert isinstance(VERBS[verb].refusal(standing[status]), WrongStatus)


@pytest.mark.parametrize("status", Status.values)
def test_every_verb_from_every_status(status, subtests, standing, applicant, coordinator, founders):
    key = standing[status].pk
    for verb in sorted(VERBS):
        with subtests.test(verb), taken_back():
            application = Application.objects.get(pk=key)
            by = actor(verb, applicant, coordinator, founders)
            prepare(verb, application, by, coordinator, founders)
            if verb == "close_voting" and status == "voting":
                factories.past_deadline(application)
            mails = OutgoingMail.objects.count()
            leads_to = LEADS_TO.get((verb, status))
            assert VERBS[verb].is_legal(application) == (leads_to is not None)
            if leads_to is None:
                with pytest.raises((WrongStatus, VotingClosed)):
                    VERBS[verb](application, *arguments(verb, by, founders))
                assert OutgoingMail.objects.count() == mails
            else:
                VERBS[verb](application, *arguments(verb, by, founders))
            application.refresh_from_db()
            assert application.status == (leads_to or status)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("status", "last_day", "voted"),
    [
        ("voting", "ballot.last_day", 2),  # Two votes of three founders decide the ballot.
        ("information_requested", "answer_by", 0),
        ("closed", "reopens_until", 0),
    ],
)
def test_a_deadline_that_passes_while_a_verb_is_at_work_breaks_nothing(
    status, last_day, voted, clock, monkeypatch, subtests, applicant, coordinator
):
    """The deadline may pass between any two clock reads. The verb must still succeed or raise a refusal."""
    DecisionRule.objects.create()
    founders = [factories.founder() for _ in range(max(voted + 1, 2))]
    application = factories.in_status(status, applicant, coordinator, founders)
    in_time = end_of_day(attrgetter(last_day)(application)) - timedelta(seconds=1)
    clock.set_to(in_time)
    for founder in founders[3 - voted :]:
        voting.cast_vote(application, founder.voter, "for")

    def take(verb, given, clock_face: Callable[[], datetime]) -> None:
        with monkeypatch.context() as patched, suppress(Refused), taken_back():
            patched.setattr(timezone, "now", clock_face)
            VERBS[verb](application, *given)

    def looks(verb, given) -> list[tuple[int, ...]]:
        """Return the line numbers of the call stack for each time that the verb reads the clock."""
        found = []

        def watched() -> datetime:
            found.append(tuple(line for _frame, line in walk_stack(sys._getframe())))
            return in_time

        take(verb, given, watched)
        return found

    for verb in [verb for verb, source in LEADS_TO if source == status]:
        with subtests.test(verb), taken_back():
            by = actor(verb, applicant, coordinator, founders)
            prepare(verb, application, by, coordinator, founders)
            given = arguments(verb, by, founders)
            before = None
            for number, look in enumerate(looks(verb, given)):
                if look != before:  # Skip a read that only repeats the previous one for the next recipient.
                    moments = chain(repeat(in_time, number), repeat(in_time + timedelta(seconds=2)))
                    take(verb, given, partial(next, moments))
                before = look


@pytest.mark.parametrize("verb", [name for name, verb in VERBS.items() if verb.actor == Actor.COORDINATOR])
def test_only_the_coordinator_decides(verb, standing, applicant, founders):
    application = standing[VERBS[verb].sources[0]]
    former = factories.person(is_staff=True, is_active=False)
    for person in (applicant, founders[0].voter, former):
        with pytest.raises(NotEntitled):
            VERBS[verb](application, *arguments(verb, person, founders))
    if verb not in ("close_voting", "remind_voters"):  # The scheduled task may take these two steps as well.
        with pytest.raises(NotEntitled):
            VERBS[verb](application, *arguments(verb, None, founders))


def test_a_decision_that_the_applicant_knows_stands(standing, applicant, coordinator, founders):
    application = closing.reject(standing["rejected"], coordinator, "Steigėjai nepritarė.")
    assert steps(application) == []
    for verb in ("reject", "reopen_voting", "withdraw"):
        with pytest.raises(WrongStatus):
            VERBS[verb](application, *arguments(verb, actor(verb, applicant, coordinator, founders), founders))


def test_an_incomplete_draft_is_refused_and_says_what_is_missing(applicant):
    draft = factories.application(applicant, motivation="", consented_at=None)
    with pytest.raises(Incomplete) as refusal:
        joining.submit(draft, applicant)
    assert list(refusal.value.missing) == ["motivation", "consent"]


def test_somebody_else_cannot_submit_or_withdraw(applicant):
    draft = factories.application(applicant)
    stranger = factories.person()
    with pytest.raises(NotEntitled):
        joining.submit(draft, stranger)
    with pytest.raises(NotEntitled):
        joining.withdraw(draft, stranger)


def test_a_members_company_code_is_refused(applicant):
    draft = factories.application(applicant)
    factories.member(company_code=draft.company_code)
    with pytest.raises(AlreadyKnown):
        joining.submit(draft, applicant)


def test_a_second_open_application_of_one_company_is_refused(applicant, standing):
    first = standing["submitted"]
    with pytest.raises(AlreadyKnown):
        joining.submit(factories.application(applicant, company_code=first.company_code), applicant)


def test_the_database_itself_refuses_a_second_open_application(applicant, standing):
    first = standing["submitted"]
    second = factories.application(applicant, company_code=first.company_code)
    with pytest.raises(IntegrityError), transaction.atomic():
        Application.objects.filter(pk=second.pk).update(status="submitted", submitted_at=timezone.now())


@pytest.mark.slow
def test_founders_decide_on_one_of_two_applications_for_an_organisation(standing, coordinator, founders):
    first = standing["voting"]
    second = factories.submitted(factories.person(), company_code=first.company_code)
    with pytest.raises(Refused, match="kitas šios organizacijos prašymas"):
        balloting.open_voting(second, coordinator)
    with pytest.raises(IntegrityError, match="one_ballot_a_company"), transaction.atomic():
        Application.objects.filter(pk=second.pk).update(status="voting")
    for founder in founders[:3]:
        voting.cast_vote(first, founder.voter, "for")
    admission.admit(first, coordinator)
    with pytest.raises(Refused, match="jau yra klasterio nar"):
        balloting.open_voting(second, coordinator)


def test_clarification_goes_to_the_applicant_and_back(standing, applicant):
    application = joining.resubmit(standing["information_requested"], applicant, "Dvidešimt.")
    assert (application.status, application.answer) == (Status.SUBMITTED, "Dvidešimt.")


@pytest.mark.parametrize(("reason", "is_told"), [("mistake", True), ("spam", False)])
def test_the_applicant_is_told_of_a_closing_unless_it_is_for_spam(reason, is_told, standing, coordinator):
    application = closing.close(standing["submitted"], coordinator, reason)
    assert OutgoingMail.objects.filter(topic=application.topic, kind="application_closed").exists() == is_told


def test_a_closed_application_can_be_reopened_until_the_thirtieth_day_ends(clock):
    clock.set(2024, 5, 1, 12)
    application = Application(status=Status.CLOSED, closed_at=timezone.now())
    clock.set(2024, 5, 31, 23, 59, 59)
    assert closing.reopen.refusal(application) is None
    clock.move(seconds=1)
    assert "prieš 30 dienų" in str(closing.reopen.refusal(application))


def test_without_founders_no_voting_opens(standing, coordinator):
    Member.objects.update(status=Member.Status.SUSPENDED)
    with pytest.raises(Refused, match="Nėra aktyvaus steigėjo"):
        balloting.open_voting(standing["submitted"], coordinator)


def test_the_ballot_closes_early_when_nothing_can_change_it(standing, founders):
    application = standing["approved"]
    assert application.ballot.outcome == "approved"
    with pytest.raises(VotingClosed):
        voting.cast_vote(application, founders[4].voter, "against")


def test_an_organisation_does_not_apply_again_while_the_decision_against_it_may_be_reopened(
    standing, applicant, coordinator, founders
):
    """A second application would block reopening the first, and would reveal the decision to the applicant."""
    decided = standing["rejected"]
    second = factories.application(applicant, company_code=decided.company_code)
    with pytest.raises(AlreadyKnown):
        joining.submit(second, applicant)
    assert balloting.reopen_voting(decided, coordinator, 7, "Naujos žinios.").status == Status.VOTING
    for founder in founders[:3]:
        voting.cast_vote(decided, founder.voter, "against")
    closing.reject(decided, coordinator, "Veikla nesusijusi su gamyba.")
    assert joining.submit(second, applicant).status == Status.SUBMITTED


@pytest.mark.slow
def test_admission_makes_the_member_its_owner_and_the_post_at_once(applicant, coordinator, founders):
    application = factories.approved(
        applicant, coordinator, founders, name="Marijampolės LEZ", offers=["sklypai"], seeks=["gamintojai"]
    )
    admission.admit(application, coordinator)
    member = Member.objects.get(slug="marijampoles-lez")
    assert member.applications.get().status == Status.ADMITTED
    assert (member.offers, member.seeks) == (["sklypai"], ["gamintojai"])
    assert set(member.areas.all()) == set(application.areas.all())
    assert member.representatives.get().user == applicant
    assert member.representatives.get().role == Representative.Role.OWNER
    assert member.posts.get().status == "published"
    assert member.joined_on == timezone.localdate()


def test_a_former_founder_returns_as_an_ordinary_member_without_its_earlier_people(
    standing, applicant, coordinator, monkeypatch
):
    monkeypatch.setattr(admission, "reissue_with_admission", lambda _application: None)  # The PDFs are slow to make.
    application = standing["approved"]
    former = factories.founder(company_code=application.company_code)
    Member.objects.filter(pk=former.pk).update(status=Member.Status.FORMER)
    Representative.objects.create(member=former, user=factories.person(), role=Representative.Role.EDITOR)
    admission.admit(application, coordinator)
    former.refresh_from_db()
    assert (former.status, former.is_founder) == (Member.Status.ACTIVE, False)
    assert [role.user for role in former.representatives.all()] == [applicant]


def test_a_failure_in_the_middle_of_an_admission_leaves_nothing(standing, coordinator, monkeypatch):
    application = standing["approved"]
    members = Member.objects.count()
    mails = OutgoingMail.objects.count()

    def fail(*arguments, **options):  # This simulates a broken email template.
        raise RuntimeError

    monkeypatch.setattr("applications.emails.notify_of_admission", fail)
    with pytest.raises(RuntimeError):
        admission.admit(application, coordinator)
    application.refresh_from_db()
    assert (application.status, application.member) == (Status.APPROVED, None)
    assert (Member.objects.count(), OutgoingMail.objects.count()) == (members, mails)


def test_what_the_database_refuses_of_an_admission_is_told_as_what_it_is(standing, coordinator):
    application = standing["approved"]
    Application.objects.filter(pk=application.pk).update(kind="unknown")
    with pytest.raises(IntegrityError, match="member_kind_known"), transaction.atomic():
        admission.admit(application, coordinator)
    assert Application.objects.get(pk=application.pk).status == Status.APPROVED


def test_the_history_tells_who_did_what(standing, applicant, coordinator):
    application = standing["information_requested"]
    events = [
        (event.status, event.pgh_context.metadata.get("verb"), event.pgh_context.metadata.get("user"))
        for event in application.history.exclude(status="draft").order_by("pgh_id").select_related("pgh_context")
    ]
    assert events == [
        ("submitted", "submit", applicant.pk),
        ("information_requested", "request_information", coordinator.pk),
    ]


def test_where_the_founders_decided_no_other_decision_is_recorded(standing, coordinator):
    meeting = "Visuotinio susirinkimo protokolas Nr. 4"
    assert admission.admit(standing["approved"], coordinator, outside_decision=meeting).outside_decision == ""
    with pytest.raises(IntegrityError, match="outside_decision_admits"), transaction.atomic():
        Application.objects.filter(pk=standing["submitted"].pk).update(outside_decision=meeting)


def test_a_lapse_for_want_of_votes_does_not_lead_to_admission(standing, coordinator):
    lapsed = standing["lapsed"]
    assert "admit" not in steps(lapsed)
    with pytest.raises(WrongStatus):
        admission.admit(lapsed, coordinator)


@pytest.mark.parametrize("days", [0, -1, 91])
@pytest.mark.parametrize(("status", "verb"), [("voting", "extend_voting"), ("rejected", "reopen_voting")])
def test_more_time_is_one_to_ninety_days_and_has_a_reason(status, verb, days, standing, coordinator):
    application = standing[status]
    closes = application.ballot.closes_at
    for given in ((days, "Ne visi spėjo."), (7, "  ")):
        with pytest.raises(Refused):
            VERBS[verb](application, coordinator, *given)
    application = Application.objects.get(pk=application.pk)
    assert (application.status, application.ballot.closes_at) == (status, closes)
    assert application.ballot.votes.count() == (3 if status == "rejected" else 0)  # No vote was set aside.


def test_more_time_after_a_lapse_counts_from_the_day_it_is_given(clock, standing, coordinator):
    clock.move(days=10)
    ballot = balloting.extend_voting(standing["lapsed"], coordinator, 3, "Ne visi spėjo.").ballot
    assert ballot.last_day == timezone.localdate() + timedelta(days=3)


def test_what_was_queued_about_the_reversed_decision_is_discarded(standing, coordinator, founders):
    application = standing["rejected"]
    results = OutgoingMail.objects.filter(topic=application.topic, key__regex=":(voting_closed|ballot_result):")
    sent = results.get(to=founders[0].voter.email)
    OutgoingMail.objects.filter(pk=sent.pk).update(status="sent", sent_at=timezone.now())
    balloting.reopen_voting(application, coordinator, 7, "Paaiškėjo naujų aplinkybių.")
    assert results.filter(status="queued").count() == 0
    # These were for the other four voters and the coordinator.
    assert results.filter(status="discarded").count() == len(founders)
    assert [mail.to for mail in results.filter(status="sent")] == [founders[0].voter.email]
    for founder in founders[:3]:
        voting.cast_vote(application, founder.voter, "for")
    assert results.filter(status="queued").count() == len(founders) + 1  # The new result is sent to everybody.
