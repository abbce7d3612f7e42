"""Freeing the places of people who lose access, at coming events that admit no guests."""

from dataclasses import dataclass, field

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_table
from members.models import Member
from members.people.access import AccessLoss, access_loss_for_membership
from members.people.represented import members_represented_by
from news.events import emails, registering
from news.events.namesakes import is_same_name
from news.events.outsiders import registrations_of_outsiders
from news.events.privacy import colleague_registrations_by_event, describe_remaining_colleagues
from news.models import Post, Registration
from news.respondents import Respondent


@dataclass
class _RegistrationChanges:
    """The registrations for one event, grouped by what happens to them when somebody loses access."""

    # These are cancelled.
    freed: list[Registration] = field(default_factory=list)
    # These are in the removed person's name, but were made by a colleague or the coordinator. They are cancelled too.
    made_by_others: list[Registration] = field(default_factory=list)
    # The removed person made these for colleagues. They stay, without that person's email address.
    colleagues: list[Registration] = field(default_factory=list)
    # These were made from an email address that also has access for a second member. They move to that member.
    moved: dict[Registration, Member] = field(default_factory=dict)


def describe_affected_registrations(loss: AccessLoss) -> list[str]:
    """Return sentences that say which event registrations will be cancelled, and which will stay.

    `loss` describes a person's removal from a member, or the end of a whole membership.
    """
    freed = _(
        "These registrations for “%(title)s” are cancelled for good, and any places go to the waiting list: %(names)s."
    )
    moved = _(
        "These registrations for “%(title)s” stay, and count for another member that the person who made them acts"
        " for: %(names)s. Cancel any that should not stay."
    )
    sentences = []
    for post, outcome in _plan_registration_changes(loss).items():
        if rows := outcome.freed + outcome.made_by_others:
            sentences.append(freed % {"title": post.title, "names": ", ".join(map(str, rows))})
        if outcome.colleagues:
            sentences.append(describe_remaining_colleagues(post, outcome.colleagues))
        # A person's removal is also previewed to colleagues, who need not learn of that person's other roles.
        if outcome.moved and loss.is_whole_membership:
            names = ", ".join(f"{row} ({member})" for row, member in outcome.moved.items())
            sentences.append(moved % {"title": post.title, "names": names})
    return sentences


@transaction.atomic
def cancel_affected_registrations(loss: AccessLoss) -> None:
    """Cancel the registrations of people who lose member access, email them, and give their places to those waiting.

    `loss` describes a person's removal from a member, or the end of a whole membership. Only coming events that admit
    no guests are affected. If the person's email address is only being corrected, their registrations move to the new
    one instead.
    """
    if loss.new_address:
        _move_registrations_to_corrected_address(loss)
        return
    registering.lock_posts_of_registrations(_affected_registrations(loss))
    for post, outcome in _plan_registration_changes(loss).items():
        for row, member in outcome.moved.items():
            Registration.objects.filter(pk=row.pk).update(member=member)
        # Unsent emails to these people may contain the link to join.
        addresses = {row.email for row in outcome.freed + outcome.colleagues}
        emails.emails_to_participants(post).filter(to__in=addresses).recall()
        Registration.objects.filter(pk__in=[row.pk for row in outcome.colleagues]).update(email="", account=None)
        registering.set_status(outcome.freed, Registration.State.CANCELLED)
        emails.notify_places_withdrawn(post, outcome.freed)
        registering.set_status(outcome.made_by_others, Registration.State.CANCELLED)
        for row in outcome.made_by_others:
            emails.notify_registration_cancelled(post, row)
        registering.fill_places_from_waiting_list(post)


def _move_registrations_to_corrected_address(loss: AccessLoss) -> None:
    """Move the member's registrations, and confirm them again where an email about them has not reached the person.

    Other registrations stay, because the previous address may be right for another member, or be a stranger's. One with
    answers loses its address instead, because its holder has not confirmed that the new one may read them.
    """
    for address in loss.addresses:
        theirs = Registration.objects.filter(member=loss.member, email=address.lower())
        registering.lock_posts_of_registrations(theirs)
        theirs.exclude(replies={}).update(email="")
        registering.move_registrations_to_address(theirs, loss.new_address)
    moved = Registration.objects.active().filter(member=loss.member, email=loss.new_address)
    upcoming = moved.filter(post__cancelled_at=None, post__starts_at__gt=timezone.now())
    for post in registering.lock_posts_of_registrations(upcoming):
        if emails.emails_to_participants(post).unsent().filter(to__in=loss.addresses).exists():
            emails.notify_of_registration(post, list(upcoming.filter(post=post)))


def cancel_leftover_registrations() -> None:
    """Cancel the leftover registrations of people who have lost member access, at coming events without guests.

    The people are emailed, and their places go to the waiting list. `outsiders.py` says how they arise.
    """
    if not _unhandled_access_losses():
        return
    with transaction.atomic():
        # The lock keeps a member from being readmitted meanwhile.
        lock_table(Member)
        for loss in _unhandled_access_losses():
            cancel_affected_registrations(loss)


def _unhandled_access_losses() -> list[AccessLoss]:
    """Return an `AccessLoss` for each removed person or inactive member that is still registered for a coming event."""
    events = Post.objects.filter(pk__in=_registrations_needing_access().values("post"))
    outsiders = {(row.member, row.email) for post in events for row in registrations_of_outsiders(post)}
    losses = []
    for member, address in outsiders:
        if member and member.status == Member.Status.ACTIVE:
            losses.append(AccessLoss(member, {address}, Respondent(address).known_name()))
        elif member:
            losses.append(access_loss_for_membership(member))
    return losses


def _registrations_needing_access() -> QuerySet[Registration]:
    """Return the active registrations for coming events that admit no guests."""
    return Registration.objects.active().filter(
        post__is_event=True, post__admits_guests=False, post__cancelled_at=None, post__starts_at__gt=timezone.now()
    )


def _affected_registrations(loss: AccessLoss) -> QuerySet[Registration]:
    """Return the registrations for coming events that a person's removal or the end of a membership affects.

    The end of a membership affects all of the member's registrations, including those that the coordinator added. The
    removal of a person affects those made from their email addresses, and those in their name unless a remaining
    representative has the same name. Guests have no member and are never affected.
    """
    rows = _registrations_needing_access().filter(member=loss.member)
    if loss.is_whole_membership:
        return rows
    staying = loss.member.representatives.exclude(user__email__in=loss.addresses).select_related("user")
    names = [*(role.user.get_full_name() for role in staying), *loss.future_names]
    if any(is_same_name(name, loss.name) for name in names):
        return rows.filter(email__in=loss.addresses)
    by_name = [row.pk for row in rows if is_same_name(row.name, loss.name)]
    return rows.filter(Q(email__in=loss.addresses) | Q(pk__in=by_name))


def _plan_registration_changes(loss: AccessLoss) -> dict[Post, _RegistrationChanges]:
    """Decide, for each event, which registrations to cancel, keep or move when people lose their member access.

    Nothing is saved. The result is the same before and after the loss, so the preview and the action agree.
    """
    colleagues = {}
    if not loss.is_whole_membership:
        colleagues = colleague_registrations_by_event(Q(email__in=loss.addresses), loss.name)
    outcomes: dict[Post, _RegistrationChanges] = {}
    for row in _affected_registrations(loss).select_related("post").order_by("post__starts_at", "pk"):
        outcome = outcomes.setdefault(row.post, _RegistrationChanges())
        other_members = members_represented_by(row.email).exclude(pk=loss.member.pk)
        if not loss.is_whole_membership and row.email not in loss.addresses:
            outcome.made_by_others.append(row)
        elif not loss.closes_account and (second_member := other_members.first()):
            outcome.moved[row] = second_member
        elif row in colleagues.get(row.post, []):
            outcome.colleagues.append(row)
        else:
            outcome.freed.append(row)
    return outcomes
