"""Tests of concurrent actions, each on a separate database connection."""

import threading
from contextlib import suppress

import pytest
from django.db import connection, transaction
from django.test import Client
from django.urls import reverse

from applications.exceptions import AlreadyKnown, Refused, WrongStatus
from applications.models import Application, DecisionRule, Meeting, Minutes, Status
from applications.vote_links import VoteLink
from applications.workflow import admission, balloting, joining, voting
from members.models import Member
from news.models import Post
from tests.support import factories
from tests.support.applications import meetings
from tests.support.processes import after

pytestmark = pytest.mark.django_db(transaction=True)


def test_of_two_for_an_organisation_put_to_the_vote_at_once_one_is(applicant, coordinator, founders):
    first = factories.submitted(applicant)
    second = factories.submitted(factories.person(), company_code=first.company_code)

    def refused() -> bool:
        try:
            balloting.open_voting(second, coordinator)
        except Refused:
            return True
        return False

    assert after(lambda: balloting.open_voting(first, coordinator), refused)


@pytest.mark.parametrize("is_same_application", [True, False])
def test_a_meeting_waits_for_a_vote_that_is_being_opened(is_same_application, applicant, coordinator, founders):
    meetings.adopt("both")
    first = second = factories.submitted(applicant)
    if not is_same_application:
        second = factories.submitted(factories.person(), company_code=first.company_code)

    def record() -> None:
        with suppress(Refused):
            meetings.decide(second, coordinator, "rejected")

    after(lambda: balloting.open_voting(first, coordinator), record)
    assert not Meeting.objects.exists()


def refused_by(application: Application, coordinator) -> type[Refused] | None:
    """Try to admit the application. Return the class of the refusal, or None on success."""
    try:
        admission.admit(application, coordinator)
    except Refused as refusal:
        return type(refusal)
    return None


def test_two_coordinators_admitting_at_once_make_one_member(applicant, coordinator, founders):
    application = factories.approved(applicant, coordinator, founders)
    same = Application.objects.get(pk=application.pk)
    outcome = after(lambda: admission.admit(application, coordinator), lambda: refused_by(same, coordinator))
    assert outcome is WrongStatus
    assert Member.objects.filter(applications=application).count() == 1


def test_two_of_one_name_admitted_at_once_have_an_address_and_a_number_each(applicant, coordinator, founders):
    applications = [factories.approved(applicant, coordinator, founders, name="Alfa") for _ in range(2)]
    first, second = applications
    after(lambda: admission.admit(first, coordinator), lambda: admission.admit(second, coordinator))
    admitted = Member.objects.filter(is_founder=False)
    assert sorted(admitted.values_list("slug", flat=True)) == ["alfa", "alfa-2"]
    earlier, later = sorted(admitted.values_list("number", flat=True))
    assert later == earlier + 1
    assert Post.objects.values("slug").distinct().count() == 2


def test_an_admission_is_told_of_a_member_that_is_being_given_its_code(applicant, coordinator, founders):
    application = factories.approved(applicant, coordinator, founders)
    member = factories.member("Beta")
    code = {"company_code": application.company_code}
    give = Member.objects.filter(pk=member.pk).update
    assert after(lambda: give(**code), lambda: refused_by(application, coordinator)) is AlreadyKnown
    assert Application.objects.get(pk=application.pk).status == Status.APPROVED


def test_who_gives_a_member_the_code_that_is_being_admitted_is_told(applicant, coordinator, founders, client):
    application = factories.approved(applicant, coordinator, founders)
    member = factories.member("Beta")
    client.force_login(coordinator)
    page = f"/admin/members/member/{member.pk}/change/"
    form = client.get(page).context["adminform"].form
    data = {name: value for name in form.fields if name != "logo" and (value := form[name].value())}
    data["company_code"] = application.company_code
    answer = after(lambda: admission.admit(application, coordinator), lambda: client.post(page, data))
    assert answer.context["adminform"].form.errors == {"company_code": [f"Šį įmonės kodą turi „{application.name}“."]}


def posting(link, choice, answers):
    return lambda: answers.append((Client().post(link.path, {"choice": choice}).status_code, choice))


def test_two_posts_of_one_link_at_once_give_one_vote(applicant, coordinator, founders):
    DecisionRule.objects.create()  # With the default rule, voting stays open after the outcome is decided.
    application = factories.voting(applicant, coordinator)
    for founder in founders:
        link = VoteLink.make(application.ballot, founder, founder.voter)
        answers = []
        assert in_threads(*(posting(link, choice, answers) for choice in ("for", "against"))) == []
        statuses = sorted(status for status, _choice in answers)
        assert statuses[0] == 302
        assert statuses[1] in (410, 422)  # The link was already used (410), or the vote itself was refused (422).
        vote = application.ballot.votes.get(founder=founder)
        assert (302, vote.choice) in answers
        assert vote.history.count() == 1


def in_threads(*works) -> list[Exception]:
    """Run the functions at the same time on separate connections, and return the exceptions they raised."""
    start = threading.Barrier(len(works))
    raised = []

    def run(work) -> None:
        try:
            start.wait(60)
            work()
        except Exception as error:
            raised.append(error)
        finally:
            connection.close()

    threads = [threading.Thread(target=run, args=(work,)) for work in works]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(60)
    return raised


class ChangedTheirMind(Exception):
    """Raised by the test after the minutes are written."""


def test_numbers_have_no_gaps_and_no_doubles_however_many_ballots_close_at_once(applicant, coordinator, founders):
    ballots = [factories.voting(factories.person(), coordinator) for _ in range(8)]
    for application in ballots:
        for founder in founders[:2]:
            voting.cast_vote(application, founder.voter, "for")

    def decide(application):
        return lambda: voting.cast_vote(application, founders[2].voter, "for")

    def decide_and_fail(application):
        def work() -> None:
            with transaction.atomic():
                voting.cast_vote(application, founders[2].voter, "for")
                raise ChangedTheirMind

        return work

    raised = in_threads(*map(decide, ballots[:6]), *map(decide_and_fail, ballots[6:]))
    assert [type(error) for error in raised] == [ChangedTheirMind, ChangedTheirMind]
    assert list(Minutes.objects.values_list("sequence", flat=True)) == [1, 2, 3, 4, 5, 6]
    assert Minutes.objects.values("application").distinct().count() == 6


def test_an_answer_that_arrives_while_the_coordinator_closes_wins(client, applicant, coordinator):
    asked = joining.request_information(factories.submitted(applicant), coordinator, "Kiek turite darbuotojų?")
    client.force_login(coordinator)
    close = reverse("admin:applications_application_close", args=[asked.pk])
    typed = {"reason": "silent", "words": "Neatsakė.", "seen": client.get(close).context["step"].initial["seen"]}
    page = after(lambda: joining.resubmit(asked, applicant, "Štai."), lambda: client.post(close, typed))
    assert "Neatsakė." in page.content.decode()
    assert Application.objects.get().status == Status.SUBMITTED
