"""Erasing a person from the lists of events, while the colleagues whom they registered keep their places."""

from collections.abc import Collection

from django.apps import apps
from django.db import transaction
from django.db.models import Q
from django.utils import timezone
from django.utils.translation import gettext as _

from members.models import Representative, User
from members.privacy.table_types import user_email_addresses
from news.events import registering
from news.events.namesakes import is_same_name, registrations_matching_name
from news.models import Post, Registration


def colleague_registrations_by_event(addresses: Collection[str], name: str) -> dict[Post, list[Registration]]:
    """Return, for each event, the registrations that one person made for other people.

    `addresses` are that person's email addresses. Their own registration is recognised by `name`, and left out. Without
    a name, the part of the email address before the @ is used. If that fits nobody, the first registration counts as
    their own, because the form suggests their name first.
    """
    by_event: dict[Post, list[Registration]] = {}
    for row in Registration.objects.filter(email__in=addresses).exclude(name="").select_related("post"):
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


def describe_erasure_effects(addresses: Collection[str], name: str) -> list[str]:
    """Return a sentence for each event, naming the colleagues who stay registered if a person's data is erased.

    These are the colleagues whom the person registered. `addresses` and `name` are the person's email addresses and
    name.
    """
    return [
        describe_remaining_colleagues(post, rows)
        for post, rows in colleague_registrations_by_event(addresses, name).items()
    ]


def describe_erasure_of_user(user: User) -> list[str]:
    """Return sentences that say what erasing the user does to their own registrations and to their colleagues'."""
    addresses = user_email_addresses(user)
    sentences = describe_erasure_effects(addresses, user.get_full_name())
    if Registration.objects.active().filter(email__in=addresses, post__starts_at__gt=timezone.now()).exists():
        sentences.append(_("This person’s own registrations for upcoming events are cancelled."))
    return sentences


def describe_remaining_colleagues(post: Post, rows: list[Registration]) -> str:
    """Return the sentence that says that these colleagues stay registered but get no more emails."""
    message = _(
        "Colleagues registered from this address stay on the list of “%(title)s”, but get no more emails about it: "
        "%(names)s."
    )
    return message % {"title": post.title, "names": ", ".join(row.name for row in rows)}


@transaction.atomic
def erase_own_registrations(addresses: Collection[str], name: str) -> int:
    """Erase the personal data in a person's own event registrations, and return their number.

    `addresses` and `name` identify the person. Their places at coming events go to the waiting list. The registrations
    that they made for colleagues stay, but lose the person's email address.
    """
    theirs = Registration.objects.filter(email__in=addresses)
    registering.lock_posts_of_registrations(theirs)
    for rows in colleague_registrations_by_event(addresses, name).values():
        theirs.filter(pk__in=[row.pk for row in rows]).update(email="")
    return registering.anonymise_registrations(theirs)


def erase_registrations_of_user(user: User) -> None:
    """Erase the user's own registrations, and those that a colleague or the coordinator made in their name.

    To spare namesakes, the latter must be for a member that the user has represented, and in which no other
    representative has that name.
    """
    name = user.get_full_name()
    erase_own_registrations(user_email_addresses(user), name)
    # A single name could also be another person's.
    if " " not in name:
        return
    represented = apps.get_model("members.RepresentativeEvent").objects.filter(user=user).values("member")
    rows = Registration.objects.filter(Q(member__in=represented) | Q(member__merged__in=represented))
    others = Representative.objects.filter(member__in=rows.values("member")).exclude(user=user).select_related("user")
    with_namesake = [role.member_id for role in others if is_same_name(role.user.get_full_name(), name)]
    pks = [row.pk for row in rows.exclude(member__in=with_namesake) if is_same_name(row.name, name)]
    registering.anonymise_registrations(Registration.objects.filter(pk__in=pks))
