"""Putting mail into the outbox, and what people may do with it there."""

import logging
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import timedelta
from functools import cache
from typing import Any, NamedTuple
from uuid import uuid4

from allauth.account.models import EmailAddress
from celery import current_app
from django.contrib.auth import get_user_model
from django.db import connection, transaction
from django.db.models import CharField, Exists, OuterRef, QuerySet, Value
from django.db.models.functions import Cast, Concat, Lower, Now
from django.utils import timezone

from cluster_portal.base.text.cleaning import ascii_address
from cluster_portal.identity.current import identity, read_once
from cluster_portal.mail.kinds import KINDS, Context, EmailKind
from cluster_portal.mail.models import BadAddress, Content, OutgoingMail, Subscription
from cluster_portal.mail.words import SUBJECT_LENGTH, Words, compose, sendable

logger = logging.getLogger(__name__)
Status = OutgoingMail.Status
NEEDED = [Status.QUEUED, Status.SENDING, Status.FAILED, Status.UNCERTAIN]  # emails whose contents are kept


class AttachedFile(NamedTuple):
    """A PDF or a calendar's entry (.ics) that comes with an email."""

    name: str
    content: bytes


AttachedPdf = AttachedFile  # its name in version 1.0.0


class Recipient(NamedTuple):
    """Who gets an email, in which language, and in `alone` what of its context is for nobody else."""

    email: str
    language: str
    name: str = ""
    alone: Context | None = None


@dataclass(frozen=True)
class Letter:
    """What some people get, all the same."""

    language: str
    subject: str
    text: str
    html: str
    recipients: list[Recipient]


def without_repeats(recipients: Iterable[Recipient]) -> list[Recipient]:
    """The recipients without those whose address (upper and lower case alike) came before."""
    first: dict[str, Recipient] = {}
    for recipient in recipients:
        first.setdefault(recipient.email.lower(), recipient)
    return list(first.values())


def closed_addresses() -> set[str]:
    """The lower-case addresses of closed accounts: they get no mail."""
    accounts = get_user_model().objects.filter(is_active=False).values_list(Lower("email"))
    others = EmailAddress.objects.filter(user__is_active=False, verified=True).values_list(Lower("email"))
    return {address for (address,) in accounts.union(others)}


def deliverable_recipients(announcement: str, recipients: Iterable[Recipient]) -> list[Recipient]:
    """Who of the recipients gets such an announcement, once each: not those who chose so, and no closed account. Other
    mail ("") all the rest get.
    """
    left_out = closed_addresses()
    if announcement:
        left_out |= Subscription.objects.refused(announcement)
    return [recipient for recipient in without_repeats(recipients) if recipient.email.lower() not in left_out]


def queue_mails(
    *,
    key: str,
    recipients: Iterable[Recipient],
    template: str,
    context: Mapping[str, Any] | None = None,
    topic: str = "",
    confidential: bool = False,
    words: Mapping[str, Words] | None = None,
    is_asked_for: bool = False,
    about: str = "",
    reply_to: str = "",
    attach: Callable[[str], AttachedFile] | None = None,
    announcement: str = "",
    series: str = "",
    kind: str = "",
    pdf: Callable[[str], AttachedFile] | None = None,
) -> None:
    """Queue one email to each recipient in the current transaction, rendered once in each recipient's
    language, and for each who has a context `alone`.

    `template` names the kind of mail (`kinds.py`). `key` and the address are an email's identity: a second such mail is
    not queued. `topic` says what it concerns ("application:12"). A `confidential` body (a log-in code) is wiped once
    it is sent or has failed (but see `topics.KEPT_ON_FAILURE`), and never shown to staff.
    `words` by language stand in for the current ones, this time only.
    What somebody has just asked for (a test) comes whatever they have chosen. `about` is what a person wrote as the
    subject: it follows that of the words, and is kept no longer than the text. Answers go to `reply_to`, else to the
    cluster; `attach` makes in a language what is attached. `announcement`: what unsubscribing from it stops, where that
    is not the kind's own. `pdf` is the name that `attach` had in version 1.0.0.

    To find the emails later, filter by `topic` or by these columns. `occasion` is the `key` as it is given here.
    `series` names emails that follow one another, such as those to the participants of an event ("event:12").
    Of the emails that have a series, those of one topic reach a person in the order in which they were queued.
    `kind` tells the emails of a series apart; by default it is the last part of `template`.
    """
    described = replace(KINDS[template], announcement=announcement or KINDS[template].announcement)
    now = timezone.now()
    addressed = deliverable_recipients("" if is_asked_for else described.announcement, recipients)
    if not addressed:
        return
    with read_once():
        domain = ascii_address(identity().sender_email).rpartition("@")[2] or "localhost"
        letters = composed(described, addressed, context, words)
        attached = cache(attach or pdf or (lambda _language: AttachedFile("", b"")))
        contents = Content.objects.bulk_create(
            Content(
                subject=" ".join(f"{letter.subject}: {about}".split())[:SUBJECT_LENGTH] if about else "",
                text=letter.text,
                html=letter.html,
                reply_to=reply_to,
                file_name=attached(letter.language).name,
                file=attached(letter.language).content or None,
            )
            for letter in letters
        )
    OutgoingMail.objects.bulk_create(
        [
            OutgoingMail(
                key=f"{key}:{recipient.email.lower()}",
                topic=topic,
                occasion=key,
                series=series,
                kind=kind or template.rpartition("/")[2],
                to=recipient.email,
                language=recipient.language,
                subject=letter.subject,
                content=content,
                announcement=described.announcement,
                confidential=confidential,
                urgent=described.urgent,
                message_id=f"<{uuid4().hex}@{domain}>",  # the same however often the email is tried
                due_at=now,
            )
            for letter, content in zip(letters, contents, strict=True)
            for recipient in letter.recipients
        ],
        ignore_conflicts=True,
    )
    wake_up_after_commit()


def composed(
    kind: EmailKind, recipients: list[Recipient], context: Context | None, words: Mapping[str, Words] | None
) -> list[Letter]:
    """What is written to the recipients: one letter a language, and one to each who has a context `alone`."""
    words = {**sendable(kind, {to.language for to in recipients}), **(words or {})}
    together: dict[str, list[Recipient]] = {}
    for to in recipients:
        together.setdefault(f"{to.language}:{to.email}" if to.alone else to.language, []).append(to)
    letters = []
    for people in together.values():
        language, all_said = people[0].language, {**(context or {}), **(people[0].alone or {})}
        letters.append(Letter(recipients=people, **compose(kind, language, all_said, words[language])))
    return letters


class MailPreview:
    """Takes emails as `queue_mails` does and queues none: `letters` are what would be sent, each address once."""

    def __init__(self) -> None:
        self.letters: list[Letter] = []
        self.addresses: set[str] = set()

    def __call__(
        self,
        *,
        recipients: Iterable[Recipient],
        template: str,
        context: Mapping[str, Any] | None = None,
        words: Mapping[str, Words] | None = None,
        **_for_the_outbox: Any,
    ) -> None:
        kind = KINDS[template]
        addressed = [
            to for to in deliverable_recipients(kind.announcement, recipients) if to.email.lower() not in self.addresses
        ]
        self.addresses |= {to.email.lower() for to in addressed}
        self.letters += composed(kind, addressed, context, words)


def wake_up_after_commit() -> None:
    """Wake a worker once the transaction is committed; one wake-up serves all the emails of a transaction."""
    waiting = connection.run_on_commit
    if not any(function is wake_up for function in (hook[1] for hook in waiting)):
        transaction.on_commit(wake_up, robust=True)


def wake_up(after: timedelta = timedelta()) -> None:
    """Tell a worker that there is mail. A broker that is away costs only seconds: beat's sweep delivers."""
    try:
        current_app.send_task(
            "cluster_portal.mail.tasks.deliver",
            countdown=after.total_seconds(),
            expires=3600,
            retry=False,
            ignore_result=True,
        )
    except Exception as error:  # kombu raises what its transport raises; none of it may reach the request
        logger.warning("broker not reached, the sweep will deliver: %s", error)


def resendable(mails: QuerySet[OutgoingMail]) -> QuerySet[OutgoingMail]:
    """Those that a person may send again: failed, uncertain, or waiting for their next try; with their words still
    here.

    An email that was recalled, or overtaken by a later one, is no longer true.
    """
    overtaken = OutgoingMail.objects.filter(pk=OuterRef("pk")).overtaken()
    return discardable(mails).filter(~Exists(overtaken), content__isnull=False, recalled=False)


def discardable(mails: QuerySet[OutgoingMail]) -> QuerySet[OutgoingMail]:
    """Those that a person may discard: none that is on its way or was sent."""
    return mails.filter(status__in=[Status.FAILED, Status.UNCERTAIN, Status.QUEUED])


def resend(mails: QuerySet[OutgoingMail]) -> int:
    """Queue emails again, to be tried now, under the same Message-ID; returns how many."""
    with transaction.atomic():
        count = resendable(mails).update(
            status=Status.QUEUED, due_at=timezone.now(), attempts=0, claim=None, claimed_at=None
        )
        if count:
            wake_up_after_commit()
    return count


def discard(mails: QuerySet[OutgoingMail]) -> int:
    """Discard emails: they are never sent; returns how many."""
    return discardable(mails).update(status=Status.DISCARDED, claim=None)


def forget(address: str, stand_in: str) -> None:
    """Wipe an address and what was said to it alone; the lines of the log stay, with `stand_in` as their recipient.

    What waits is not sent, and what the address had chosen is forgotten too.
    """
    with transaction.atomic():
        forget_mails(OutgoingMail.objects.filter(to__iexact=address), stand_in)
        Subscription.objects.filter(address=address.lower()).delete()
        BadAddress.objects.filter(address=address.lower()).delete()


@transaction.atomic
def forget_mails(mails: QuerySet[OutgoingMail], stand_in: str) -> None:
    """Wipe the recipient and the text of these; those that wait are not sent."""
    numbers = list(mails.values_list("pk", flat=True))
    mails = OutgoingMail.objects.filter(pk__in=numbers)
    contents = list(mails.exclude(content=None).values_list("content", flat=True))
    mails.recall()
    key = Concat(Value("forgotten:"), Cast("pk", CharField()))
    mails.update(key=key, occasion="", series="", kind="", to=stand_in, content=None, error="")
    Content.objects.filter(pk__in=contents, mails=None).delete()


def old_contents(keep: timedelta) -> QuerySet[Content]:
    """What was written longer ago than `keep` and no mail needs any more: what failed or is uncertain may be sent
    again.
    """
    return Content.objects.filter(created_at__lt=Now() - keep).exclude(
        pk__in=OutgoingMail.objects.filter(status__in=NEEDED, content__isnull=False).values("content")
    )


def prune(keep: timedelta) -> int:
    """Delete the old contents; returns how many. The line of each email stays: to whom, when, about what."""
    return old_contents(keep).only("pk").delete()[1].get(Content._meta.label, 0)
