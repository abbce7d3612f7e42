"""Freeing the places of people who lose access, at coming events that admit no guests."""

from dataclasses import dataclass, field

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_table
from members.models import Member
from members.people.represented import represented_by
from members.people.shutting_out import Loss, loss_of_membership
from news.events import emails, registering
from news.events.forgetting import colleagues_of, colleagues_stay
from news.events.namesakes import is_same_name
from news.events.outsiders import registrations_of_outsiders
from news.models import Post, Registration
from news.respondents import Respondent


@dataclass
class _Outcome:
    """What a loss does to the registrations for one event."""

    freed: list[Registration] = field(default_factory=list)
    # In the removed person's name, but made by a colleague or the coordinator.
    made_by_others: list[Registration] = field(default_factory=list)
    # Registered by the removed person. They still belong to the member, so they stay, without that person's address.
    colleagues: list[Registration] = field(default_factory=list)
    # Registered from an address that has access for a second member. They now count for that one.
    moved: dict[Registration, Member] = field(default_factory=dict)


def preview(loss: Loss) -> list[str]:
    freed = _(
        "These registrations for “%(title)s” are cancelled for good, and any places go to the waiting list: %(names)s."
    )
    sentences = []
    for post, outcome in _outcomes(loss).items():
        if rows := outcome.freed + outcome.made_by_others:
            sentences.append(freed % {"title": post.title, "names": ", ".join(map(str, rows))})
        if outcome.colleagues:
            sentences.append(colleagues_stay(post, outcome.colleagues))
    return sentences


@transaction.atomic
def free_places(loss: Loss) -> None:
    if loss.new_address:
        for address in loss.addresses:
            registering.change_address(address, loss.new_address)
        return
    registering.locked_for(_concerned(loss))
    for post, outcome in _outcomes(loss).items():
        for row, member in outcome.moved.items():
            Registration.objects.filter(pk=row.pk).update(member=member)
        # What waits for these addresses may contain the link to join.
        addresses = {row.email for row in outcome.freed + outcome.colleagues}
        emails.mails_to_registered(post).filter(to__in=addresses).recall()
        Registration.objects.filter(pk__in=[row.pk for row in outcome.colleagues]).update(email="")
        registering.set_status(outcome.freed, Registration.State.CANCELLED)
        emails.places_withdrawn(post, outcome.freed)
        registering.set_status(outcome.made_by_others, Registration.State.CANCELLED)
        for row in outcome.made_by_others:
            emails.registration_cancelled(post, row)
        registering.fill_places(post)


def free_places_left_over() -> None:
    """Free the places of people who lost access under an earlier version, or by a change made in the database."""
    if not _losses_left_over():
        return
    with transaction.atomic():
        lock_table(Member)  # so that nobody is readmitted meanwhile
        for loss in _losses_left_over():
            free_places(loss)


def _losses_left_over() -> list[Loss]:
    events = Post.objects.filter(pk__in=_at_coming_events().values("post"))
    outsiders = {(row.member, row.email) for post in events for row in registrations_of_outsiders(post)}
    losses = []
    for member, address in outsiders:
        if member and member.status == Member.Status.ACTIVE:
            losses.append(Loss(member, {address}, Respondent(address).known_name()))
        elif member:
            losses.append(loss_of_membership(member))
    return losses


def _at_coming_events() -> QuerySet[Registration]:
    return Registration.objects.active().filter(
        post__is_event=True, post__admits_guests=False, post__cancelled_at=None, post__starts_at__gt=timezone.now()
    )


def _concerned(loss: Loss) -> QuerySet[Registration]:
    """A whole membership takes everybody along, also those whom the coordinator added by hand. Guests have
    no member.
    """
    rows = _at_coming_events().filter(member=loss.member)
    if loss.is_whole_membership:
        return rows
    staying = loss.member.representatives.exclude(user__email__in=loss.addresses).select_related("user")
    if any(is_same_name(role.user.get_full_name(), loss.name) for role in staying):
        return rows.filter(email__in=loss.addresses)
    by_name = [row.pk for row in rows if is_same_name(row.name, loss.name)]
    return rows.filter(Q(email__in=loss.addresses) | Q(pk__in=by_name))


def _outcomes(loss: Loss) -> dict[Post, _Outcome]:
    """The answer is the same before and after the loss, so the preview says what will be done."""
    colleagues = {} if loss.is_whole_membership else colleagues_of(loss.addresses, loss.name)
    outcomes: dict[Post, _Outcome] = {}
    for row in _concerned(loss).select_related("post").order_by("post__starts_at", "pk"):
        outcome = outcomes.setdefault(row.post, _Outcome())
        if not loss.is_whole_membership and row.email not in loss.addresses:
            outcome.made_by_others.append(row)
        elif second_member := represented_by(row.email).exclude(pk=loss.member.pk).first():
            outcome.moved[row] = second_member
        elif row in colleagues.get(row.post, []):
            outcome.colleagues.append(row)
        else:
            outcome.freed.append(row)
    return outcomes
