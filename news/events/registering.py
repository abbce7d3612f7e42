"""Registering for an event, joining its waiting list and cancelling.

Every change is made under the post's row lock and queues its emails in the same transaction. So no place is given
twice, and nobody waits while a place is free.
"""

from collections.abc import Collection, Sequence
from itertools import product

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_for_share
from cluster_portal.desk.steps import StepRefused
from members.models import User
from members.people.represented import members_of_address, members_represented_by, was_removed
from news.events import emails
from news.events.namesakes import deduplicate_names, find_duplicate_registration, is_same_name, is_same_organisation
from news.events.outsiders import registrations_of_outsiders
from news.mail.emails import cancel_unsent_announcements, requeue_invitations_if_edited, requeue_unsent_invitations
from news.models import Post, Registration
from news.models.questions import Replies
from news.models.registration import RegistrationQuerySet
from news.newsletter.posts import recall_newsletters_with
from news.respondents import Respondent

State = Registration.State
# One email address may register at most this many people for an event.
NAMES_MAX = 10


class RegistrationRefused(StepRefused):
    """The registration was not changed. The message is shown to the user, on the public site or at the desk."""


def lock_post(key: int) -> Post:
    """Lock the post with this primary key and return it as it is now stored."""
    return Post.objects.select_for_update().get(pk=key)


def why_closed(post: Post) -> str:
    """Return why nobody can register for the event at present, or an empty string if people can."""
    if post.cancelled_at:
        return _("This event has been cancelled.")
    if post.is_over:
        return _("This event is over.")
    if not post.is_open:
        return _("Registration has closed.")
    return ""


def why_cannot_register(post: Post, address: str, *, has_member: bool) -> str:
    """Return why the address cannot register anybody for the event, or an empty string if it can."""
    if reason := why_closed(post):
        return reason
    if post.admits_guests or has_member:
        return ""
    only_members = _(
        "This event is for members only, and %(address)s is not the address of an active member’s representative. "
        "Ask your organisation’s representative or the coordinator to register you."
    )
    return only_members % {"address": address}


@transaction.atomic
def register(
    post: Post,
    person: Respondent,
    names: Sequence[str],
    language: str,
    organisation: str = "",
    *,
    member_pk: int | None = None,
    account: User | None = None,
    replies: Replies | None = None,
) -> list[Registration]:
    """Give the named people places, or put them on the waiting list, and return the new registrations.

    `person` is the one who registers them, and is emailed a confirmation in `language`. `organisation` is stored only
    if `person` acts for no member. If they act for several, `member_pk` says for which one the people come.
    Pass their `account` if they are logged in. `replies` are one person's answers to the questions that `post` has.

    Somebody who is already on the list gets no second registration. Their existing one may move to `person`'s email
    address, for example if it had none, and is not returned. Its answers are then replaced, so that `person` cannot
    read what somebody else has written.

    Raises RegistrationRefused if registration is closed, `person` may not register, or the email address would have
    more than `NAMES_MAX` registrations, or if `replies` cannot be saved.
    """
    # Lock the account, the members and the post. A loss of access locks them in this order, so the two cannot deadlock.
    if account:
        lock_for_share(User.objects.filter(pk=account.pk))
    lock_for_share(members_represented_by(person.email))
    shown_questions = post.questions
    post = lock_post(post.pk)
    if post.is_hidden or not post.is_event:
        raise RegistrationRefused(_("This event is no longer announced."))
    represented = members_of_address(person.email)
    members = {member.pk: member for member in represented.active}
    if why := why_cannot_register(post, person.email, has_member=bool(members)):
        raise RegistrationRefused(why)
    if replies and post.questions != shown_questions:
        raise RegistrationRefused(_("This page was out of date, so nothing was done. Check it and try again."))
    if member_pk and member_pk not in members:
        raise RegistrationRefused(_("Choose the organisation."))

    member = members[member_pk] if member_pk else represented.preferred()
    new = []
    taken_over = []
    for name in deduplicate_names(names):
        row = Registration(name=name, email=person.email, account=account, language=language, member=member)
        row.replies = replies or {}
        if member is None:
            row.organisation = organisation
        known = find_duplicate_registration(post, row, members)
        if known is None:
            new.append(row)
        elif _may_take_over_registration(person, members, row, known) and known not in taken_over:
            if not known.replies.keys() <= row.replies.keys():
                message = _(
                    "%(name)s is on the list already, with answers that would be lost. Answer every question to replace"
                    " them, or leave the registration as it is."
                )
                raise RegistrationRefused(message % {"name": name})
            taken_over.append(known)
        # Only one's own answers are compared, to let a double press pass. Anybody else's could be guessed that way.
        elif replies and (known.email != person.email or known.replies != replies):
            message = _(
                "%(name)s is on the list already, so these answers were not saved. Whoever made that registration can"
                " change its answers. To register a namesake, add a middle name or an initial."
            )
            raise RegistrationRefused(message % {"name": name})

    added = len(new) + len(taken_over)
    if added and added + post.registrations.active().filter(email=person.email).count() > NAMES_MAX:
        message = _("One address can register at most %(count)d people. For more, write to the coordinator.")
        raise RegistrationRefused(message % {"count": NAMES_MAX})

    for row in taken_over:
        row.email = person.email
        row.account = account
        row.language = language
        row.member = row.member or member
        row.replies = replies or {}
        row.save(update_fields=["email", "account", "language", "member", "replies"])
    if taken_over:
        _take_back_refusals(post, taken_over)
        emails.notify_of_registration(post, taken_over)
    if not new:
        return []
    return _save_and_confirm_registrations(post, new)


def _may_take_over_registration(
    person: Respondent, members: Collection[int], typed: Registration, known: Registration
) -> bool:
    """Return whether the existing registration `known` should move to this person's email address.

    Moving it makes the event's emails reach them. `typed` is the registration that they have just entered, and
    `members` are the primary keys of the members that they represent.

    Whoever has a registration can cancel it, and anybody can type a name and a firm, so it never moves to a guest. One
    without an email address moves to the people of the member that it names. Any other moves only to a member's
    representative or contact person of the same name.
    """
    if known.email == person.email or not members:
        return False
    if known.email or not known.comes_from:
        return is_same_name(person.known_name(), known.name)
    return known.member_id in members or is_same_organisation(typed, known)


@transaction.atomic
def add_by_hand(post: Post, row: Registration, *, is_here: bool = False) -> Registration:
    """Save and return a registration that the coordinator has entered, even after the deadline.

    `_save_and_confirm_registrations` decides on the place, the attendance and the email. At an event without guests, a
    person who was removed from the chosen member is saved without that member.

    Raises RegistrationRefused if the person is already on the list.
    """
    post = lock_post(post.pk)
    if find_duplicate_registration(post, row):
        raise RegistrationRefused(_("%(name)s is on the list already.") % {"name": row})
    if row.member and not post.admits_guests and was_removed(row.email, row.member):
        # In the member's name the registration would be cancelled again, so the person comes as a guest.
        row.organisation = row.member.name
        row.member = None
    return _save_and_confirm_registrations(post, [row], are_here=is_here)[0]


def _save_and_confirm_registrations(
    post: Post, rows: list[Registration], *, are_here: bool = False
) -> list[Registration]:
    """Save and return new registrations that share one email address, and email it a confirmation.

    They get the free places in order, and the rest join the waiting list. People who `are_here` before the start are
    also marked as present, with or without a place, and get no email. Once the event has begun, all are saved as
    walk-ins and marked as present. The caller must hold the post's row lock.
    """
    has_begun = post.has_begun
    are_present = are_here or has_begun
    free = post.free_places()
    for turn, row in enumerate(rows):
        if has_begun:
            row.status = State.WALK_IN
        elif free is None or turn < free:
            row.status = State.COMING
        else:
            row.status = State.WAITING
        row.post = post
        row.attended = are_present
        row.changed_at = timezone.now()
        row.save()
    _take_back_refusals(post, rows)
    # Somebody who is added while an online event is under way still needs its link.
    if not are_present or (has_begun and post.online_url and not post.is_over):
        emails.notify_of_registration(post, rows)
    return rows


def _take_back_refusals(post: Post, rows: list[Registration]) -> None:
    post.answers.filter(member__in=[row.member_id for row in rows if row.member_id]).delete()


def eligible_waiting_list(post: Post) -> RegistrationQuerySet:
    """Return the event's waiting list in order, without people who no longer represent an active member.

    If the event admits guests, nobody is left out.
    """
    outsiders = registrations_of_outsiders(post, Q(status=State.WAITING))
    return post.registrations.waiting().exclude(pk__in=[row.pk for row in outsiders])


def fill_places_from_waiting_list(post: Post) -> list[Registration]:
    """Give the free places to the people who have waited longest, email them, and return their registrations.

    No place is given if the event has started or was cancelled. The caller must hold the post's row lock.

    Nobody has to accept the place, because an offer would block it for as long as it stays unread.
    """
    next_ones = []
    if post.is_ahead:
        next_ones = list(eligible_waiting_list(post)[: post.free_places()])
    set_status(next_ones, State.COMING)
    emails.notify_moved_off_waiting_list(post, next_ones)
    return next_ones


def set_status(rows: Sequence[Registration], status: str) -> None:
    """Store a new status for these registrations, without emailing anybody.

    Cancelling also clears `attended` and erases the answers. The instances in `rows` are not updated.
    """
    values: dict[str, object] = {"status": status, "changed_at": timezone.now()}
    if status == State.CANCELLED:
        # A person who cancels did not attend, even if somebody ticked their name that morning.
        values["attended"] = False
        values["replies"] = {}
    Registration.objects.filter(pk__in=[row.pk for row in rows]).update(**values)


def give_extra_place(post: Post, row: Registration) -> None:
    """Add a place to the event, give it to a waiting person out of turn (such as a speaker), and email them.

    The caller must hold the post's row lock.
    """
    post.places = post.registrations.coming().count() + 1
    post.save()
    set_status([row], State.COMING)
    emails.notify_moved_off_waiting_list(post, [row])


@transaction.atomic
def cancel(post: Post, key: int) -> None:
    """Cancel the registration with the primary key `key`, and give its place to the next person waiting.

    Both people are emailed. Cancelling twice changes nothing. Raises RegistrationRefused if the event has started or
    was cancelled.
    """
    post = lock_post(post.pk)
    if not post.is_ahead:
        raise RegistrationRefused(
            _("The event has started or was cancelled, so registrations can no longer be changed.")
        )
    if row := post.registrations.active().filter(pk=key).first():
        set_status([row], State.CANCELLED)
        fill_places_from_waiting_list(post)
        emails.notify_registration_cancelled(post, row)


def notify_and_refill_after_edit(post: Post, before: Post) -> tuple[list[Registration], list[Registration]]:
    """Email the people whom an edit of the event affects, and fill any places that it added.

    Unsent invitations are replaced if their details have changed, and newsletters with the old time or venue are
    cancelled. `before` is the post as it was before the edit.

    Returns two lists of registrations: those that were notified of a new time, venue or link, and those that got a
    place. The caller must hold the post's row lock.
    """
    post.raise_sequence()
    emails.update_unsent_confirmation_links(post)
    concerned = []
    if not (post.cancelled_at or post.is_over):
        differences = emails.describe_event_changes(before, post)
        if differences or before.terms != post.terms or before.invited_area_id != post.invited_area_id:
            requeue_unsent_invitations(post)
        else:
            requeue_invitations_if_edited(post, before)
        if (before.when, before.address) != (post.when, post.address):
            recall_newsletters_with(before)
        if differences:
            concerned = emails.notify_event_changed(post, before)
    return concerned, fill_places_from_waiting_list(post)


@transaction.atomic
def call_off(post: Post, reason: str) -> None:
    """Cancel the event for good, email `reason` to the registered people, and cancel the unsent announcements.

    The event's page and its registrations remain.
    """
    post = lock_post(post.pk)
    post.cancelled_at = timezone.now()
    post.save()
    post.raise_sequence()
    cancel_unsent_announcements(post)
    recall_newsletters_with(post)
    emails.notify_event_cancelled(post, reason)


def lock_posts_of_registrations(rows: QuerySet[Registration]) -> list[Post]:
    """Lock and return the posts of these registrations, in the order of their primary keys to avoid deadlocks."""
    return list(Post.objects.select_for_update().filter(pk__in=rows.values("post")).order_by("pk"))


@transaction.atomic
def anonymise_registrations(rows: QuerySet[Registration]) -> int:
    """Clear the personal data of these registrations and return their number.

    Their places at coming events go to the waiting list. The rows remain, so the report's figures do not change.
    """
    count = 0
    for post in lock_posts_of_registrations(rows):
        if post.is_ahead:
            set_status(list(rows.filter(post=post)), State.CANCELLED)
        count += rows.filter(post=post).update(name="", email="", account=None, organisation="", replies={})
        fill_places_from_waiting_list(post)
    return count


@transaction.atomic
def move_registrations_to_address(rows: QuerySet[Registration], new: str) -> None:
    """Move these registrations to the email address `new`.

    If `new` has already registered the same name for an event, the person keeps the registration that has an attendance
    or a place, or else the earlier one. The other is cancelled, and its place goes to the waiting list. Its
    answers fill the gaps in the one that stays.
    """
    rows = rows.exclude(email=new.lower())
    for post in lock_posts_of_registrations(rows):
        known = post.registrations.listed().filter(email=new.lower())
        for row, other in product(rows.filter(post=post).exclude(status=State.CANCELLED), known):
            if is_same_name(row.name, other.name):
                worse, better = sorted((row, other), key=lambda one: (one.attended, one.has_place, -one.pk))
                post.registrations.listed().filter(pk=better.pk).update(replies=worse.replies | better.replies)
                set_status([worse], State.CANCELLED)
        rows.filter(post=post).update(email=new.lower())
        fill_places_from_waiting_list(post)
