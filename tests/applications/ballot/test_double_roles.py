"""Tests of an applicant, or its colleague, who is also a founder's voter or one of the staff."""

from types import SimpleNamespace

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from django.utils.formats import date_format

from applications.models import Application, Colleague, DecisionRule
from applications.privacy import TABLES
from applications.vote_links import VoteLink
from applications.workflow import balloting, voting
from applications.workflow.meetings import record_meeting, take_back_record
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import OutgoingMail
from members.privacy.download import read_tables
from tests.support import factories
from tests.support.applications import meetings
from tests.support.applications.ballots import cast_votes
from tests.support.applications.desk import url
from tests.support.clients import browser_of

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.usefixtures("cast")]
COMMENT = "Jie skolingi tiekėjams."
# These are the words with which pages give a tally, an outcome or the minutes.
RESULT_WORDS = (COMMENT, "Steigėjų balsai", "kvorumas –", "atmesta", "Atmesta", "Protokolas Nr", "prieš 3")


def add_colleague(application, person, **fields):
    invitation = {"email": person.email, "mailbox": person.email, "invited_by": application.applicant}
    accepted = {"accepted_by": person, "accepted_at": timezone.now()}
    return Colleague.objects.create(organisation=application, role="viewer", **invitation, **accepted | fields)


@pytest.fixture(params=["applicant", "colleague"])
def sister(request, applicant, founders):
    """Submit an application for which the first founder's voter acts."""
    person = founders[0].voter
    if request.param == "applicant":
        application = factories.submitted(person)
    else:
        application = factories.submitted(applicant)
        add_colleague(application, person)
    return SimpleNamespace(application=application, person=person, client=browser_of(person), founder=founders[0])


@pytest.fixture
def on_ballot(sister, coordinator, founders):
    sister.application = balloting.open_voting(sister.application, coordinator)
    sister.path = reverse("ballots:detail", args=[sister.application.pk])
    sister.link = VoteLink.make(sister.application.ballot, sister.founder, sister.person).path
    voting.cast_vote(sister.application, founders[1].voter, "against", COMMENT)
    return sister


def results_in(page):
    return [words for words in RESULT_WORDS if words in page.text]


def kinds_sent_to(person):
    return list(OutgoingMail.objects.filter(to=person.email).order_by("pk").values_list("kind", flat=True))


def minutes_in_download(person):
    return next(rows for table, rows in read_tables(TABLES, person) if table.key == "minutes")


def test_she_votes_and_sees_only_that_vote(on_ballot, founders):
    on_ballot.client.post(on_ballot.path, {"choice": "for"})
    page = on_ballot.client.get(on_ballot.path)
    assert "Balsavote „už“" in page.text
    assert results_in(page) == []
    assert results_in(browser_of(founders[1].voter).get(on_ballot.path)) == list(RESULT_WORDS[:3])


def test_no_page_email_or_download_has_the_result(on_ballot, founders):
    application = on_ballot.application
    cast_votes(application, founders[2:], "against")
    closing_vote = on_ballot.client.post(on_ballot.path, {"choice": "against"}, follow=True)
    minutes = application.minutes.listed().get()
    assert results_in(closing_vote) == []
    assert results_in(on_ballot.client.get(on_ballot.path)) == []
    assert results_in(Client().get(on_ballot.link, follow=True)) == []
    assert on_ballot.client.get(minutes.files[0]["url"]).status_code == 404
    assert "ballot_result" not in kinds_sent_to(on_ballot.person)
    assert minutes_in_download(on_ballot.person) == []

    other = browser_of(founders[1].voter)
    assert "atmesta" in other.get(reverse("ballots:list")).text
    assert other.get(minutes.files[0]["url"]).status_code == 200
    assert "ballot_result" in kinds_sent_to(founders[1].voter)
    assert len(minutes_in_download(founders[1].voter)) == 1


def test_the_scan_of_her_recorded_vote_is_closed_because_it_has_the_others_too(on_ballot, coordinator):
    scan = factories.scanned_vote(on_ballot.application, coordinator, on_ballot.founder)
    path = reverse("ballots:scan", args=[scan.pk])
    assert path not in on_ballot.client.get(on_ballot.path).text
    assert on_ballot.client.get(path).status_code == 404
    client = Client()
    link = VoteLink.make(on_ballot.application.ballot, on_ballot.founder, on_ballot.person, after=timezone.now())
    paper = client.get(link.path, follow=True).context["paper"]
    assert client.get(reverse("ballots:link-scan", args=[paper.link_reference, scan.pk])).status_code == 404


def test_she_cannot_try_votes_to_learn_when_the_result_is_clear(sister, coordinator, founders):
    DecisionRule.objects.create(objection_hours=24)
    application = balloting.open_voting(sister.application, coordinator)
    cast_votes(application, founders[1:], "against against against")
    paths = [reverse("ballots:detail", args=[application.pk]), reverse("ballots:list"), reverse("for-members")]
    early = f"{timezone.localtime(Application.objects.get(pk=application.pk).ballot.ends_at):%Y-%m-%d %H:%M}"
    assert [path for path in paths if early in browser_of(founders[4].voter).get(path).text] == paths
    assert [path for path in paths if early in sister.client.get(path).text] == []
    link = VoteLink.make(application.ballot, sister.founder, sister.person)
    voting.cast_vote(application, sister.person, "for", link=link)
    receipt = OutgoingMail.objects.get(to=sister.person.email, kind="vote_receipt")
    assert date_format(application.ballot.last_day) in receipt.text


def test_she_is_asked_to_vote_again_without_the_reason(on_ballot, coordinator, founders):
    cast_votes(on_ballot.application, founders[2:], "against against")
    balloting.reopen_voting(on_ballot.application, coordinator, 7, COMMENT)
    balloting.extend_voting(on_ballot.application, coordinator, 7, COMMENT)
    assert kinds_sent_to(on_ballot.person)[-2:] == ["please_vote", "please_vote"]
    assert kinds_sent_to(founders[1].voter)[-2:] == ["voting_reopened", "voting_extended"]
    assert results_in(on_ballot.client.get(on_ballot.path)) == []


def test_a_meetings_decision_reaches_her_only_for_other_applications(sister, coordinator, founders):
    meetings.adopt()
    other = factories.submitted(factories.person(), name="Svetima")
    record_meeting({sister.application: "rejected", other: "approved"}, coordinator, timezone.localdate())
    email = OutgoingMail.objects.get(to=sister.person.email, kind="meeting_recorded")
    listing = sister.client.get(reverse("ballots:list"))
    for text in (email.text, listing.text):
        assert "Svetima" in text
        assert sister.application.name not in text
    reading = sister.client.get(reverse("ballots:application", args=[sister.application.pk]))
    assert reading.url == sister.application.get_absolute_url()

    take_back_record(sister.application, coordinator)
    meetings.decide(sister.application, coordinator, "rejected")
    assert kinds_sent_to(founders[1].voter) == ["meeting_recorded", "record_taken_back", "meeting_recorded"]
    assert kinds_sent_to(sister.person)[-1:] == ["meeting_recorded"]
    assert kinds_sent_to(sister.person).count("meeting_recorded") == 1


def test_the_desk_and_the_other_voters_are_told_before_they_act(sister, desk, coordinator, founders):
    meetings.adopt("both")
    application = sister.application
    voter = browser_of(founders[1].voter)
    pages = [
        desk.get(url(application)),
        desk.get(url(application, "open_voting")),
        desk.get(reverse("admin:applications_application_meeting")),
        voter.get(reverse("ballots:application", args=[application.pk])),
    ]
    balloting.open_voting(application, coordinator)
    pages.append(voter.get(reverse("ballots:detail", args=[application.pk])))
    for page in pages:
        assert f"{sister.person} atstovauja pareiškėjui ir kartu balsuoja steigėjo „Aedilis“ vardu" in page.text


def test_staff_who_work_on_applications_are_exempt_and_the_voters_are_told(on_ballot, founders):
    on_ballot.person.is_staff = True
    on_ballot.person.desk_areas = [DeskArea.APPLICATIONS]
    on_ballot.person.save()
    cast_votes(on_ballot.application, founders[2:], "against against")
    assert COMMENT in browser_of(on_ballot.person).get(on_ballot.path).text
    assert "ballot_result" in kinds_sent_to(on_ballot.person)
    assert "kartu tvarko prašymus" in browser_of(founders[1].voter).get(on_ballot.path).text


def test_other_staff_find_no_result_among_the_outgoing_emails(applicant, coordinator, founders):
    factories.rejected(applicant, coordinator, founders)
    meetings.adopt()
    meetings.decide(factories.submitted(applicant), coordinator, "rejected")
    staff = browser_of(factories.person(is_staff=True, desk_areas=[DeskArea.SETTINGS]))
    assert not staff.get(reverse("admin:mail_outgoingmail_changelist")).context["cl"].queryset.exists()


@pytest.mark.parametrize(
    ("case", "sees_votes"), [("left during the vote", False), ("left the draft", True), ("never accepted", True)]
)
def test_a_colleague_counts_from_accepting_and_cannot_leave_to_look(case, sees_votes, applicant, coordinator, founders):
    before_submission = timezone.now()
    application = factories.rejected(applicant, coordinator, founders)
    fields = {
        "left during the vote": {"revoked_at": timezone.now()},
        "left the draft": {"revoked_at": before_submission},
        "never accepted": {"accepted_by": None, "accepted_at": None},
    }
    add_colleague(application, founders[4].voter, **fields[case])
    page = browser_of(founders[4].voter).get(reverse("ballots:detail", args=[application.pk]))
    assert ("Steigėjų balsai" in page.text) == sees_votes
