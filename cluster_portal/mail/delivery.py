"""Delivering the outbox: each email is marked as being sent, and that is committed, before the server hears of
it.

So a worker that dies mid-send leaves one email `sending`; nobody can know whether the server took it. After
`LEASE` it becomes `uncertain`, is shown to the coordinator, and is never sent again by itself. The same holds
for a conversation that breaks after the mail's content began to flow; one that breaks before is simply tried
again.

An email is claimed when its turn comes, not in a batch, and what became of it is recorded before the next: a kill
leaves at most one email a connection in doubt.
"""

import logging
import smtplib
import time
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from datetime import timedelta
from math import inf
from typing import Any

from django.conf import settings
from django.db import InterfaceError, OperationalError, connection, transaction
from django.db.models import Case, Value, When
from django.db.models.functions import Now

from cluster_portal.identity.current import identity, read_once
from cluster_portal.mail import stoppage
from cluster_portal.mail.backend import EmailBackend
from cluster_portal.mail.claims import claim, due, mark_abandoned, retry_on_disconnect
from cluster_portal.mail.conversation import LOOK, About, NotTaken, Refusal, Unknown, close, converse, reason
from cluster_portal.mail.models import BadAddress, Content, OutgoingMail, Pace, Stoppage
from cluster_portal.mail.outbox import closed_addresses
from cluster_portal.mail.pace import RUN_SECONDS, may_go_ahead, reserve_moment
from cluster_portal.mail.stoppage import LONGEST_STOP, growing_pause
from cluster_portal.mail.topics import is_kept_on_failure

logger = logging.getLogger(__name__)
Status = OutgoingMail.Status

MAX_ATTEMPTS = 36  # with the pauses some four days, as RFC 5321, 4.5.4.1, asks for
LONGEST_RETRY = timedelta(hours=4)
IN_A_ROW = 4  # urgent emails, and then one of the others: strangers can ask for codes without end
DOUBTS = 3  # emails refused one after another: it is not they that are refused
DOUBTED = 1.5 * LONGEST_STOP  # when all is stopped, others are tried before those that were refused


@dataclass
class Attempt:
    """What became of one claimed mail, not yet recorded; `refused` is what the server refused, if for good or all."""

    mail: OutgoingMail
    status: str
    fields: dict[str, Any] = field(default_factory=dict)
    refused: About | None = None


def can_send() -> bool:
    """Whether mail goes anywhere at all: without EMAIL_URL only a demo counts it as sent."""
    return bool(settings.EMAIL_URL or settings.DEMO)


def deliver_due() -> int:
    """Deliver due emails over one connection for up to `RUN_SECONDS` seconds; returns how many were sent.

    Any number of workers may do this at once. Without EMAIL_URL a demo counts its emails as sent (they are
    read at /demo/mail/); elsewhere they wait.
    """
    mark_abandoned()
    if not can_send():
        return 0
    with read_once():
        identity()  # who the emails come from, for the whole run
        return DeliveryRun(EmailBackend() if settings.EMAIL_URL else None).run()


class DeliveryRun:
    """One worker's run through the outbox: `RUN_SECONDS` seconds at most, over one connection (None: a demo's
    pretence).
    """

    def __init__(self, smtp: EmailBackend | None, *, is_aside: bool = False) -> None:
        self.smtp, self.end, self.is_aside = smtp, time.monotonic() + RUN_SECONDS, is_aside
        self.takes_urgent = True
        self.doubted: list[Attempt] = []
        self.closed = closed_addresses()
        self.urgent_in_a_row = Pace.objects.values_list("urgent_in_a_row", flat=True).first() or 0

    def run(self) -> int:
        """Send until nothing is due or time is up; returns how many were sent."""
        sent = 0
        try:
            while time.monotonic() < self.end and self.connected() and (mail := self.next_mail()):
                attempt = self.tried(mail)
                self.record(self.weighed(attempt))
                sent += attempt.status == Status.SENT
                if self.is_refused(attempt):
                    if not self.is_aside:  # what a second connection is refused says nothing of the first
                        self.stop(attempt.fields["error"], mail)
                    break
        finally:
            self.fail_doubted()
            close(self.smtp)
            Pace.objects.update(urgent_in_a_row=self.urgent_in_a_row)
        return sent

    def connected(self) -> bool:
        """Whether the server can be spoken to; where it cannot, all that is due waits."""
        if self.smtp is None or self.smtp.connection:
            return True
        if not due().exists():
            return False
        try:
            self.smtp.open()
        except (OSError, smtplib.SMTPException) as error:
            if not self.is_aside:  # the server speaks to us already, and may want no second connection
                self.stop(reason(error))
            return False
        return True

    def let_urgent_go(self) -> None:
        """While the server takes its time over an email, what a person waits for goes over another connection; if it
        takes nothing there, not again in this run.
        """
        try:
            if self.takes_urgent and due().filter(urgent=True).exists():
                self.takes_urgent = DeliveryRun(EmailBackend(), is_aside=True).run() > 0
        except (OperationalError, InterfaceError) as error:  # what becomes of the email at hand must still be recorded
            logger.warning("database not reached: %s", error)
            connection.close()

    def next_mail(self) -> OutgoingMail | None:
        """The mail whose turn it is, claimed; None where none is due, or MAIL_RATE lets none go in this run."""
        if not settings.MAIL_RATE:
            return self.others_turn() or self.claim(urgent=self.is_aside or None)
        if may_go_ahead() and (mail := self.others_turn() or self.claim(urgent=True)):
            reserve_moment(inf)  # it waits for none; the others wait the longer
            return mail
        return self.paced_mail() if due().exists() and not self.is_aside else None

    def others_turn(self) -> OutgoingMail | None:
        """An email that nobody waits for, after several of the urgent ones."""
        if self.is_aside or self.urgent_in_a_row < IN_A_ROW:
            return None
        self.urgent_in_a_row = 0
        return self.claim(urgent=False)

    def paced_mail(self) -> OutgoingMail | None:
        """Wait for the next moment of the operator's rate; an urgent mail that is queued meanwhile has it at once."""
        pause = reserve_moment(self.end - time.monotonic())
        if pause is None:
            return None
        moment = time.monotonic() + pause
        while (left := moment - time.monotonic()) > 0:
            time.sleep(min(left, LOOK))
            if mail := self.claim(urgent=True):
                return mail
        return self.claim()

    def claim(self, urgent: bool | None = None) -> OutgoingMail | None:
        mail = claim(urgent)
        if mail:
            self.urgent_in_a_row = self.urgent_in_a_row + 1 if mail.urgent else 0
        return mail

    def tried(self, mail: OutgoingMail) -> Attempt:
        """Send the mail, unless its recipient's account was closed since it was queued, or later news has left."""
        if mail.to.lower() in self.closed or _is_overtaken(mail):
            return Attempt(mail, Status.DISCARDED)
        return send(mail, self.smtp, (lambda: None) if self.is_aside else self.let_urgent_go)

    def weighed(self, attempt: Attempt) -> Attempt:
        """What is to be recorded: an email that is refused, and not for its address, waits until it is known whether
        the server takes others.
        """
        if attempt.status == Status.SENT:
            self.fail_doubted()
        if attempt.refused is not About.MAIL:
            return attempt
        self.doubted.append(attempt)
        waits = postponed(attempt.mail, attempt.fields["error"])
        return replace(waits, fields={**waits.fields, "due_at": Now() + DOUBTED})

    def is_refused(self, attempt: Attempt) -> bool:
        """Whether the server takes no mail of ours, whichever it is."""
        if attempt.refused is not About.MAIL:
            return attempt.refused is About.SESSION
        is_stopped = retry_on_disconnect(lambda _again: Stoppage.objects.exists())
        return len(self.doubted) >= (1 if is_stopped else DOUBTS)

    def stop(self, answer: str, refused: OutgoingMail | None = None) -> None:
        """End the run: all that is due waits, what was refused before included."""
        self.doubted.clear()
        stoppage.stop(answer, refused)

    def fail_doubted(self) -> None:
        """It was they that the server refused."""
        for attempt in self.doubted:
            self.record(attempt)
        self.doubted.clear()

    def record(self, attempt: Attempt) -> None:
        """Write down what became of an email, however often the database goes away meanwhile."""
        retry_on_disconnect(lambda _again: self.write_down(attempt))

    @transaction.atomic
    def write_down(self, attempt: Attempt) -> None:
        """Whoever claimed the email knows best what became of it, even after the lease ran out. It says something of
        the address and of the server as well.
        """
        mail, fields = attempt.mail, dict(attempt.fields)
        final = attempt.status != Status.QUEUED
        wiped = mail.content_id if _is_wiped(attempt) else None
        if wiped:
            fields["content"] = None
        status = Case(When(recalled=True, then=Value(Status.DISCARDED)), default=Value(Status.QUEUED))
        mine = [Status.SENDING, Status.UNCERTAIN, Status.QUEUED]  # queued: where it was doubted first
        OutgoingMail.objects.filter(pk=mail.pk, claim=mail.claim, status__in=mine).update(
            status=attempt.status if final else status, **fields
        )
        if wiped:
            Content.objects.filter(pk=wiped, mails=None).delete()
        address = mail.to.lower()
        if attempt.refused is About.ADDRESS:
            BadAddress.objects.update_or_create(address=address, defaults={"answer": attempt.fields["error"]})
        elif attempt.status == Status.SENT:
            BadAddress.objects.filter(address=address).delete()
            Stoppage.objects.all().delete()


def _is_overtaken(mail: OutgoingMail) -> bool:
    """It may have been sent again just as a later one left, or been deferred by a version that kept no order."""
    return bool(mail.series) and retry_on_disconnect(
        lambda _again: OutgoingMail.objects.filter(pk=mail.pk).overtaken().exists()
    )


def _is_wiped(attempt: Attempt) -> bool:
    """Whether the email loses its text now. A demo keeps all texts, because it shows its emails on a page."""
    if settings.DEMO or not attempt.mail.confidential or attempt.status == Status.QUEUED:
        return False
    return attempt.status in (Status.SENT, Status.DISCARDED) or not is_kept_on_failure(attempt.mail.topic)


def send(mail: OutgoingMail, smtp: EmailBackend | None, meanwhile: Callable[[], None]) -> Attempt:
    """Send one claimed mail; returns what became of it. `meanwhile`: see `converse`."""
    try:
        if smtp:
            converse(smtp, mail, meanwhile)
    except Refusal as refusal:
        return refused(mail, refusal)
    except NotTaken as error:
        close(smtp)
        return postponed(mail, str(error))
    except Unknown as error:
        close(smtp)
        return Attempt(mail, Status.UNCERTAIN, {"error": str(error)})
    return Attempt(mail, Status.SENT, {"sent_at": Now(), "error": ""})


def refused(mail: OutgoingMail, refusal: Refusal) -> Attempt:
    """What a refusal makes of the mail; one of the session costs it no attempt."""
    if refusal.about is About.SESSION:
        fields = {"error": str(refusal), "attempts": mail.attempts - 1}
        return Attempt(mail, Status.QUEUED, fields, refusal.about)
    if refusal.code < 500:
        return postponed(mail, str(refusal))
    return Attempt(mail, Status.FAILED, {"error": str(refusal)}, refusal.about)


def postponed(mail: OutgoingMail, answer: str) -> Attempt:
    """Try again after a growing pause, or give up after `MAX_ATTEMPTS`."""
    if mail.attempts >= MAX_ATTEMPTS:
        return Attempt(mail, Status.FAILED, {"error": answer})
    return Attempt(
        mail, Status.QUEUED, {"error": answer, "due_at": Now() + growing_pause(mail.attempts, LONGEST_RETRY)}
    )
