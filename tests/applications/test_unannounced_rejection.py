"""Tests that a rejection changes nothing for the applicant until it is announced."""

import re
from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import dateformat, timezone

from applications.models import Application, Status
from applications.privacy import TABLES
from applications.workflow import balloting, joining, voting
from applications.workflow.meetings import take_back_record
from cluster_portal.mail.models import OutgoingMail
from members.privacy.download import read_tables
from tests.support import factories
from tests.support.applications import meetings
from tests.support.members.privacy import downloaded

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]


@pytest.fixture
def pair(clock, coordinator, founders):
    """Create two identical applications of two users. One is on an open ballot, and the other is rejected.

    Both are submitted at the same moment, and the rejection comes two days later.
    """
    people = [factories.person(f"applicant-{letter}@example.org") for letter in "ab"]
    same = {"name": "Vieni ir tie patys", "legal_name": "UAB „Vieni ir tie patys“"}
    found = [factories.voting(person, coordinator, **same) for person in people]
    clock.move(days=2)
    for founder in founders[:3]:
        voting.cast_vote(found[1], founder.voter, "against", "Ne.")
    clock.move(days=1)
    return [Application.objects.get(pk=application.pk) for application in found]


def page(client, application, name: str, **posted: str) -> tuple[int, str, list[str]]:
    """Return a page's status code, redirect target and lines, masking what differs between any two applications."""
    client.force_login(application.applicant)
    key = [] if name == "list" else [application.pk]
    address = reverse(f"applications:{name}", args=[*key, "organisation"] if name == "section" else key)
    answer = client.post(address, posted) if posted else client.get(address)
    text = answer.content.decode().replace(application.applicant.email, "EMAIL")
    text = text.replace("/kopija/1/", "/COPY/")  # Replace this first, because a primary key may be 1 too.
    text = (
        text.replace(application.reference, "NUMBER")
        .replace(application.company_code, "CODE")
        .replace(f"/{application.pk}/", "/KEY/")
    )
    text = text.replace(f"?from={application.pk}", "?from=KEY").replace(f'value="{application.applicant_id}"', "PERSON")
    text = re.sub(r'(csrfmiddlewaretoken" value|nonce)="[^"]*"', "TOKEN", text)
    # The start time comes from the database's clock. Within a test's single transaction it can be the time of the
    # previous step.
    begun = application.history.earliest("pgh_id").pgh_created_at
    for moment in (begun, application.submitted_at, *application.revisions.values_list("submitted_at", flat=True)):
        for shown in ("c", "Y-m-d H:i"):
            text = text.replace(dateformat.format(timezone.localtime(moment), shown), "BEGUN")
    return answer.status_code, answer.get("Location", "").replace(f"/{application.pk}/", "/KEY/"), text.splitlines()


def test_no_page_differs(client, pair):
    assert [application.status for application in pair] == [Status.VOTING, Status.REJECTED]
    for name in ("detail", "list", "withdraw", "review", "answer", "attachments", "section"):
        on_ballot, rejected = (page(client, application, name) for application in pair)
        assert rejected == on_ballot, name


def test_nothing_sent_is_answered_otherwise(client, pair):
    for name in ("answer", "attachments", "section", "review"):
        on_ballot, rejected = (page(client, one, name, answer="Dvidešimt.", consent="on") for one in pair)
        assert rejected == on_ballot, name


def test_nothing_on_the_record_tells_either(client, pair, clock):
    on_ballot, rejected = pair
    assert rejected.updated_at - on_ballot.updated_at < timedelta(minutes=1)
    subjects = [OutgoingMail.objects.filter(to=one.applicant.email).values_list("subject", flat=True) for one in pair]
    assert list(subjects[0]) == list(subjects[1])
    assert page(client, rejected, "detail") == page(client, on_ballot, "detail")


def test_withdrawing_is_the_same_and_the_decision_is_never_told(client, pair, coordinator):
    answers = [page(client, application, "withdraw", sure="1") for application in pair]
    assert answers[0] == answers[1]
    for application in pair:
        application.refresh_from_db()
    assert [application.status for application in pair] == [Status.WITHDRAWN, Status.WITHDRAWN]
    page(client, pair[0], "detail")  # This consumes the flash messages about the withdrawals.
    assert page(client, pair[0], "detail") == page(client, pair[1], "detail")
    assert balloting.reopen_voting.is_legal(pair[1]) is False
    rejections = OutgoingMail.objects.filter(to=pair[1].applicant.email, key__contains="application_rejected")
    assert rejections.count() == 0


def test_a_refusal_names_no_status_that_the_applicant_may_not_know(pair):
    words = [str(joining.resubmit.refusal(application)) for application in pair]
    assert words[0] == words[1]


@pytest.mark.parametrize("status", ["submitted", "lapsed"])
def test_a_meetings_rejection_and_its_taking_back_show_nowhere(status, client, clock, applicant, coordinator, founders):
    application = factories.in_status(status, applicant, coordinator, founders)
    meetings.adopt()
    clock.move(days=2)

    def seen():
        application.refresh_from_db()
        pages = [page(client, application, name) for name in ("review", "detail", "list", "withdraw")]
        emails = OutgoingMail.objects.filter(to__in=application.addresses).count()
        return pages, emails, read_tables(TABLES, applicant), str(joining.resubmit.refusal(application))

    before = seen()
    meetings.decide(application, coordinator, "rejected")
    assert seen() == before
    take_back_record(application, coordinator)
    assert seen() == before
    assert application.status == status

    joining.withdraw(meetings.decide(application, coordinator, "rejected"), applicant)
    assert "Prezidiumas" not in str(seen())
    assert downloaded(client)[0]["person"]["applications"][0]["told_on"] is None
