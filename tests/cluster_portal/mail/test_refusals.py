"""Tests of what each reply of a real SMTP server does to an email. Some replies are providers', and some invented."""

import pytest

from cluster_portal.mail import delivery
from cluster_portal.mail.models import BadAddress, Content, Stoppage
from tests.support.mail.sink import queued, state

pytestmark = pytest.mark.django_db
STAGES = ["at_sender", "at_recipient", "at_data"]

BAD_ADDRESS = [
    "550 5.1.1 The email account that you tried to reach does not exist. Please try double-checking the address",
    "550 5.1.1 <gavejas@example.org>: Recipient address rejected: User unknown in relay recipient table",
    "550 5.1.10 RESOLVER.ADR.RecipientNotFound; Recipient not found by SMTP address lookup",
    "550 5.4.1 Recipient address rejected: Access denied. AS(201806281)",
    "550 5.2.1 The email account that you tried to reach is disabled",
    "550 5.1.1 Unknown user; too many of these and you will be blocked",
    "550 5.1.1 Empfaenger unbekannt",
    "550 5.7.1 No such user!",
    "501 5.1.3 Invalid address",
    "504 5.5.2 <gavejas@example>: Recipient address rejected: need fully-qualified address",
    "550 <Sender.Daily.Limit@Quota.Example.org>: User unknown",
    "550 No Such User Here",
    "550 Unrouteable address",
    "550 Invalid recipient",
    "550 Mailbox does not exist",
    "550 Requested action not taken: mailbox unavailable",
    "553 sorry, no mailbox here by that name (#5.1.1)",
    "550 Tokio gavėjo nėra",
]
TOO_LARGE = [
    "552 5.3.4 Message size exceeds fixed limit",
    "552 5.2.3 Your message exceeded Google's message size limits",
    "552 Error: Too much mail data",
    "552 Message exceeds the maximum size that you may send",
    "550 Maximum message size exceeded",
    "554 Message too large",
    "552 Message is too long",
    "554 Transaction failed: Message length is more than 10485760 bytes long",
    "552 Size limit exceeded",
    "554 5.2.0 STOREDRV.Submission.Exception:MessageSubmissionExceededException.MapiExceptionMaxSubmissionExceeded",
]
SENDING_LIMIT = [
    "550 5.4.5 Daily user sending limit exceeded",
    "554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException",
    "550 Email account portal@example.org is sending too many emails",
    "550 Domain example.org has exceeded the max emails per hour (100/100 (100%)) allowed. Message discarded.",
    "550 5.1.90 Your message can't be sent because you've reached your daily limit for message recipients",
    "451 4.7.1 Ratelimit exceeded",
    "454 Throttling failure: Maximum sending rate exceeded",
    "421 4.4.2 Message submission rate for this client has exceeded the configured limit",
    "550 Viršytas siunčiamų laiškų limitas",
]
RECIPIENT_FOR_NOW = [
    "450 4.1.2 <gavejas@example.org>: Recipient address rejected: Domain not found",
    "450 4.2.0 Recipient address rejected: Greylisted",
    "452 4.2.2 Over quota",
    "550 5.2.1 The user is receiving mail at a rate that prevents delivery",
    "552 5.2.2 Mailbox full, quota exceeded. Try sending again later",
    "552 Mailbox size limit exceeded",
]
OTHER = [
    "550 5.1.0 <portal@example.org>: Sender address rejected: User unknown in virtual mailbox table",
    "550 5.1.1 Sender address rejected: User unknown",
    "550 5.1.1 <Portal@example.org>: User unknown",
    "550-Verification failed for <portal@example.org>\r\n550-No Such User Here\r\n550 Sender verify failed",
    "550-Requested action not taken: mailbox unavailable\r\n550 Reject due to policy restrictions",
    "550 5.1.8 Access denied, bad outbound sender",
    "553 5.1.8 Domain does not exist",
    "550 From address: no such user",
    "550 5.2.1 Your mailbox is disabled",
    "550 Account suspended",
    "554 5.7.1 <gavejas@example.org>: Relay access denied",
    "550 5.1.1 Relaying denied",
    "550 5.7.54 SMTP; Unable to relay recipient in non-accepted domain",
    "553 sorry, that domain isn't in my list of allowed rcpthosts",
    "554 5.7.1 <gavejas@example.org>: Recipient address rejected: Access denied",
    "550 5.7.1 Recipient address rejected: SPF record not found",
    "550 Invalid recipient: authenticate first",
    "551 User not local",
    "554 Host 5.1.1.20 is on a list",
    "530 5.7.0 Authentication required",
    "552 5.7.0 This message was blocked because its content presents a potential security issue",
    "552 5.2.2 Sender's mailbox is too large",
    "552 Requested mail action aborted: exceeded storage allocation",
    "552 Spam score too large",
    "552 No credits left",
    "552 Sent Items folder size limit exceeded",
    "554 This account exceeds its maximum size",
    "554 Message not saved: the archive exceeds its size",
    "550 5.2.1 Sending is disabled for this account",
    "550 5.7.1 Unknown user, log in first",
    "550 5.7.1 SASL user unknown",
    "550 5.7.1 Access denied: user not found",
    "550 5.7.1 Too many invalid recipient errors",
    "550 Invalid recipient count",
    "550 5.1.2 Temporary DNS failure",
    "550 User not found: the directory is down, try again later",
    "452 4.3.4 Message too big for now",
    "451 4.3.0 Try again later",
    "421 Closing",
    "550 Siuntėjo pašto dėžutė neegzistuoja",
    "550 The moon is in the wrong house",
    "550 A null \0 byte",
    "599",
]


def refuse(sink, stage, answer, **fields):
    """Have one email refused, and return its status and whether its address is flagged and the alarm raised."""
    sink.at_sender = sink.at_recipient = sink.at_data = "250 OK"
    setattr(sink, stage, answer)
    mail = queued(**fields)
    delivery.deliver_due()
    result = (state(mail)[0], BadAddress.objects.exists(), Stoppage.objects.exists())
    assert mail.error[:3] == answer[:3]
    mail.delete()
    BadAddress.objects.all().delete()
    Stoppage.objects.all().delete()
    return result


WAITS_WITH_ALARM = ("queued", False, True)


@pytest.mark.parametrize("answer", BAD_ADDRESS)
def test_an_address_is_blamed_only_in_reply_to_it(sink, answer):
    results = [refuse(sink, stage, answer) for stage in STAGES]
    assert results == [WAITS_WITH_ALARM, ("failed", True, False), WAITS_WITH_ALARM]


@pytest.mark.parametrize("answer", TOO_LARGE)
def test_an_email_that_is_too_large_fails_at_once(sink, answer):
    assert refuse(sink, "at_data", answer) == ("failed", False, False)


@pytest.mark.parametrize("answer", RECIPIENT_FOR_NOW)
def test_a_recipients_passing_trouble_raises_no_alarm(sink, answer):
    results = [refuse(sink, stage, answer) for stage in STAGES]
    assert results == [WAITS_WITH_ALARM, ("queued", False, False), WAITS_WITH_ALARM]


@pytest.mark.parametrize("answer", OTHER)
def test_after_any_other_refusal_the_email_waits(sink, answer):
    assert [refuse(sink, stage, answer) for stage in STAGES] == 3 * [WAITS_WITH_ALARM]


@pytest.mark.parametrize("stage", STAGES)
@pytest.mark.parametrize("answer", SENDING_LIMIT)
def test_a_sending_limit_pauses_all_emails_and_costs_no_attempt(sink, stage, answer):
    setattr(sink, stage, answer)
    mails = [queued(f"g{number}@example.org") for number in range(4)]
    delivery.deliver_due()
    assert {state(mail) for mail in mails} == {("queued", 0)}
    next_to_try = min(mails, key=lambda mail: mail.due_at)
    assert (next_to_try.claimed_at, delivery.due_emails().count()) == (None, 0)
    assert Stoppage.objects.get().is_sending_limit


@pytest.mark.parametrize(("topic", "is_kept"), [("account", False), ("application:1", False), ("post:1", True)])
def test_codes_and_voting_links_to_a_bad_address_are_wiped_but_links_to_events_are_not(sink, settings, topic, is_kept):
    settings.DEMO = False
    refuse(sink, "at_recipient", "550 5.1.1 No such user", confidential=True, topic=topic)
    assert Content.objects.exists() is is_kept
