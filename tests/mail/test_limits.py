"""Tests that a provider's sending limit delays emails and is distinguished from permanent rejections."""

import pytest
from django.utils import timezone

from cluster_portal.mail import delivery
from cluster_portal.mail.conversation import About, classify_refusal
from cluster_portal.mail.models import BadAddress, Content, OutgoingMail, Pace, Stoppage
from tests.mail.sink import queued, state

pytestmark = pytest.mark.django_db

PROVIDERS = {
    "Gmail": {"at_data": "550 5.4.5 Daily user sending limit exceeded"},
    "Microsoft": {"at_data": "554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException"},
    "Exim": {"at_recipient": "550 Email account portal@example.org is sending too many emails"},
    "for now": {"at_recipient": "451 4.7.1 Ratelimit exceeded"},
    "hanging up": {"at_sender": "421 4.4.2 Message submission rate for this client has exceeded the configured limit"},
}


def wait():
    OutgoingMail.objects.update(due_at=timezone.now())
    Pace.objects.update(next_at=timezone.now())


@pytest.mark.parametrize("rate", [0, 1])
@pytest.mark.parametrize("answers", PROVIDERS.values(), ids=PROVIDERS)
def test_a_single_email_waits_however_long_the_limit_lasts(sink, settings, answers, rate):
    settings.MAIL_RATE = rate
    mail = queued(confidential=True, attempts=delivery.MAX_ATTEMPTS - 1)
    vars(sink).update(answers)
    for _turn in range(3):
        delivery.deliver_due()
        assert not delivery.due().exists()
        wait()
    assert state(mail) == ("queued", delivery.MAX_ATTEMPTS - 1)
    assert Stoppage.objects.get().is_sending_limit
    assert not BadAddress.objects.exists()
    vars(sink).update(at_sender="250 OK", at_recipient="250 OK", at_data="250 OK")
    assert delivery.deliver_due() == 1
    assert not Stoppage.objects.exists()


@pytest.mark.parametrize("stage", [About.ADDRESS, About.MAIL])
@pytest.mark.parametrize(
    "answer",
    [
        "550 Domain example.org has exceeded the max emails per hour (100/100 (100%)) allowed. Message discarded.",
        "550 5.1.90 Your message can't be sent because you've reached your daily limit for message recipients",
        "550 5.7.1 Sender quota exceeded",
        "550 Mailbox has exceeded its hourly quota",
        "550 5.4.6 Unusual sending activity detected",
        "554 5.7.1 <ona@example.org>: Recipient address rejected: Policy: too many messages, slow down",
        "454 Throttling failure: Maximum sending rate exceeded",
        "452 4.5.3 Too many recipients",
        "550 Account has reached its daily cap of messages",
        "550 5.7.1 You have reached your hourly allowance",
        "550 Viršytas siunčiamų laiškų limitas",
    ],
)
def test_limits_in_other_words_are_recognised(stage, answer):
    assert classify_refusal(stage, int(answer[:3]), answer[4:].encode()) is About.SESSION


@pytest.mark.parametrize(
    ("stage", "answer"),
    [
        (About.ADDRESS, "550 <daily.limit@quota.example.org>: User unknown"),
        (About.ADDRESS, "550 No Such User Here"),
        (About.ADDRESS, "550 Unrouteable address"),
        (About.ADDRESS, "550 Requested action not taken: mailbox unavailable"),
        (About.ADDRESS, "550 5.1.1 Unknown user; too many of these and you will be blocked"),
        (About.ADDRESS, "552 5.2.2 The email account that you tried to reach is over quota"),
        (About.ADDRESS, "550 Quota exceeded"),
        (About.ADDRESS, "450 4.2.1 The user is receiving mail at a rate that prevents delivery"),
        (About.MAIL, "552 Message size exceeds fixed limit"),
        (About.MAIL, "552 Requested mail action aborted: exceeded storage allocation"),
        (About.ADDRESS, "552 5.2.2 Mailbox full, quota exceeded. Try sending again later"),
        (About.MAIL, "550 5.7.1 Access is limited to internal senders"),
        (About.MAIL, "550 5.7.1 Spam score exceeded threshold"),
        (About.MAIL, "554 5.7.1 Message rejected: too many links"),
        (About.MAIL, "554 5.4.6 Too many hops"),
    ],
)
def test_other_refusals_are_no_sending_limit(stage, answer):
    assert classify_refusal(stage, int(answer[:3]), answer[4:].encode()) is stage


def test_the_refused_email_lets_the_others_try_first(sink):
    sink.at_data = "550 Limit exceeded"
    refused = queued()
    other = queued("kita@example.org")
    delivery.deliver_due()
    assert [state(refused), state(other)] == [("queued", 0), ("queued", 0)]
    assert refused.due_at > other.due_at


def test_the_desk_says_that_the_limit_is_reached(client, coordinator, sink):
    client.force_login(coordinator, backend="django.contrib.auth.backends.ModelBackend")
    vars(sink).update(PROVIDERS["Gmail"])
    queued()
    delivery.deliver_due()
    assert "pasiektas el. pašto paslaugos teikėjo siuntimo limitas" in client.get("/admin/").content.decode()


@pytest.mark.parametrize(("topic", "is_kept"), [("account", False), ("application:1", False), ("post:1", True)])
def test_codes_and_voting_links_are_wiped_on_failure_but_links_to_events_are_not(sink, settings, topic, is_kept):
    settings.DEMO = False
    sink.at_recipient = "550 5.1.1 No such user"
    mail = queued(confidential=True, topic=topic)
    delivery.deliver_due()
    assert state(mail) == ("failed", 1)
    assert Content.objects.exists() is is_kept
