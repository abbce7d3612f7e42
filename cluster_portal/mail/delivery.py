"""Delivering the outbox: each email is marked as being sent, and that is committed, before the server hears of
it.

So a worker that dies mid-send leaves one email `sending`; nobody can know whether the server took it. After
`LEASE` it becomes `uncertain`, is shown to the coordinator, and is never sent again by itself. The same holds
for a conversation that breaks after the mail's content began to flow; one that breaks before is simply tried
again.

An email is claimed when its turn comes, not in a batch, and what became of it is recorded before the next: a kill leaves at most
one email a worker in doubt, and those that the server has just refused.
"""

import smtplib
import time
from datetime import timedelta
from typing import Any

from django.conf import settings
from django.core.mail.backends.smtp import EmailBackend
from django.db import transaction
from django.db.models import Case, Value, When
from django.db.models.functions import Now

from cluster_portal.base.required import required
from cluster_portal.identity.current import identity, read_once
from cluster_portal.mail.claims import claim, due, mark_abandoned, persist
from cluster_portal.mail.conversation import About, Refusal, Unknown, close, converse, reason
from cluster_portal.mail.models import BadAddress, Content, OutgoingMail, Pace, Stoppage
from cluster_portal.mail.outbox import closed_addresses
from cluster_portal.mail.pace import RUN_SECONDS, reserve_moment
from cluster_portal.mail.stoppage import LONGEST_STOP, growing_pause, stop

Status = OutgoingMail.Status

MAX_ATTEMPTS = 36  # with the pauses some four days, as RFC 5321, 4.5.4.1, asks for
LONGEST_RETRY = timedelta(hours=4)
IN_A_ROW = 4  # urgent emails, and then one of the others: strangers can ask for codes without end
DOUBTS = 3  # emails refused one after another: it is not they that are refused
DOUBTED = 1.5 * LONGEST_STOP  # when all is stopped, others are tried before those that were refused


class TakesNothing(Exception):
    """The server takes no mail of ours, whichever it is: its answer."""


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
    """One worker's run through the outbox: `RUN_SECONDS` seconds at most, over one connection (None: a demo's pretence)."""

    def __init__(self, smtp: EmailBackend | None) -> None:
        self.smtp, self.end, self.sent = smtp, time.monotonic() + RUN_SECONDS, 0
        self.refused: list[tuple[OutgoingMail, str]] = []  # since one was taken, and not for their addresses
        self.doubts = 1 if Stoppage.objects.exists() else DOUBTS
        self.closed = closed_addresses()
        self.urgent_in_a_row = Pace.objects.values_list("urgent_in_a_row", flat=True).first() or 0

    def run(self) -> int:
        """Send until nothing is due or time is up; returns how many were sent."""
        try:
            while time.monotonic() < self.end and self.connected() and (mail := self.next_mail()):
                self.deliver(mail)
            self.settle_refused(Status.FAILED)
        except TakesNothing as answer:
            self.settle_refused(Status.QUEUED, due_at=Now() + DOUBTED)
            stop(str(answer))
        finally:
            close(self.smtp)
            Pace.objects.update(urgent_in_a_row=self.urgent_in_a_row)
        return self.sent

    def connected(self) -> bool:
        """Whether there is a connection, or mail for one. Raises TakesNothing where the server cannot be spoken to."""
        if self.smtp is None or self.smtp.connection:
            return True
        if not due().exists():
            return False
        try:
            self.smtp.open()
            required(self.smtp.connection).ehlo_or_helo_if_needed()
        except (OSError, smtplib.SMTPException) as error:
            raise TakesNothing(reason(error)) from error
        return True

    def next_mail(self) -> OutgoingMail | None:
        """The mail whose turn it is, claimed; None where none is due, or MAIL_RATE lets none go in this run."""
        if settings.MAIL_RATE:
            urgent = due().order_by("-urgent").values_list("urgent", flat=True).first()
            if urgent is None or (pause := reserve_moment(self.end - time.monotonic(), is_urgent=urgent)) is None:
                return None
            time.sleep(pause)
        mail = claim(urgent_first=self.urgent_in_a_row < IN_A_ROW)
        if mail:
            self.urgent_in_a_row = self.urgent_in_a_row + 1 if mail.urgent else 0
        return mail

    def deliver(self, mail: OutgoingMail) -> None:
        """Send a claimed email, unless its recipient's account was closed since it was queued, and record what became of it. Raises
        TakesNothing.
        """
        if mail.to.lower() in self.closed:
            record(mail, Status.DISCARDED)
            return
        try:
            if self.smtp:
                converse(required(self.smtp.connection), mail)
        except Refusal as refusal:
            close(self.smtp)
            self.weigh(mail, refusal)
        except Unknown as error:
            close(self.smtp)
            record(mail, Status.UNCERTAIN, error=str(error))
        except (OSError, smtplib.SMTPException) as error:
            close(self.smtp)
            postpone(mail, reason(error))
        else:
            record(mail, Status.SENT, sent_at=Now(), error="")
            self.sent, self.doubts = self.sent + 1, DOUBTS
            self.settle_refused(Status.FAILED)

    def weigh(self, mail: OutgoingMail, refusal: Refusal) -> None:
        """Record a refusal; where it is not known yet whether the server would take any mail, wait for its answer to the next."""
        answer = str(refusal)
        if refusal.about is About.SESSION:
            record(mail, Status.QUEUED, error=answer, attempts=mail.attempts - 1)
            raise TakesNothing(answer)
        if refusal.code < 500:
            postpone(mail, answer)
        elif refusal.about is About.ADDRESS:
            record(mail, Status.FAILED, error=answer)
            address, said = mail.to.lower(), {"answer": answer}
            persist(lambda _again: BadAddress.objects.update_or_create(address=address, defaults=said))
        else:
            self.refused.append((mail, answer))
            if len(self.refused) >= self.doubts:
                raise TakesNothing(answer)

    def settle_refused(self, status: str, **fields: Any) -> None:
        """Record those that were refused: they have failed if the server takes others, and else wait."""
        while self.refused:
            mail, answer = self.refused.pop(0)
            record(mail, status, error=answer, **fields)


def postpone(mail: OutgoingMail, answer: str) -> None:
    """Try again after a growing pause, or give up after `MAX_ATTEMPTS`."""
    if mail.attempts >= MAX_ATTEMPTS:
        record(mail, Status.FAILED, error=answer)
    else:
        record(mail, Status.QUEUED, error=answer, due_at=Now() + growing_pause(mail.attempts, LONGEST_RETRY))


def record(mail: OutgoingMail, status: str, **fields: Any) -> None:
    """Write down what became of an email, however often the database goes away meanwhile. Whoever claimed it knows that best, even
    after the lease ran out.
    """
    of_mail = OutgoingMail.objects.filter(pk=mail.pk, claim=mail.claim, status__in=[Status.SENDING, Status.UNCERTAIN])
    if status in (Status.QUEUED, Status.FAILED):  # what was recalled meanwhile is wanted no more
        fields["status"] = Case(When(recalled=True, then=Value(Status.DISCARDED)), default=Value(status))
    else:
        fields["status"] = status
    wiped = mail.content_id if mail.confidential and status != Status.QUEUED and not settings.DEMO else None
    if wiped:
        fields["content"] = None

    @transaction.atomic
    def write(_again: bool) -> None:
        of_mail.update(**fields)
        if wiped:
            Content.objects.filter(pk=wiped, mails=None).delete()
        if status == Status.SENT:
            BadAddress.objects.filter(address=mail.to.lower()).delete()
            Stoppage.objects.all().delete()

    persist(write)
