"""What is said to those who have registered: one email to an address, however many people it has named. The caller
holds the post.

The outbox keeps a person's emails in their order. Where a new email says all that still matters of an earlier one, the
earlier one is recalled here; otherwise both are sent.
"""

from collections.abc import Collection, Iterable
from functools import partial
from typing import Any
from uuid import uuid4

from django.utils import timezone, translation
from django.utils.functional import lazy
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from cluster_portal.mail.models import LETTER, REMINDER, OutgoingMail, OutgoingMailQuerySet
from cluster_portal.mail.outbox import AttachedFile, Recipient, queue_mails
from news.emails import UNCONFIRMED_REGISTRATION
from news.events.calendar import CANCELLED, CONFIRMED, for_attendee
from news.events.outsiders import addresses_of_outsiders
from news.models import Post, Registration
from news.respondents import Respondent

# What a cancellation does not replace. An earlier one names another person, or takes the entry out of the calendar.
_NEVER_REPLACED = [LETTER, "registration_cancelled", "place_withdrawn"]


def key_of(post: Post) -> str:
    """The series of these emails, with which their keys begin too. Announcements have the post's topic as theirs."""
    return f"event:{post.pk}"


def mails_to_registered(post: Post) -> OutgoingMailQuerySet:
    return OutgoingMail.objects.filter(series=key_of(post))


def ask_to_confirm(post: Post, person: Respondent, language: str) -> None:
    """To whoever owns the address. The name that was typed is in the link alone: strangers put no words into our
    emails.
    """
    queue_mails(
        key=f"{UNCONFIRMED_REGISTRATION}:{uuid4()}",
        recipients=[Recipient(person.email, language)],
        template="news/emails/confirm_registration",
        context={"post": post, "link": person.link(post)},
        topic=UNCONFIRMED_REGISTRATION,
        confidential=True,
    )


def by_address(rows: Iterable[Registration]) -> dict[str, list[Registration]]:
    """Without those whose address is not known."""
    found: dict[str, list[Registration]] = {}
    for row in rows:
        found.setdefault(row.email, []).append(row)
    found.pop("", None)
    return found


def tell(post: Post, kind: str, addresses: Collection[str], entry: str = "", key: str = "", **context: Any) -> None:
    """Each gets their own link, and the people whom they have named. `entry`: the status of the calendar's entry that
    is attached.
    """
    people = by_address(post.registrations.filter(email__in={*addresses} - addresses_of_outsiders(post)))
    if not people:
        return
    if entry:
        post.raise_sequence()  # whoever cancels and comes back needs a higher one too
    queue_mails(
        key=key or f"{key_of(post)}:{kind}:{uuid4()}",
        recipients=[
            Recipient(address, rows[-1].language, alone={"people": rows, "link": Respondent(address).link(post)})
            for address, rows in people.items()
        ],
        template=f"news/emails/{kind}",
        context={"post": post, "has_entry": bool(entry), **context},
        topic=post.topic,
        series=key_of(post),
        kind=REMINDER if kind == "event_reminder" else kind,
        confidential=True,
        attach=partial(attached, post, entry) if entry else None,
    )


def attached(post: Post, status: str, language: str) -> AttachedFile:
    with translation.override(language):
        return AttachedFile(pgettext("file name", "event") + ".ics", for_attendee(post, status))


def with_a_place(post: Post) -> set[str]:
    return {row.email for row in post.registrations.listed() if row.has_place}


def tell_all(post: Post, kind: str, entry: str, **context: Any) -> None:
    """Those who have a place get the entry, those who wait the words alone."""
    mails_to_registered(post).filter(kind=REMINDER).recall()
    holders = with_a_place(post)
    everybody = set(post.registrations.listed().values_list("email", flat=True))
    tell(post, kind, holders, entry, **context)
    tell(post, kind, everybody - holders, **context)


def registered(post: Post, rows: list[Registration]) -> None:
    """Confirm these registrations, which all have the same address."""
    if any(row.has_place for row in rows):
        tell(post, "registered", [rows[0].email], CONFIRMED)
    else:
        tell(post, "waiting", [rows[0].email], _missed_entry(post, rows[0].email))


def _missed_entry(post: Post, address: str) -> str:
    """The entry for an email that usually has none, if the address has a place and an email with its entry failed.

    That one cannot be sent again after this one, and the entry has the link to join.
    """
    trouble = [OutgoingMail.Status.FAILED, OutgoingMail.Status.UNCERTAIN]
    missed = mails_to_registered(post).filter(to=address, status__in=trouble, content__file__isnull=False)
    return CONFIRMED if missed.exists() and address in with_a_place(post) else ""


def moved_up(post: Post, rows: list[Registration]) -> None:
    addresses = {row.email for row in rows}
    mails_to_registered(post).filter(to__in=addresses, kind="waiting").recall()
    tell(post, "moved_up", addresses, CONFIRMED, moved_up=rows)


def registration_cancelled(post: Post, row: Registration) -> None:
    """`row` is as it was. The entry leaves the calendar with the last place that the address had."""
    was_last = row.status == Registration.State.COMING and row.email not in with_a_place(post)
    if not post.registrations.active().filter(email=row.email).exists():
        mails_to_registered(post).filter(to=row.email).exclude(kind__in=_NEVER_REPLACED).recall()
    entry = CANCELLED if was_last else _missed_entry(post, row.email)
    tell(post, "registration_cancelled", [row.email], entry, name=row.name)


def places_withdrawn(post: Post, rows: list[Registration]) -> None:
    """Tell those who are out, so that they do not come in vain. `rows` are as they were before they were cancelled."""
    for address, theirs in by_address(rows).items():
        entry = CANCELLED if any(row.has_place for row in theirs) else ""
        tell(post, "place_withdrawn", [address], entry, names=", ".join(row.name for row in theirs))


def reminder(post: Post, addresses: set[str]) -> None:
    """Once for each day on which the event was to begin."""
    key = f"{key_of(post)}:reminder:{timezone.localdate(post.starts_at)}"
    reminded = OutgoingMail.objects.filter(occasion=key).values_list("to", flat=True)
    tell(post, "event_reminder", addresses.difference(reminded), key=key)


def differences(before: Post, post: Post) -> list[str]:
    """What people who come must know of a change, a sentence each, in the current language."""
    found = []
    if before.when != post.when:
        found.append(_("The time has changed. It was: %(before)s") % {"before": before.when})
    if before.address != post.address:
        found.append(_("The venue has changed. It was: %(before)s") % {"before": before.venue or _("Online")})
    if post.online_url != before.online_url:
        found.append(_link_change(before, post))
    return found


def _link_change(before: Post, post: Post) -> str:
    if not before.online_url:
        return _("The link to join online is now available.")
    if not post.online_url:
        return _("The earlier link to join online is no longer valid.")
    return _("The link to join online has changed.")


def event_changed(post: Post, before: Post) -> list[Registration]:
    """Tell everybody whom the change concerns, and return them. A new link alone is no news to those who wait."""
    changes = lazy(lambda: "\n".join(differences(before, post)), str)()  # in each recipient's language
    concerned = list(post.registrations.listed())
    if before.when == post.when and before.address == post.address:
        mails_to_registered(post).filter(kind=REMINDER).recall()
        tell(post, "event_changed", with_a_place(post), CONFIRMED, changes=changes)
        return [row for row in concerned if row.has_place]
    tell_all(post, "event_changed", CONFIRMED, changes=changes)
    return concerned


def event_cancelled(post: Post, reason: str) -> None:
    mails_to_registered(post).exclude(kind__in=_NEVER_REPLACED).recall()
    tell_all(post, "event_cancelled", CANCELLED, reason=reason)
