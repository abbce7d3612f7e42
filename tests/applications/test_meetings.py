"""Tests that the rest of the portal is true before and after a meeting's decision."""

import re
from datetime import date

import pytest
from django.conf import settings
from django.core.files.base import ContentFile
from django.urls import reverse
from lxml import html

from applications.desk.steps import STEPS
from applications.member_hooks import describe_admission_decision
from applications.models import Attachment
from applications.permissions import may_see_meeting_scan
from applications.workflow import admission, balloting, closing, joining, voting
from cluster_portal.mail.models import OutgoingMail
from members.models import Member
from members.privacy.erasure import anonymise
from tests.support import factories
from tests.support.applications import meetings
from tests.support.applications.desk import url
from tests.support.applications.verbs import steps
from tests.support.members.privacy import downloaded

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
CITED = "Prezidiumas, 2025 m. kovo 9 d., protokolas Nr. 4"


def read(client, person, address) -> str:
    client.force_login(person)
    page = client.get(address)
    assert page.status_code == 200, address
    return " ".join(html.fromstring(page.text).find(".//main").text_content().split())


@pytest.mark.parametrize("way", ["meetings", "both"])
def test_the_applicant_reads_which_body_decides_and_no_number_of_days(way, client, applicant):
    meetings.adopt(way)
    application = factories.submitted(applicant)
    draft = factories.application(applicant)
    addresses = [
        reverse("about"),
        reverse("how-to-join"),
        reverse("applications:section", args=[draft.pk, "activity"]),
        reverse("applications:review", args=[draft.pk]),
        application.get_absolute_url(),
    ]
    texts = [read(client, applicant, address) for address in addresses]
    texts.append(OutgoingMail.objects.get(kind="application_submitted").content.text)
    for text in texts:
        assert "Prezidiumas" in text
        assert "14 dien" not in text
        assert way == "both" or not re.findall("(?i)balsavim|balsuo[js]", text)


def test_with_meetings_alone_no_vote_starts_but_an_open_one_runs_to_its_end(desk, applicant, coordinator, founders):
    running = factories.voting(applicant, coordinator)
    lapsed = factories.lapsed(applicant, coordinator)
    meetings.adopt()
    assert "open_voting" not in steps(factories.submitted(applicant))
    assert "Posėdžio sprendimas įrašytas klaidingai" in desk.get(reverse("admin:help")).text
    assert "extend_voting" not in steps(lapsed)
    balloting.extend_voting(running, coordinator, 7, "Atostogos.")
    for founder in founders[:3]:
        voting.cast_vote(running, founder.voter, "for")
    running.refresh_from_db()
    assert steps(running) == ["admit", "withdraw_for_applicant"]


@pytest.mark.parametrize("ending", ["withdrawn", "closed", "no meetings"])
def test_a_voter_reads_what_a_ballot_would_show_until_it_ends(ending, client, applicant, coordinator, founders):
    meetings.adopt()
    application = factories.submitted(applicant, name="Alfa", contact_email="slaptas@example.org")
    file = Attachment(application=application)
    file.keep("planas.pdf", "application/pdf", ContentFile(b"%PDF"))
    link = reverse("ballots:application", args=[application.pk])
    file_link = reverse("applications:attachment", args=[application.pk, file.pk])
    assert settings.SITE_URL + link in read(client, coordinator, url(application))
    text = read(client, founders[0].voter, link)
    assert application.motivation in text
    assert "slaptas@" not in text
    assert link in client.get(reverse("ballots:list")).text
    assert client.get(file_link).getvalue() == b"%PDF"

    if ending == "withdrawn":
        joining.withdraw(meetings.decide(application, coordinator), applicant)
    elif ending == "closed":
        closing.close(application, coordinator, "spam")
    else:
        meetings.adopt("email")
    assert client.get(link).status_code == client.get(file_link).status_code == 404
    assert "Alfa" not in client.get(reverse("ballots:list")).text


def test_a_voter_who_also_applied_does_not_get_the_scan(coordinator, founders):
    meetings.adopt()
    meeting = meetings.decide(factories.submitted(founders[0].voter), coordinator).meeting
    assert [may_see_meeting_scan(founder.voter, meeting) for founder in founders[:2]] == [False, True]


@pytest.mark.parametrize("status", ["submitted", "lapsed"])
@pytest.mark.parametrize("outcome", ["approved", "rejected"])
def test_every_role_reads_of_the_meeting_and_of_no_vote(
    status, outcome, client, clock, applicant, coordinator, founders
):
    clock.set(2025, 3, 1)
    application = factories.in_status(status, applicant, coordinator, founders)
    minutes = list(application.minutes.all())
    meetings.adopt("both")
    clock.set(2025, 3, 20)
    application = meetings.decide(application, coordinator, outcome, date(2025, 3, 9))
    # The meeting keeps its name, and its decision stands, whatever the rule says later.
    meetings.adopt("email")
    last_step = {"approved": "admit", "rejected": "reject"}[outcome]
    assert set(steps(application)) == {last_step, "take_back_record", "withdraw_for_applicant"}
    for step in STEPS:
        read(client, coordinator, url(application, step))
    assert "Prezidiumas" in read(client, coordinator, reverse("admin:applications_application_open"))

    client.post(url(application, last_step), {"reason": "Ne mūsų sritis."})
    application.refresh_from_db()
    pages = [
        (coordinator, url(application)),
        (coordinator, reverse("admin:log")),
        (coordinator, reverse("admin:report-year")),
        (applicant, application.get_absolute_url()),
        (founders[0].voter, reverse("ballots:list")),
        (founders[0].voter, reverse("ballots:application", args=[application.pk])),
    ]
    if status == "lapsed":
        pages.append((founders[0].voter, reverse("ballots:detail", args=[application.pk])))
    if outcome == "approved":
        pages.append((applicant, application.member.get_absolute_url()))
        pages.append((coordinator, reverse("admin:members_member_overview", args=[application.member_id])))
    for person, address in pages:
        text = read(client, person, address)
        assert CITED in text, address
        assert not re.search("Steigėjų sprendimas|Steigėjai (ne)?pritarė", text), address
    email = OutgoingMail.objects.get(to=applicant.email, kind__in=["member_welcome", "application_rejected"])
    assert CITED in " ".join(email.content.text.split())
    assert list(application.minutes.all()) == minutes

    client.force_login(applicant)
    [row] = downloaded(client)[0]["person"]["applications"]
    assert row["public_status"] == application.status
    if outcome == "rejected":
        anonymise(applicant, coordinator)
        assert CITED in read(client, founders[0].voter, reverse("ballots:application", args=[application.pk]))


def test_a_member_that_returns_through_a_meeting_no_longer_cites_its_first_vote(applicant, coordinator, founders):
    member = admission.admit(factories.approved(applicant, coordinator, founders), coordinator).member
    Member.objects.filter(pk=member.pk).update(status="former")
    meetings.adopt()
    again = meetings.decide(factories.submitted(applicant, company_code=member.company_code), coordinator)
    admission.admit(again, coordinator)
    assert describe_admission_decision(member) == str(again.meeting)
