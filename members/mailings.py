"""Sending an email of the coordinator's to chosen members: who gets it, whom it does not reach and why."""

from collections.abc import Callable, Mapping
from dataclasses import astuple, replace
from hashlib import sha256

from django.conf import settings
from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.dates import short_date
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.models import TEST, Announcement
from cluster_portal.mail.outbox import Letter, MailPreview, Recipient, queue_mails, without_repeats
from cluster_portal.mail.words import Words, sendable
from members.emails import to_people
from members.models import Mailing, Member, MembershipStep, Representative, User
from members.people.represented import listed_address, listed_addresses
from members.reach import Reach, reach_among

TEXT = "{text}"


class MailingRefused(Exception):
    """The email cannot be sent so; the message is for the person."""


def gone(mailing: Mailing) -> QuerySet[Member]:
    """Those of the chosen members that have left, or were suspended, since they were chosen."""
    kinds = (MembershipStep.Kind.END, MembershipStep.Kind.SUSPEND)
    steps = MembershipStep.objects.filter(kind__in=kinds, made_at__gte=mailing.created_at)
    return mailing.members.exclude(status=Member.Status.ACTIVE).filter(pk__in=steps.values("member"))


def people_of(member: Member, roles: list[str], listed: Mapping[int, str] | None = None) -> list[Recipient]:
    """Who has one of the roles for the member. Without roles: its representatives, the main ones first, and then its
    listed address (see `people/represented.py`). A loop over members passes their `listed_addresses` to save queries.
    """
    order = Representative.Role.values
    rows = sorted(member.representatives.all(), key=lambda row: (order.index(row.role), row.pk))
    people = to_people(row.user for row in rows if not roles or row.role in roles)
    if not roles:
        address = listed_address(member) if listed is None else listed.get(member.pk)
        if address:
            people.append(Recipient(address.lower(), settings.LANGUAGE_CODE))
    return without_repeats(people)


def people_by_member(members: QuerySet[Member], roles: list[str] | None = None) -> dict[Member, list[Recipient]]:
    """`people_of` for each of the members, with a fixed number of queries."""
    listed = listed_addresses(members)
    rows = members.prefetch_related("representatives__user")
    return {member: people_of(member, roles or [], listed) for member in rows}


def reach(mailing: Mailing) -> Reach:
    """Everybody with a chosen role, or else one person of each member, in the language in which they get it."""

    def lacks_text(person: Recipient) -> str:
        if person.language not in mailing.languages and mailing.untranslated == Mailing.Untranslated.NOTHING:
            return _("There is no text in their language:")
        return ""

    has_left = _("They have left the cluster or were suspended since they were chosen:")
    found = reach_among(
        people_by_member(mailing.members.all(), mailing.roles),
        "" if mailing.duty else Announcement.MAILINGS,
        one_of_each=not mailing.roles,
        excluded=dict.fromkeys(gone(mailing).values_list("pk", flat=True), has_left),
        also_refuse=lacks_text,
    )
    return replace(found, recipients=_in_languages_of(mailing, found.recipients))


def _in_languages_of(mailing: Mailing, people: list[Recipient]) -> list[Recipient]:
    """Those for whose language there is no text get the other one."""
    return [
        person if person.language in mailing.languages else person._replace(language=mailing.languages[0])
        for person in people
    ]


def put_into(put: Callable[..., None], mailing: Mailing, to: list[Recipient], key: str = "", kind: str = "") -> None:
    """Hand the email to `put`, the outbox or a `MailPreview`; whoever has got one with this `key` gets no other."""
    template = "members/emails/notice" if mailing.duty else "members/emails/mailing"
    frames = sendable(KINDS[template], mailing.languages)  # as the kind's words are at the desk
    words = {
        language: Words(
            getattr(mailing, f"subject_{language}"),
            frames[language].text.replace(TEXT, getattr(mailing, f"text_{language}")),
        )
        for language in mailing.languages
    }
    put(
        key=key or mailing.topic,
        recipients=to,
        template=template,
        context={"mailing": mailing},
        topic=mailing.topic,
        kind=kind,
        words=words,
    )


def letters_to(mailing: Mailing, recipients: list[Recipient]) -> list[Letter]:
    """What they would be sent; nothing is."""
    preview = MailPreview()
    put_into(preview, mailing, recipients)
    return preview.letters


def seen(letters: list[Letter]) -> str:
    """What the button of a page says that the person has seen: each email with all who get it."""
    return sha256(repr([astuple(letter) for letter in letters]).encode()).hexdigest()


def obstacle(mailing: Mailing, recipients: list[Recipient]) -> str:
    if mailing.sent_at:
        moment = timezone.localtime(mailing.sent_at)
        return _("This email was sent already, on %(day)s.") % {"day": short_date(moment)}
    return "" if recipients else _("Nobody would get it: choose other members or representatives.")


def send(mailing: Mailing, by: User, shown: str | None = None) -> int:
    """Send it to all at once; returns to how many. Raises MailingRefused, also where the email or who gets it is no
    longer what was `shown` (see `seen`).
    """
    with transaction.atomic():
        locked = Mailing.objects.select_for_update().get(pk=mailing.pk)
        recipients = reach(locked).recipients
        if why := obstacle(locked, recipients):
            raise MailingRefused(why)
        if shown is not None and shown != seen(letters_to(locked, recipients)):
            raise MailingRefused(
                _("The email, or who gets it, has changed since you looked. Nothing was sent: look at it again.")
            )
        send_to(locked, by, recipients)
    return len(recipients)


def send_to(mailing: Mailing, by: User, people: list[Recipient], key: str = "") -> None:
    """Queue it for these people and record it as sent, in the caller's transaction."""
    put_into(queue_mails, mailing, _in_languages_of(mailing, people), key)
    mailing.sent_at = timezone.now()
    mailing.sent_by = by
    mailing.save(update_fields=["sent_at", "sent_by"])


def send_test(mailing: Mailing, to: User) -> None:
    """Send it to one of the staff alone, in every language that it has."""
    for language in mailing.languages:
        one = Recipient(to.email, language, str(to))
        put_into(queue_mails, mailing, [one], f"{mailing.topic}:test:{language}:{timezone.now().isoformat()}", TEST)


def new_mailing(members: QuerySet[Member], author: User, **fields: str) -> Mailing:
    mailing = Mailing.objects.create(author=author, **fields)
    mailing.members.set(members)
    return mailing
