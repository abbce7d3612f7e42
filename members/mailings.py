"""Sends a `Mailing`, the coordinator's email to chosen members, and works out whom it reaches."""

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
    """The mailing cannot be sent. The exception's message is shown to the user."""


def departed_members(mailing: Mailing) -> QuerySet[Member]:
    """Return the mailing's members that have left or been suspended since it was created."""
    kinds = (MembershipStep.Kind.END, MembershipStep.Kind.SUSPEND)
    steps = MembershipStep.objects.filter(kind__in=kinds, made_at__gte=mailing.created_at)
    return mailing.members.exclude(status=Member.Status.ACTIVE).filter(pk__in=steps.values("member"))


def people_of(member: Member, roles: list[str], listed: Mapping[int, str] | None = None) -> list[Recipient]:
    """Return the member's representatives who have one of the `roles`, as recipients, main representatives first.

    With empty `roles`, return all representatives. The member's contact or public email address is then added last, if
    it gives access to members-only content. To save queries in a loop, pass the result of `listed_addresses` as
    `listed`, which maps members' primary keys to those email addresses.
    """
    order = Representative.Role.values
    rows = sorted(member.representatives.all(), key=lambda row: (order.index(row.role), row.pk))
    if roles:
        return without_repeats(to_people(row.user for row in rows if row.role in roles))
    people = to_people(row.user for row in rows)
    if listed is None:
        address = listed_address(member)
    else:
        address = listed.get(member.pk, "")
    if address:
        people.append(Recipient(address.lower(), settings.LANGUAGE_CODE))
    return without_repeats(people)


def people_by_member(members: QuerySet[Member], roles: list[str] | None = None) -> dict[Member, list[Recipient]]:
    """Map each member to its email recipients, limited to `roles` if given, using a fixed number of queries."""
    listed = listed_addresses(members)
    rows = members.prefetch_related("representatives__user")
    return {member: people_of(member, roles or [], listed) for member in rows}


def reach(mailing: Mailing) -> Reach:
    """Return who gets the mailing and in which language, and which members it misses.

    It goes to everybody who has one of the chosen roles. If no role is chosen, it goes to one person of each member.
    """

    def lacks_text(person: Recipient) -> str:
        """Return why this person is skipped, or "" if they are not.

        They are skipped if the mailing has no text in their language and is set to send such people nothing.
        """
        if person.language not in mailing.languages and mailing.untranslated == Mailing.Untranslated.NOTHING:
            return _("There is no text in their language:")
        return ""

    has_left = _("They have left the cluster or were suspended since they were chosen:")
    found = reach_among(
        people_by_member(mailing.members.all(), mailing.roles),
        announcement="" if mailing.duty else Announcement.MAILINGS,
        one_of_each=not mailing.roles,
        excluded=dict.fromkeys(departed_members(mailing).values_list("pk", flat=True), has_left),
        also_refuse=lacks_text,
    )
    return replace(found, recipients=_in_languages_of(mailing, found.recipients))


def _in_languages_of(mailing: Mailing, people: list[Recipient]) -> list[Recipient]:
    """Return the recipients, switching anybody whose language the mailing lacks to the mailing's first language."""
    recipients = []
    for person in people:
        if person.language not in mailing.languages:
            person = person._replace(language=mailing.languages[0])
        recipients.append(person)
    return recipients


def _queue(
    mailing: Mailing, to: list[Recipient], *, key: str = "", kind: str = "", put: Callable[..., None] = queue_mails
) -> None:
    """Queue the mailing for these recipients, or only render it if `put` is a `MailPreview`.

    Nobody gets two emails with the same `key`, which defaults to the mailing's topic.
    """
    template = "members/emails/notice" if mailing.duty else "members/emails/mailing"
    words = {}
    # The mailing's text is inserted into the text of its kind of email, which the coordinator can customise.
    for language, wrapper in sendable(KINDS[template], mailing.languages).items():
        text = wrapper.text.replace(TEXT, getattr(mailing, f"text_{language}"))
        words[language] = Words(subject=getattr(mailing, f"subject_{language}"), text=text)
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
    """Render the emails that these recipients would get, without queuing them."""
    preview = MailPreview()
    _queue(mailing, recipients, put=preview)
    return preview.letters


def seen(letters: list[Letter]) -> str:
    """Return a checksum of rendered emails and their recipients, to detect a change after the user's preview."""
    return sha256(repr([astuple(letter) for letter in letters]).encode()).hexdigest()


def obstacle(mailing: Mailing, recipients: list[Recipient]) -> str:
    """Return the reason why the mailing cannot be sent, or an empty string if it can."""
    if mailing.sent_at:
        moment = timezone.localtime(mailing.sent_at)
        return _("This email was sent already, on %(day)s.") % {"day": short_date(moment)}
    if not recipients:
        return _("Nobody would get it: choose other members or representatives.")
    return ""


def send(mailing: Mailing, by: User, shown: str | None = None) -> int:
    """Lock the mailing, queue it for all its recipients, mark it as sent, and return the number of recipients.

    Raise MailingRefused if it was already sent or has no recipients. `shown` is the checksum of the preview that the
    user saw (see `seen`). If it is given and the emails or recipients have changed since, MailingRefused is raised too.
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
    """Queue the mailing for exactly these people, without checking whether it may be sent, and mark it as sent.

    Nobody gets two emails with the same `key`, which defaults to one key for the whole mailing. The caller provides the
    transaction.
    """
    _queue(mailing, _in_languages_of(mailing, people), key=key)
    mailing.sent_at = timezone.now()
    mailing.sent_by = by
    mailing.save(update_fields=["sent_at", "sent_by"])


def send_test(mailing: Mailing, to: User) -> None:
    """Queue a test of the mailing for one staff member, in each language that it has."""
    for language in mailing.languages:
        key = f"{mailing.topic}:test:{language}:{timezone.now().isoformat()}"
        _queue(mailing, [Recipient(to.email, language, str(to))], key=key, kind=TEST)


def new_mailing(members: QuerySet[Member], author: User, **fields: str) -> Mailing:
    """Create a draft mailing to these members. `fields` are its other model fields."""
    mailing = Mailing.objects.create(author=author, **fields)
    mailing.members.set(members)
    return mailing
