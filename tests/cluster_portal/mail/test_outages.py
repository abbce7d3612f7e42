"""Tests of a mail server that rejects everything: emails stay queued instead of failing, and the desk shows it."""

from datetime import timedelta

import pytest
from django.db.models import F
from django.utils import timezone

from cluster_portal.mail import delivery, outages, outbox
from cluster_portal.mail.models import BadAddress, OutgoingMail, Pace, Stoppage
from cluster_portal.mail.start_page import delivery_problems
from cluster_portal.operations.checks import background_work
from cluster_portal.operations.checks.finding import State
from tests.support.mail.sink import desk_alarm, mailer_options, queued, state
from tests.support.mail.waiting import count_by_status

pytestmark = pytest.mark.django_db
FULL_MAILBOX = (
    "554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException.MapiExceptionShutoffQuotaExceeded"
)
UNKNOWN = "554 5.6.0 The moon is in the wrong house"
LIMIT = "550 5.4.5 Daily user sending limit exceeded"


@pytest.fixture(autouse=True)
def no_real_pauses(monkeypatch):
    def sleep(seconds):
        delivery.time.seconds += max(seconds, 1)

    monkeypatch.setattr(delivery.time, "sleep", sleep)


def wait():
    """Make all queued emails due, as if the pause had ended."""
    OutgoingMail.objects.filter(status="queued").update(due_at=timezone.now())


def run(times=1, every=timedelta(minutes=3)):
    """Let time pass and deliver what is due then, several times over."""
    for _turn in range(times):
        moments = ("due_at", "created_at", "claimed_at", "sent_at")
        OutgoingMail.objects.update(**{name: F(name) - every for name in moments})
        Stoppage.objects.update(since=F("since") - every)
        Pace.objects.update(next_at=F("next_at") - every)
        delivery.deliver_due()


def batch(count, **fields):
    return [queued(f"g{number}@example.org", **fields) for number in range(count)]


def is_reported(answer):
    return (
        answer in desk_alarm() and answer in background_work.mail().found and background_work.mail().state != State.OK
    )


@pytest.mark.parametrize("rate", [0, 1, 20, 60_000])
@pytest.mark.parametrize("count", [1, 8])
@pytest.mark.parametrize("answer", [FULL_MAILBOX, UNKNOWN], ids=["full mailbox", "unknown"])
def test_emails_wait_and_the_cause_is_shown_until_they_leave(sink, settings, answer, count, rate):
    settings.MAIL_RATE = rate
    batch(count)
    sink.at_data = answer
    run(4)
    assert (count_by_status(), is_reported(answer)) == ({"queued": count}, True)
    sink.at_data = "250 OK"
    run(count + 1)
    assert (count_by_status(), delivery_problems(), background_work.mail().state) == ({"sent": count}, {}, State.OK)


@pytest.mark.parametrize("count", [1, 4])
@pytest.mark.parametrize(
    ("answer", "words"), [(FULL_MAILBOX, "Sent Items"), (LIMIT, "sending limit has"), (UNKNOWN, "has not accepted")]
)
def test_after_more_than_a_week_one_accepted_email_brings_out_the_rest(sink, settings, answer, words, count):
    settings.DEMO = False
    batch(count, confidential=True)
    sink.at_data = answer
    run(40, every=timedelta(hours=5))
    assert (count_by_status(), is_reported(answer), background_work.mail().state) == (
        {"queued": count},
        True,
        State.FAULT,
    )
    assert words in desk_alarm()
    sink.at_data = "250 OK"
    queued("koordinatore@example.org")
    run(2)
    assert [b"Laba diena" in content for _to, content in sink.received] == [True] * (count + 1)


@pytest.mark.parametrize("stage", ["at_sender", "at_data"])
@pytest.mark.parametrize("answer", [LIMIT, UNKNOWN, "421 4.3.2 Not now"])
@pytest.mark.parametrize("runs", [1, 5])
def test_the_waiting_emails_follow_a_test_email_at_once(sink, desk, stage, answer, runs):
    batch(5)
    scheduled = queued("rytoj@example.org", due_at=timezone.now() + timedelta(hours=1))
    setattr(sink, stage, answer)
    run(runs)
    setattr(sink, stage, "250 OK")
    desk.post("/admin/mail/outgoingmail/test/")
    assert (delivery.deliver_due(), state(scheduled)) == (6, ("queued", 0))


@pytest.mark.parametrize("rate", [0, 1])
def test_an_outage_that_begins_in_the_middle_of_a_batch_is_shown(sink, settings, rate):
    settings.MAIL_RATE = rate
    sink.refused_recipients = {mail.to: UNKNOWN for mail in batch(5)[2:]}
    run(5, every=timedelta(minutes=1))
    assert is_reported(UNKNOWN)


@pytest.mark.parametrize("rate", [0, 1])
@pytest.mark.parametrize("refused", [[0], [3], [0, 1]], ids=str)
def test_a_refused_recipient_holds_up_nobody_and_leaves_no_alarm(sink, settings, refused, rate):
    settings.MAIL_RATE = rate
    mails = batch(4)
    sink.refused_recipients = {mails[number].to: UNKNOWN for number in refused}
    run(4 if rate else 1)
    assert len(sink.received) == 4 - len(refused)
    run(4)
    assert (Stoppage.objects.count(), background_work.mail().state) == (0, State.OK)
    assert UNKNOWN in desk_alarm()  # It explains why an email is late.


@pytest.mark.parametrize("answer", [LIMIT, FULL_MAILBOX, "530 5.7.0 This recipient requires TLS"])
def test_refusals_that_only_sound_like_an_outage_hold_up_nobody(sink, answer):
    refused = [queued(f"{name}@example.org") for name in ("ona", "Ona", "ona", "jonas")]
    sink.refused_recipients = {mail.to: answer for mail in refused}
    batch(2)
    assert delivery.deliver_due() == 2
    run(2)
    assert ({state(mail) for mail in refused}, Stoppage.objects.count()) == ({("queued", 2)}, 0)


def test_a_limit_pauses_an_email_also_after_the_clock_was_set_back(sink):
    queued()
    sink.at_data = LIMIT
    run(every=-timedelta(hours=1))
    assert (Stoppage.objects.get().tries, delivery.due_emails().count()) == (1, 0)


def test_a_limit_is_an_outage_also_for_an_email_that_was_put_off_before(sink):
    mail, _other = batch(2)
    sink.refused_recipients = {mail.to: "450 4.2.0 Greylisted"}
    run()
    sink.refused_recipients = {mail.to: LIMIT}
    run(2)
    assert (state(mail), is_reported(LIMIT)) == (("queued", 1), True)


@pytest.mark.parametrize("answer", [UNKNOWN, "550 5.1.1 No such user"])
def test_hanging_up_after_a_refusal_does_not_delay_the_next_email(sink, answer):
    refused, other = batch(2)
    sink.hangs_up_after_refusal = True
    sink.refused_recipients = {refused.to: answer}
    run()
    assert state(other) == ("sent", 1)


def test_hanging_up_after_a_refusal_does_not_hide_the_servers_words(sink):
    batch(2)
    sink.hangs_up_after_refusal = True
    sink.refused_contents = {b"Laba diena"}
    run()
    assert is_reported("it looks like spam")


def test_short_outages_do_not_use_up_the_attempts_of_an_email_that_waits_for_another_reason(sink):
    mail = queued("pilna@example.org", attempts=20)
    sink.refused_recipients = {mail.to: "452 4.2.2 Over quota"}
    run()
    queued()
    sink.at_data = "451 Later"
    run()
    sink.at_data = "250 OK"
    run(2)
    assert state(mail) == ("queued", 21)


def test_emails_that_are_refused_while_others_leave_fail_in_the_end_and_can_be_sent_again(sink, settings):
    settings.DEMO = False
    sink.refused_recipients = {mail.to: UNKNOWN for mail in batch(4, confidential=True)[:3]}
    run(4)
    assert (Stoppage.objects.count(), is_reported(UNKNOWN)) == (0, True)
    OutgoingMail.objects.update(attempts=delivery.MAX_ATTEMPTS - 1)
    run()
    assert count_by_status() == {"sent": 1, "failed": 3}
    sink.refused_recipients = {}
    assert (outbox.resend(OutgoingMail.objects.all()), delivery.deliver_due()) == (3, 3)


def test_the_cause_is_still_shown_when_no_email_waits_any_more(sink):
    sink.at_data = FULL_MAILBOX
    queued()
    run()
    outbox.discard(OutgoingMail.objects.all())
    run(every=timedelta(days=7))
    assert (is_reported(FULL_MAILBOX), background_work.mail().state) == (True, State.WARNING)
    assert "/admin/mail/outgoingmail/test/" in desk_alarm()


def test_an_erased_address_does_not_stay_in_the_alarm(sink):
    sink.at_recipient = "554 <Ona@example.org>: Relay access denied"
    queued("Ona@example.org")
    run()
    outbox.erase_email_address("ona@example.org", "x@erased.invalid")
    assert "Ona@" not in desk_alarm()


def test_a_refused_sender_costs_no_attempt_and_one_try_at_a_time(sink):
    sink.at_sender = "550 no"
    mails = [queued(), queued("kita@example.org")]
    for tries in range(1, 4):
        wait()
        assert delivery.deliver_due() == 0
        assert Stoppage.objects.get().tries == tries
    assert [state(mail) for mail in mails] == [("queued", 0), ("queued", 0)]
    assert [mail.error for mail in mails] == ["550 no", "550 no"]
    assert all(mail.due_at > timezone.now() for mail in mails)


def test_pauses_grow_to_two_minutes():
    pauses = [outages.backoff_delay(tries, outages.LONGEST_OUTAGE_PAUSE).total_seconds() for tries in (1, 2, 9999)]
    assert [11 < pauses[0] < 19, 23 < pauses[1] < 37, 95 < pauses[2] < 145] == [True, True, True]


def test_a_log_in_that_the_server_refuses_is_told_in_its_words(sink, settings):
    # The sink does not support authentication.
    mailer_options(settings)["username"] = "portal"
    mailer_options(settings)["password"] = "wrong"
    mail = queued()
    assert delivery.deliver_due() == 0
    assert state(mail) == ("queued", 0)
    assert Stoppage.objects.get().answer == mail.error != ""


def test_an_address_that_is_refused_stops_nothing(sink):
    sink.at_recipient = "550 5.1.1 no such person"
    for number in range(5):
        queued(f"g{number}@example.org")
    delivery.deliver_due()
    assert (count_by_status(), BadAddress.objects.count(), Stoppage.objects.count()) == ({"failed": 5}, 5, 0)


def test_the_desk_says_that_the_server_takes_nothing_and_why(client, coordinator, sink):
    client.force_login(coordinator)
    sink.at_sender = "550 5.7.1 klasteris@example.org is not allowed to send"
    queued()
    delivery.deliver_due()
    assert "550 5.7.1 klasteris@example.org is not allowed to send" in client.get("/admin/").content.decode()
    sink.at_sender = "250 OK"
    wait()
    delivery.deliver_due()
    assert "is not allowed to send" not in client.get("/admin/").content.decode()
