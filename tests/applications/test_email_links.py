"""Tests that the recipient of an email may open every page that it links to."""

import re
from collections.abc import Callable
from datetime import timedelta

import pytest
from django.conf import settings
from django.test import Client
from django.utils import timezone

from applications.mail_kinds import BALLOT
from applications.models import Application, Colleague
from applications.workflow import admission, balloting, closing, joining, voting
from cluster_portal.mail.models import Announcement, OutgoingMail, Subscription
from members.models import Departure, MembershipStep, Representative
from members.people import emails
from members.people.invitations import find_active_user_by_email
from members.people.roles import set_roles
from news.mail.audiences import subscriber_audience
from news.mail.emails import send_post
from news.models import Post
from tests.support import factories

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
LOG_IN = ("/paskyra/login", "/en/account/login")


@pytest.fixture
def follow() -> Callable[[], None]:
    """Return a function that opens the links in all new emails, logged in as the recipient if possible."""
    last = 0

    def open_links() -> None:
        nonlocal last
        closed = []
        followed = set()
        for mail in OutgoingMail.objects.filter(pk__gt=last).order_by("pk"):
            last = mail.pk
            client = Client()
            person = find_active_user_by_email(mail.to)
            if person:
                client.force_login(person)
            for link in re.findall(rf"{re.escape(settings.SITE_URL)}(/\S*)", mail.text):
                if (mail.to, link) in followed:
                    continue
                followed.add((mail.to, link))
                answer = client.get(link, follow=True)
                # 410 is acceptable: the ballot has closed since the email was sent, and the page says so.
                if answer.status_code not in (200, 410) or answer.request["PATH_INFO"].startswith(LOG_IN):
                    closed.append((mail.to, mail.subject, link, answer.status_code))
        assert closed == []

    return open_links


def test_the_emails_of_an_admission_lead_where_each_recipient_may_go(applicant, coordinator, founders, follow):
    """The recipients include a contact without an account, a colleague, and an unrelated reader of the news."""
    application = factories.application(applicant, contact_email="kontaktas@example.org", name="Alfa")
    colleague = factories.person("kolege@example.org")
    partner = factories.person("partneris@example.org")
    Colleague.objects.create(
        organisation=application,
        role="editor",
        email=colleague.email,
        mailbox=colleague.email,
        invited_by=applicant,
        accepted_by=colleague,
        accepted_at=application.created_at,
    )
    Representative.objects.create(member=factories.member(), user=partner, role="owner")
    Subscription.objects.choose("skaitytoja@example.org", Announcement.NEWS, True, "lt")
    joining.submit(application, applicant)
    joining.request_information(application, coordinator, "Kiek turite darbuotojų?")
    asked = OutgoingMail.objects.get(to="kontaktas@example.org")
    assert "Prašymo puslapį portale gali atverti applicant@example.org." in asked.text
    joining.resubmit(application, applicant, "Penkis.")
    balloting.open_voting(application, coordinator)
    for founder in founders[:3]:
        voting.cast_vote(application, founder.voter, "for")
    admission.admit(Application.objects.get(pk=application.pk), coordinator)
    post = Post.objects.get()
    send_post(post, subscriber_audience(post))
    follow()
    admitted = OutgoingMail.objects.filter(key__startswith="post:")
    assert {mail.to for mail in admitted} == {
        "applicant@example.org",
        "kontaktas@example.org",
        "kolege@example.org",
        "partneris@example.org",
        "skaitytoja@example.org",
        *(founder.voter.email for founder in founders),
    }
    assert [mail.to for mail in admitted if "/mano-organizacija/alfa/" in mail.text] == ["applicant@example.org"]


def test_the_emails_of_an_application_that_is_not_admitted_do_too(applicant, coordinator, founders, follow):
    about = {"contact_email": "kontaktas@example.org"}
    closing.reject(factories.rejected(applicant, coordinator, founders, **about), coordinator, "Dar negamina.")
    follow()
    closed = closing.close(factories.submitted(applicant, **about), coordinator, "mistake")
    closing.reopen(closed, coordinator)
    opened = balloting.open_voting(closed, coordinator)
    follow()
    withdrawn = joining.withdraw_for_applicant(opened, coordinator, timezone.localdate(), "Laiškas")
    follow()
    assert (
        BALLOT.value({"application": withdrawn}) == ""
    )  # The placeholder is empty in the coordinator's own text, because founders cannot see this ballot.
    assert OutgoingMail.objects.filter(to="kontaktas@example.org").count() == 4


def test_the_emails_about_a_founders_people_and_membership_do_too(coordinator, founders, follow):
    """A voter may not open the member's data page, and a removed person may not open its people page."""
    founder = founders[0]
    owner = factories.person()
    editor = factories.person()
    for person, role in ((owner, "owner"), (editor, "editor")):
        Representative.objects.create(member=founder, user=person, role=role)
    leaving = Departure.objects.create(member=founder, asked_by=owner, day=timezone.localdate(), reason="Jungiamės.")
    emails.email_departure_notice(leaving)
    day = timezone.localdate() + timedelta(days=9)
    emails.email_membership_changed(
        MembershipStep(member=founder, kind="end", day=day, reason="Paprašė.", made_at=timezone.now())
    )
    follow()
    set_roles(founder, editor, [], owner)
    follow()
    assert OutgoingMail.objects.filter(to=founder.voter.email).count() == 2
    assert OutgoingMail.objects.filter(to=editor.email).count() == 3
