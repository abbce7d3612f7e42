"""Tests that GET requests write and lock nothing, and that their query counts do not grow with the data."""

import pytest
from django.urls import reverse
from django.utils import timezone

from applications.models import Application, Status
from applications.workflow import balloting, voting
from tests.support import factories
from tests.support.page_queries import statements, writes

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]


def test_the_page_that_opens_the_first_vote_makes_no_rule(client, applicant, coordinator, founders):
    application = factories.submitted(applicant)
    client.force_login(coordinator)
    address = reverse("admin:applications_application_open_voting", args=[application.pk])
    assert writes(client, [address]) == {}
    client.post(address)
    assert Application.objects.get().ballot.rule.voting_days == 14


def create_records(coordinator, voters, ballots: range) -> list:
    """Create ballots with votes cast in different ways, and the same number of pending applications."""
    applications = []
    for number in ballots:
        opened = factories.voting(factories.person(), coordinator)
        voting.record_votes(opened, coordinator, {voters[0]: "for"}, timezone.localdate(), "Nr. 7")
        voting.cast_vote(opened, voters[1].voter, "against", "Ne.")
        if number % 2:
            voting.recuse(opened, voters[2].voter, "competitor")
        factories.submitted(factories.person())
        applications.append(opened)
    return applications


def test_the_desk_and_the_ballots_ask_the_same_with_2_ballots_and_with_6(client, coordinator, founders):
    applications = create_records(coordinator, founders, range(2))
    lists = [reverse("admin:index"), reverse("admin:applications_application_changelist")]

    def counts() -> list[int]:
        client.force_login(coordinator)
        found = [len(statements(client, address)) for address in lists]
        client.force_login(founders[0].voter)
        return [*found, len(statements(client, reverse("ballots:list")))]

    counts()  # This first call fills the per-process caches.
    few = counts()
    create_records(coordinator, founders, range(2, 6))
    assert counts() == few
    assert len(applications) == 2


@pytest.mark.parametrize("reader", ["coordinator", "voter"])
def test_the_page_of_an_application_asks_the_same_with_2_votes_and_with_6(
    reader, client, applicant, coordinator, founders
):
    more = [factories.founder(f"Steigėjas {number}") for number in range(9)]
    application = factories.voting(applicant, coordinator)
    if reader == "voter":
        client.force_login(founders[0].voter)
        address = reverse("ballots:detail", args=[application.pk])
    else:
        client.force_login(coordinator)
        address = reverse("admin:applications_application_overview", args=[application.pk])
    voting.cast_vote(application, founders[0].voter, "for")
    voting.cast_vote(application, more[0].voter, "abstain")
    statements(client, address)
    few = len(statements(client, address))
    for founder in more[1:5]:
        voting.cast_vote(application, founder.voter, "abstain", "Nežinau.")
    balloting.remind_voters(application, coordinator)
    application.refresh_from_db()
    assert application.status == Status.VOTING
    assert len(statements(client, address)) == few
