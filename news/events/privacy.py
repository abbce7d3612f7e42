"""Erasing a person from the lists of events, while the colleagues whom they registered keep their places.

The answers to an event's questions have a shorter retention period of their own.
"""

from datetime import date, timedelta

from django.apps import apps
from django.db import transaction
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.operations.retention import retention_days_by_rule
from members.models import Representative, User
from members.people.email_addresses import answers_by_old_address, current_and_past_addresses
from members.privacy.table_types import user_email_addresses
from news.events import registering
from news.events.namesakes import is_same_name, registrations_matching_name
from news.models import Post, Registration
from news.models.registration import RegistrationQuerySet

REGISTRATIONS_RULE = "registrations"
REPLIES_RULE = "event-answers"


def made_by_user_q(user: User) -> Q:
    """Return a filter for the registrations or answers that have the user's key or one of their email addresses."""
    return Q(account=user) | Q(email__in=user_email_addresses(user))


def erased_with_user_q(user: User) -> Q:
    """Also match what stayed at a member's address that the user has left, if it counts as theirs or has their name.

    The download leaves these rows out, because a colleague may have made them.
    """
    named = Q(email__in=answers_by_old_address(user), name__iexact=user.get_full_name()) & ~Q(name="")
    return made_by_user_q(user) | named | Q(email__in=current_and_past_addresses(user), member__isnull=False)


def colleague_registrations_by_event(made_by: Q, name: str) -> dict[Post, list[Registration]]:
    """Return, for each event, the registrations that one person made for other people.

    `made_by` selects what that person made. Their own registration is recognised by `name`, and left out. Without
    a name, the part of the email address before the @ is used. If that fits nobody, the first registration counts as
    their own, because the form suggests their name first.
    """
    by_event: dict[Post, list[Registration]] = {}
    for row in Registration.objects.filter(made_by).exclude(name="").select_related("post"):
        by_event.setdefault(row.post, []).append(row)

    colleagues = {}
    for post, rows in by_event.items():
        personal = registrations_matching_name(name or rows[0].email.partition("@")[0], rows)
        if not personal and not name:
            personal = registrations_matching_name(rows[0].name, rows)
        others = [row for row in rows if row not in personal and row.status != Registration.State.CANCELLED]
        if others:
            colleagues[post] = others
    return colleagues


def describe_erasure_of_user(user: User) -> list[str]:
    """Return sentences that say what erasing the user does to their own registrations and to their colleagues'."""
    made_by = erased_with_user_q(user)
    colleagues = colleague_registrations_by_event(made_by, user.get_full_name())
    sentences = [describe_remaining_colleagues(post, rows) for post, rows in colleagues.items()]
    theirs = Registration.objects.filter(made_by) | _registrations_in_name_of(user)
    if theirs.active().filter(post__starts_at__gt=timezone.now()).exists():
        sentences.append(_("This person’s own registrations for upcoming events are cancelled."))
    return sentences


def describe_remaining_colleagues(post: Post, rows: list[Registration]) -> str:
    message = _(
        "Colleagues registered from this address stay on the list of “%(title)s”, but get no more emails about it: "
        "%(names)s."
    )
    return message % {"title": post.title, "names": ", ".join(row.name for row in rows)}


@transaction.atomic
def erase_own_registrations(made_by: Q, name: str) -> int:
    """Erase the personal data in a person's own event registrations, and return their number.

    `made_by` and `name` identify the person. Their places at coming events go to the waiting list. The registrations
    that they made for colleagues stay, but lose the person's email address. Their answers are about the colleagues, and
    stay for the staff alone.
    """
    theirs = Registration.objects.filter(made_by)
    registering.lock_posts_of_registrations(theirs)
    for rows in colleague_registrations_by_event(made_by, name).values():
        theirs.filter(pk__in=[row.pk for row in rows]).update(email="", account=None)
    return registering.anonymise_registrations(theirs)


def erase_registrations_of_user(user: User) -> None:
    erase_own_registrations(erased_with_user_q(user), user.get_full_name())
    registering.anonymise_registrations(_registrations_in_name_of(user))


def _registrations_in_name_of(user: User) -> RegistrationQuerySet:
    """Return the registrations in the user's name, which a colleague or the coordinator may have made.

    To spare namesakes, they must be for a member that the user has represented, and in which no other representative
    has that name.
    """
    name = user.get_full_name()
    # A single name could also be another person's.
    if " " not in name:
        return Registration.objects.none()
    represented = apps.get_model("members.RepresentativeEvent").objects.filter(user=user).values("member")
    rows = Registration.objects.filter(Q(member__in=represented) | Q(member__merged__in=represented))
    others = Representative.objects.filter(member__in=rows.values("member")).exclude(user=user).select_related("user")
    with_namesake = [role.member_id for role in others if is_same_name(role.user.get_full_name(), name)]
    pks = [row.pk for row in rows.exclude(member__in=with_namesake) if is_same_name(row.name, name)]
    return Registration.objects.filter(pk__in=pks)


def last_day_of_replies(event: Post) -> date:
    """Return the last day on which the event's answers are kept. They also go with the names, if those go sooner."""
    days = retention_days_by_rule()
    by_own_rule = timezone.localdate(event.cancelled_at or event.ends_at) + timedelta(days=days[REPLIES_RULE])
    return min(by_own_rule, timezone.localdate(event.ends_at) + timedelta(days=days[REGISTRATIONS_RULE]))


def registrations_with_old_replies(retention: timedelta) -> QuerySet[Registration]:
    """If the post has stopped being an event, the period also counts from the day of the registration."""
    cutoff = timezone.localdate() - retention
    is_old = Q(post__ends_at__date__lt=cutoff) | Q(post__cancelled_at__date__lt=cutoff)
    return Registration.objects.filter(is_old | Q(post__is_event=False, created_at__date__lt=cutoff)).exclude(
        replies={}
    )


@transaction.atomic
def erase_old_replies(retention: timedelta) -> int:
    rows = registrations_with_old_replies(retention)
    return rows.filter(post__in=registering.lock_posts_of_registrations(rows)).update(replies={})


def registered_by_themselves() -> QuerySet:
    """Return the names and addresses of the registrations whose address has registered nobody else."""
    of_colleague = Registration.objects.filter(email=OuterRef("email")).exclude(name=OuterRef("name"))
    return Registration.objects.exclude(Exists(of_colleague)).values_list("name", "email")
