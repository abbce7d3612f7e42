"""Taking, waiting for and giving up places. Each verb locks the post, reads it again, and queues its emails in one transaction:
so no place is given twice, and nobody waits while one is free.
"""

from collections.abc import Sequence
from datetime import datetime, time, timedelta

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from members.models import Member
from news.emails import recall
from news.events import emails
from news.events.people import Registrant
from news.models import Post, Registration

State = Registration.State
NAMES_MAX = 10  # that one address registers for one event
REMINDED_FROM = time(9)  # on the day before


class RegistrationRefused(Exception):
    """Nothing was changed; the message is for the person."""


def locked(key: int) -> Post:
    return Post.objects.select_for_update().get(pk=key)


def why_closed(post: Post) -> str:
    """Why nobody may register now; empty while people may."""
    if post.cancelled_at:
        return _("This event has been cancelled.")
    if post.is_over:
        return _("This event is over.")
    return "" if post.is_open else _("Registration has closed.")


def obstacle(post: Post, person: Registrant) -> str:
    """Why this person may not register anybody now; empty where they may."""
    only_members = _(
        "This event is for members only, and %(address)s is not the address of a member’s representative. Ask your "
        "organisation’s representative or the coordinator to register you."
    )
    return why_closed(post) or ("" if person.may_come(post) else only_members % {"address": person.email})


@transaction.atomic
def register(
    post: Post, person: Registrant, names: Sequence[str], language: str, organisation: str = ""
) -> list[Registration]:
    """Give these people places, or put them on the waiting list; returns those who are new. Raises RegistrationRefused."""
    post = locked(post.pk)
    if post.is_hidden or not post.is_event:
        raise RegistrationRefused(_("This event is no longer announced."))
    if why := obstacle(post, person):
        raise RegistrationRefused(why)
    names = not_listed(post, person, names)
    if names and len(names) + post.registrations.active().filter(email=person.email).count() > NAMES_MAX:
        words = _("One address can register at most %(count)d people. For more, write to the coordinator.")
        raise RegistrationRefused(words % {"count": NAMES_MAX})
    return enter(post, person, names, language, organisation)


@transaction.atomic
def add_by_hand(post: Post, person: Registrant, language: str, organisation: str = "") -> Registration:
    """The coordinator may register anybody, after the last day too. Raises RegistrationRefused."""
    post = locked(post.pk)
    if not not_listed(post, person, [person.name]):
        raise RegistrationRefused(_("%(name)s is on the list already.") % {"name": person.name})
    return enter(post, person, [person.name], language, organisation)[0]


def not_listed(post: Post, person: Registrant, names: Sequence[str]) -> list[str]:
    """The names that this address has not registered yet, each once."""
    known = {row.name.casefold() for row in post.registrations.listed().filter(email=person.email)}
    return list({name.casefold(): name for name in names if name.casefold() not in known}.values())


def enter(post: Post, person: Registrant, names: list[str], language: str, organisation: str) -> list[Registration]:
    """At the end of the waiting list, from which the free places are filled; once the event has begun, as present."""
    if not names:
        return []
    named = Member.objects.public().called(organisation).first() if organisation else None
    member = named or (None if organisation else person.member())
    rows = Registration.objects.bulk_create(
        Registration(
            post=post, name=name, email=person.email, language=language, member=member, organisation="" if member else organisation,
            status=State.WALK_IN if post.has_begun else State.WAITING, attended=post.has_begun,
        )
        for name in names
    )  # fmt: skip
    if not post.has_begun:
        fill_places(post, but_for=person.email)
        emails.registered(post, person.email, names)
    return list(post.registrations.filter(pk__in=[row.pk for row in rows]))


def fill_places(post: Post, but_for: str = "") -> None:
    """Give the free places to those who have waited longest, and tell them, `but_for` one address. The caller holds the post."""
    if not post.is_ahead:
        return
    next_ones = list(post.registrations.waiting()[: post.free_places()])
    set_status(next_ones, State.COMING)
    emails.moved_up(post, {row.email for row in next_ones} - {but_for})


def set_status(rows: Sequence[Registration], status: str) -> None:
    Registration.objects.filter(pk__in=[row.pk for row in rows]).update(status=status, changed_at=timezone.now())


@transaction.atomic
def cancel(post: Post, key: int) -> None:
    """Give a place up, to the next who waits; done twice, it changes nothing. Raises RegistrationRefused."""
    post = locked(post.pk)
    if not post.is_ahead:
        raise RegistrationRefused(
            _("The event has started or was cancelled, so registrations can no longer be changed.")
        )
    if row := post.registrations.active().filter(pk=key).first():
        set_status([row], State.CANCELLED)
        fill_places(post)
        emails.registration_cancelled(post, row)


def changed(post: Post, before: Post) -> int:
    """After the coordinator has saved the event, which was as `before`: another time or place is told, and more places are filled.
    Returns how many addresses are told of the change. The caller holds the post.
    """
    post.raise_sequence()
    is_news = before.is_event and emails.differences(before, post) and not (post.cancelled_at or post.is_over)
    count = emails.event_changed(post, before) if is_news else 0
    fill_places(post)
    return count


@transaction.atomic
def call_off(post: Post, reason: str) -> None:
    """Cancel the event for good. Its page stays and says so; the registrations stay as a record."""
    post = locked(post.pk)
    post.cancelled_at, post.sequence = timezone.now(), post.sequence + 1
    post.save()
    recall(post)
    emails.event_cancelled(post, reason)


def remind() -> None:
    """Remind those who have a place, from the morning of the day before; not those who were given it since that day began."""
    now = timezone.now()
    for event in Post.objects.published().upcoming().filter(starts_at__range=(now, now + timedelta(days=2))):
        with transaction.atomic():
            post = locked(event.pk)
            morning = datetime.combine(
                timezone.localdate(post.starts_at) - timedelta(days=1), REMINDED_FROM, timezone.get_current_timezone()
            )
            if post.is_ahead and morning <= now:
                earlier = post.registrations.coming().filter(changed_at__date__lt=morning.date())
                emails.reminder(post, {row.email for row in earlier})


@transaction.atomic
def erase(rows: QuerySet[Registration]) -> int:
    """Forget who these were; returns how many. Places at events that lie ahead go to the next; the report's figures stay."""
    posts = [locked(key) for key in sorted({*rows.values_list("post", flat=True)})]
    for post in posts:
        if post.is_ahead:
            set_status(list(rows.filter(post=post)), State.CANCELLED)
    count = rows.update(name="", email="", organisation="")
    for post in posts:
        fill_places(post)
    return count
