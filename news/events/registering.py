"""Taking, waiting for and giving up places. Each verb locks the post, reads it again, and queues its emails in one
transaction: so no place is given twice, and nobody waits while one is free.
"""

from collections.abc import Sequence
from datetime import datetime, time, timedelta

from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_for_share
from cluster_portal.desk.steps import StepRefused
from members.people.represented import represented_by, was_removed
from news.emails import recall, renew_invitations
from news.events import emails
from news.events.namesakes import find_namesake, is_same_name, is_same_organisation, without_repeats
from news.events.outsiders import registrations_of_outsiders
from news.models import Post, Registration
from news.models.registration import RegistrationQuerySet
from news.respondents import Respondent

State = Registration.State
NAMES_MAX = 10  # that one address registers for one event
REMINDED_FROM = time(9)  # on the day before


class RegistrationRefused(StepRefused):
    """Nothing was changed; the message is for the person, at the desk too."""


def locked(key: int) -> Post:
    return Post.objects.select_for_update().get(pk=key)


def why_closed(post: Post) -> str:
    """Why nobody may register now; empty while people may."""
    if post.cancelled_at:
        return _("This event has been cancelled.")
    if post.is_over:
        return _("This event is over.")
    return "" if post.is_open else _("Registration has closed.")


def obstacle(post: Post, person: Respondent) -> str:
    """Why this person may not register anybody now; empty where they may."""
    only_members = _(
        "This event is for members only, and %(address)s is not the address of a member’s representative. Ask your "
        "organisation’s representative or the coordinator to register you."
    )
    return why_closed(post) or ("" if person.may_come(post) else only_members % {"address": person.email})


@transaction.atomic
def register(
    post: Post, person: Respondent, names: Sequence[str], language: str, organisation: str = ""
) -> list[Registration]:
    """Give these people places, or put them on the waiting list. Returns the new registrations.

    Somebody who is on the list already keeps that registration and gets no second one. Raises RegistrationRefused.
    """
    lock_for_share(represented_by(person.email))  # before the post, in the order in which a loss of access locks them
    post = locked(post.pk)
    if post.is_hidden or not post.is_event:
        raise RegistrationRefused(_("This event is no longer announced."))
    if why := obstacle(post, person):
        raise RegistrationRefused(why)

    member = person.member()
    members = set(represented_by(person.email).values_list("pk", flat=True))
    new = []
    taken_over = []
    for name in without_repeats(names):
        row = Registration(name=name, email=person.email, language=language, member=member)
        if member is None:
            row.organisation = organisation
        known = find_namesake(post, row, members)
        if known is None:
            new.append(row)
        elif _may_take_over(person, members, row, known) and known not in taken_over:
            taken_over.append(known)

    added = len(new) + len(taken_over)
    if added and added + post.registrations.active().filter(email=person.email).count() > NAMES_MAX:
        words = _("One address can register at most %(count)d people. For more, write to the coordinator.")
        raise RegistrationRefused(words % {"count": NAMES_MAX})

    for row in taken_over:
        row.email = person.email
        row.language = language
        row.member = row.member or member
        row.save(update_fields=["email", "language", "member"])
    if taken_over:
        emails.registered(post, taken_over)
    return enter(post, new) if new else []


def _may_take_over(person: Respondent, members: set[int], typed: Registration, known: Registration) -> bool:
    """Whether a registration that somebody else made moves to this person's address, so that its emails reach them.

    One without an address moves to whoever names its organisation. One with an address moves only to a member's
    representative or contact person of that name.
    """
    if known.email == person.email:
        return False
    if known.email:
        return bool(members) and is_same_name(person.known_name(), known.name)
    return known.member_id in members or not known.comes_from or is_same_organisation(typed, known)


@transaction.atomic
def add_by_hand(post: Post, row: Registration) -> Registration:
    """The coordinator may register anybody, after the last day too. Raises RegistrationRefused."""
    post = locked(post.pk)
    if find_namesake(post, row):
        raise RegistrationRefused(_("%(name)s is on the list already.") % {"name": row})
    if row.member and not post.admits_guests and was_removed(row.email, row.member):
        # In the member's name the registration would be cancelled again, so the person comes as a guest.
        row.organisation = row.member.name
        row.member = None
    return enter(post, [row])[0]


def enter(post: Post, rows: list[Registration]) -> list[Registration]:
    """People of one address get the free places, and the rest wait; once the event has begun, they are present."""
    has_begun, free = post.has_begun, post.free_places()
    for turn, row in enumerate(rows):
        status = State.COMING if free is None or turn < free else State.WAITING
        row.post, row.status, row.attended = post, State.WALK_IN if has_begun else status, has_begun
        row.changed_at = timezone.now()
        row.save()
    # Somebody who is added while an online event is under way still needs its link.
    if not has_begun or (post.online_url and not post.is_over):
        emails.registered(post, rows)
    return rows


def in_line(post: Post) -> RegistrationQuerySet:
    """Those on the waiting list who can be given a place, in their order."""
    return post.registrations.waiting().exclude(pk__in=[row.pk for row in registrations_of_outsiders(post)])


def fill_places(post: Post) -> list[Registration]:
    """Give the free places to those who have waited longest, and tell them; returns them. The caller holds the post."""
    next_ones = list(in_line(post)[: post.free_places()]) if post.is_ahead else []
    set_status(next_ones, State.COMING)
    emails.moved_up(post, next_ones)
    return next_ones


def set_status(rows: Sequence[Registration], status: str) -> None:
    """Whoever cancels was not there, though somebody may have ticked them that morning."""
    absent = {"attended": False} if status == State.CANCELLED else {}
    Registration.objects.filter(pk__in=[row.pk for row in rows]).update(
        status=status, changed_at=timezone.now(), **absent
    )


def give_extra_place(post: Post, row: Registration) -> None:
    """One more place, for somebody who waits, out of turn: a speaker, say. The caller holds the post."""
    post.places = post.registrations.coming().count() + 1
    post.save()
    set_status([row], State.COMING)
    emails.moved_up(post, [row])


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


def changed(post: Post, before: Post) -> tuple[list[Registration], list[Registration]]:
    """After the coordinator has saved the event, which was as `before`. Returns whom another time or venue concerns,
    and who has got a place; they are emailed. The caller holds the post.
    """
    post.raise_sequence()
    concerned = []
    if before.is_event and not (post.cancelled_at or post.is_over):
        differences = emails.differences(before, post)
        if differences or before.terms != post.terms:
            renew_invitations(post)
        if differences:
            concerned = emails.event_changed(post, before)
    return concerned, fill_places(post)


@transaction.atomic
def call_off(post: Post, reason: str) -> None:
    """Cancel the event for good. Its page stays and says so; the registrations stay as a record."""
    post = locked(post.pk)
    post.cancelled_at = timezone.now()
    post.save()
    post.raise_sequence()
    recall(post)
    emails.event_cancelled(post, reason)


def remind() -> None:
    """Remind those who have a place, from the morning of the day before; not those who were given it since that day
    began.
    """
    now = timezone.now()
    for event in Post.objects.live().upcoming().filter(starts_at__range=(now, now + timedelta(days=2))):
        with transaction.atomic():
            post = locked(event.pk)
            morning = datetime.combine(
                timezone.localdate(post.starts_at) - timedelta(days=1), REMINDED_FROM, timezone.get_current_timezone()
            )
            if post.is_ahead and morning <= now:
                earlier = post.registrations.coming().filter(changed_at__date__lt=morning.date())
                emails.reminder(post, {row.email for row in earlier})


def locked_for(rows: QuerySet[Registration]) -> list[Post]:
    """The posts of these registrations, always locked in the same order."""
    return list(Post.objects.select_for_update().filter(pk__in=rows.values("post")).order_by("pk"))


@transaction.atomic
def erase(rows: QuerySet[Registration]) -> int:
    """Forget who these were; returns how many. Places at events that lie ahead go to the next; the report's figures
    stay.
    """
    count = 0
    for post in locked_for(rows):
        if post.is_ahead:
            set_status(list(rows.filter(post=post)), State.CANCELLED)
        count += rows.filter(post=post).update(name="", email="", organisation="")
        fill_places(post)
    return count


@transaction.atomic
def change_address(old: str, new: str) -> None:
    """Registrations follow their person; one that the new address has made as well is not needed twice."""
    rows = Registration.objects.filter(email=old.lower()).exclude(email=new.lower())
    for post in locked_for(rows):
        known = post.registrations.listed().filter(email=new.lower()).values_list("name", flat=True)
        twice = [row for row in rows.filter(post=post) if any(is_same_name(row.name, name) for name in known)]
        set_status(twice, State.CANCELLED)
        rows.filter(post=post).update(email=new.lower())
        fill_places(post)
