"""Tests that a person's last email about an event, call or application is up to date, even after SMTP failures."""

from copy import copy
from email import message_from_bytes, policy

import pytest
from django.db.models.functions import Now
from django.utils import timezone

from applications import emails as application_emails
from cluster_portal.mail import claims, delivery, outbox
from cluster_portal.mail.models import LETTER, REMINDER, OutgoingMail
from cluster_portal.mail.outbox import Recipient
from news.calls.desk.after_edit import refresh_unsent_emails
from news.events import registering
from news.mail import emails
from news.tasks import remind_of_calls
from tests.support import factories
from tests.support.mail.sink import queued, state
from tests.support.news.moments import at
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db
DEFERRED = "451 4.3.0 Try again later"
REFUSED = "552 5.3.4 Message too big"
ONA = "ona@example.org"


@pytest.fixture(autouse=True)
def no_demo(settings):
    settings.DEMO = False


@pytest.fixture
def event(in_may):
    return factories.event(online_url="https://meet.example.org/a")


def deliver(sink, answer="250 OK"):
    """Send the due emails with this SMTP reply. If the reply is a success, also send the deferred ones."""
    sink.at_data = answer
    delivery.deliver_due()
    if answer == "250 OK":
        OutgoingMail.objects.update(due_at=Now())
        delivery.deliver_due()


def inbox(sink):
    return [message_from_bytes(content, policy=policy.default) for to, content in sink.received if to == [ONA]]


def subjects(sink):
    return [message["Subject"].partition(":")[0] for message in inbox(sink)]


def move(event, venue):
    before = copy(event)
    event.venue = venue
    event.save()
    registering.notify_and_refill_after_edit(event, before)


def of_event(kind, **fields):
    return queued(ONA, topic="post:1", series="event:1", kind=kind, occasion=kind, **fields)


@pytest.mark.parametrize("answer", [DEFERRED, REFUSED, "550 5.4.5 Daily user sending limit exceeded"])
@pytest.mark.parametrize("cancelled", ["Cancelled", "Registration cancelled"])
def test_a_confirmation_is_not_sent_after_a_cancellation(sink, event, answer, cancelled):
    [row] = register(event, "ona", language="en")
    deliver(sink, answer)
    if cancelled == "Cancelled":
        registering.call_off(event, "")
    else:
        registering.cancel(event, row.pk)
    outbox.resend(OutgoingMail.objects.all())
    deliver(sink)
    assert subjects(sink) == [cancelled]


def test_a_place_replaces_the_waiting_list(sink, event):
    event.places = 1
    event.save()
    [first] = register(event, "jonas")
    register(event, "ona", language="en")
    deliver(sink, DEFERRED)
    registering.cancel(event, first.pk)
    deliver(sink)
    assert subjects(sink) == ["You have a place"]


def test_whoever_comes_back_reads_last_that_they_are_registered(sink, event):
    [row] = register(event, "ona", language="en")
    registering.cancel(event, row.pk)
    deliver(sink, DEFERRED)
    register(event, "ona", language="en")
    deliver(sink)
    assert subjects(sink) == ["Registration cancelled", "You are registered"]


@pytest.mark.parametrize("answer", [DEFERRED, "554 5.7.1 Refused"])
def test_two_changes_arrive_in_their_order_after_the_confirmation(sink, event, answer):
    register(event, "ona", language="en")
    for venue in ("Alytus", "Utena"):
        deliver(sink, answer)
        move(event, venue)
    deliver(sink)
    confirmation, first, second = inbox(sink)
    assert confirmation["Subject"].startswith("You are registered")
    assert "Venue: Alytus" in first.get_body(["plain"]).get_content()
    assert "Venue: Utena" in second.get_body(["plain"]).get_content()


@pytest.mark.parametrize("answer", [DEFERRED, REFUSED])
def test_cancelling_a_colleague_does_not_cost_the_entry_and_the_link_to_join(sink, event, answer):
    rows = register(event, "ona", "Ona", "Jonas", language="en")
    deliver(sink, answer)
    registering.cancel(event, rows[1].pk)
    deliver(sink)
    assert subjects(sink)[-1] == "Registration cancelled"
    [entry] = [file.get_content() for message in inbox(sink) for file in message.iter_attachments()]
    assert "STATUS:CONFIRMED" in entry
    assert event.online_url in entry.replace("\r\n ", "")


def test_a_failed_confirmation_can_be_sent_again_and_is_wiped_then(sink, event, client, coordinator, settings):
    register(event, "ona", language="en")
    deliver(sink, REFUSED)
    mail = OutgoingMail.objects.get(status="failed")
    settings.DEMO = True  # In demo mode the desk does not require a second factor.
    client.force_login(coordinator)
    assert event.online_url in mail.text
    for page in ("change", "html"):
        response = client.get(f"/admin/mail/outgoingmail/{mail.pk}/{page}/")
        assert response.status_code == 200
        assert event.online_url not in response.content.decode()
    client.post("/admin/mail/outgoingmail/resend/", {"mails": mail.pk, "confirmed": "1"})
    settings.DEMO = False
    deliver(sink)
    assert subjects(sink) == ["You are registered"]
    assert OutgoingMail.objects.get().text == ""


def test_a_failed_invitation_is_not_sent_again_to_a_cancelled_event(sink, event):
    emails.queue_invitations(event, [Recipient(ONA, "en")], "news")
    deliver(sink, REFUSED)
    registering.call_off(event, "")
    assert outbox.resend(OutgoingMail.objects.all()) == 0


@pytest.mark.parametrize("outcome", ["queued", "failed"])
def test_an_invitation_that_is_being_sent_during_a_change_is_replaced(sink, event, outcome):
    emails.queue_invitations(event, [Recipient(ONA, "en")], "news")
    mail = claims.claim_next_email()
    move(event, "Utena")
    assert claims.claim_next_email() is None
    delivery.DeliveryRun(None).save_attempt_with_retry(delivery.Attempt(mail, outcome))
    outbox.resend(OutgoingMail.objects.all())
    deliver(sink)
    [message] = inbox(sink)
    assert "Venue: Utena" in message.get_body(["plain"]).get_content()


def test_a_closed_call_is_neither_sent_nor_reminded_of(sink, in_may, clock, coordinator):
    call = factories.call()
    emails.queue_invitations(call, [Recipient(ONA, "en")], "news")
    clock.set_to(at(7, 9))
    remind_of_calls()
    assert OutgoingMail.objects.count() == 2
    deliver(sink, DEFERRED)
    before = copy(call)
    call.answer_by = at(6, 0).date()
    refresh_unsent_emails(call, before)
    deliver(sink)
    assert sink.received == []


def test_a_deferred_letter_still_arrives_and_before_the_cancellation(sink, event):
    register(event, "ona", language="en")
    deliver(sink)
    queued(ONA, subject="Letter", topic=event.topic, series=f"event:{event.pk}", kind=LETTER, occasion="letter")
    deliver(sink, DEFERRED)
    registering.call_off(event, "")
    deliver(sink)
    assert subjects(sink) == ["You are registered", "Letter", "Cancelled"]


def test_emails_about_an_application_keep_their_order(sink, applicant):
    application = factories.application(applicant)
    to = [Recipient(ONA, "en")]
    application_emails.queue_application_email(application, "draft_reminder", to)
    deliver(sink, DEFERRED)
    application_emails.queue_application_email(application, "application_withdrawn", to)
    deliver(sink)
    in_order = OutgoingMail.objects.filter(to=ONA).order_by("pk")
    assert [message["Message-ID"].strip() for message in inbox(sink)] == [mail.message_id for mail in in_order]


@pytest.mark.parametrize(
    ("failed", "later", "resent"),
    [
        ("registered", "event_changed", 0),
        ("registered", LETTER, 1),
        ("registered", REMINDER, 1),
        (LETTER, "moved_up", 1),
    ],
)
def test_what_may_be_sent_again_after_a_later_email(failed, later, resent):
    of_event(failed, status="failed")
    of_event(later, status="sent", sent_at=timezone.now())
    assert outbox.resend(OutgoingMail.objects.all()) == resent


def test_an_email_that_was_overtaken_before_the_upgrade_is_not_sent(sink):
    deferred = of_event("registered")
    of_event("event_cancelled", status="sent", sent_at=timezone.now())
    assert delivery.deliver_due() == 0
    assert state(deferred)[0] == "discarded"
