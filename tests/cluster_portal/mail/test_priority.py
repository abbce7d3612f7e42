"""Tests that urgent emails, which a person is waiting for, are sent first regardless of the rate limit."""

import asyncio
import re
import threading
from datetime import timedelta
from typing import Any

import pytest
from django.conf import settings as project
from django.db.models import F
from django.utils import timezone

from cluster_portal.mail import claims, delivery, send_rate, smtp
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.models import OutgoingMail, Pace
from cluster_portal.mail.outbox import Recipient, queue_mails
from cluster_portal.mail.words import default_wording
from tests.support.mail.sink import queued, state

pytestmark = pytest.mark.django_db


def log_in_code(to="laukia@example.org"):
    queue_mails(
        key=f"code:{to}",
        recipients=[Recipient(to, "lt")],
        template="account/email/login_code",
        context={"code": "ABC-DEF", "email": to},
    )
    return OutgoingMail.objects.get(to=to)


def test_what_a_person_asks_for_and_waits_for_is_urgent():
    urgent = {template for template, kind in KINDS.items() if kind.urgent}
    assert urgent == {
        "account/email/email_confirmation",
        "account/email/login_code",
        "account/email/password_reset_key",
        "account/email/unknown_account",
        "mail/emails/test",
        "members/emails/change_stopped",
        "members/emails/message_code",
        "news/emails/confirm_registration",
        "news/emails/confirm_subscription",
    }


def test_a_code_leaves_before_the_announcements_that_were_queued_before_it(sink):
    for number in range(20):
        queued(f"g{number}@example.org", due_at=timezone.now() - timedelta(hours=1))
    log_in_code()
    log_in_code("kita@example.org")
    assert delivery.deliver_due() == 22
    assert sink.recipients[:3] == ["laukia@example.org", "kita@example.org", "g0@example.org"]


def test_a_code_does_not_wait_for_the_rate_but_the_others_wait_for_it(sink, settings):
    settings.MAIL_RATE = 1
    next_at = timezone.now() + timedelta(seconds=50)
    Pace.objects.create(pk=1, next_at=next_at)
    announcement = queued()
    code = log_in_code()
    assert delivery.deliver_due() == 1
    assert (state(announcement)[0], state(code)[0]) == ("queued", "sent")
    assert Pace.objects.get().next_at == next_at + send_rate.interval_between_emails()  # The code used up a send slot.


@pytest.mark.parametrize("rate", [0, 1])
def test_however_many_codes_strangers_ask_for_every_fifth_place_is_the_others_and_the_rate_is_kept(
    sink, settings, rate
):
    settings.MAIL_RATE = rate
    for number in range(40):
        log_in_code(f"c{number:02}@example.org")
    for number in range(3):
        queued(f"a{number}@example.org")
    if not rate:
        delivery.deliver_due()
        assert [place for place, to in enumerate(sink.recipients) if to.startswith("a")] == [4, 9, 14]
        return
    delivery.deliver_due()
    assert len(sink.recipients) == send_rate.MAX_SLOTS_EARLY + 1
    for _turn in range(4):  # Each turn advances time by one send slot.
        Pace.objects.update(next_at=F("next_at") - send_rate.interval_between_emails())
        delivery.deliver_due()
    assert len(sink.recipients) == send_rate.MAX_SLOTS_EARLY + 5
    assert [place for place, to in enumerate(sink.recipients) if to.startswith("a")] == [4, 9, 14]


def test_a_code_that_is_asked_for_while_a_worker_waits_for_its_moment_has_that_moment_at_once(
    sink, settings, monkeypatch
):
    settings.MAIL_RATE = 1
    Pace.objects.create(pk=1, next_at=timezone.now() + timedelta(seconds=60))
    pauses: list[Any] = []
    announcement = queued()

    def meanwhile(seconds):
        if not pauses:
            log_in_code()
        pauses.append(seconds)
        delivery.time.seconds += seconds

    monkeypatch.setattr(delivery.time, "sleep", meanwhile)
    monkeypatch.setattr(delivery, "RUN_SECONDS", 61)
    delivery.deliver_due()
    assert sink.recipients[0] == "laukia@example.org"
    assert max(pauses) <= delivery.POLL_SECONDS
    assert state(announcement)[1] <= 1


def test_a_code_leaves_while_the_server_takes_its_time_over_another_email(sink, monkeypatch):
    code_came = threading.Event()
    take = sink.handle_DATA
    go = delivery.DeliveryRun.send_urgent_meanwhile

    async def slowly(server, session, envelope):
        if envelope.rcpt_tos == ["laukia@example.org"]:
            code_came.set()
        while not code_came.is_set():
            await asyncio.sleep(0.01)
        return await take(server, session, envelope)

    def asked_for_meanwhile(run):
        if not OutgoingMail.objects.filter(urgent=True).exists():
            log_in_code()
        go(run)

    monkeypatch.setattr(sink, "handle_DATA", slowly)
    monkeypatch.setattr(delivery.DeliveryRun, "send_urgent_meanwhile", asked_for_meanwhile)
    slow = queued()
    delivery.deliver_due()
    assert sink.recipients == ["laukia@example.org", slow.to]
    assert (state(slow), OutgoingMail.objects.get(urgent=True).status) == (("sent", 1), "sent")
    assert claims.LEASE.total_seconds() > 2 * smtp.DATA_TIMEOUT >= 240


def test_a_code_lives_as_long_as_its_mail_says_longer_than_the_slowest_queue():
    assert project.ACCOUNT_LOGIN_BY_CODE_TIMEOUT == 10 * 60
    for language, words in (("lt", r"galioja 10 minučių"), ("en", r"valid for 10 minutes")):
        assert re.search(words, default_wording(KINDS["account/email/login_code"], language).text)
