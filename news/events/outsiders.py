"""Finding people who have lost access but are still registered for an event that admits no guests.

`access.py` cancels such registrations when a person loses access, but not at an event that has started. They also arise
when an event stops admitting guests or is postponed, and when members are merged. So code that gives a place, sends an
email or shows the link to join checks here as well.
"""

from collections.abc import Collection

from django.db.models import Q

from members.models import Member
from members.people.represented import active_role_exists, members_represented_by, removed_or_closed_account_q
from news.models import Post, Registration


def lost_member_access_filter() -> Q:
    """Return a condition on registrations: their member is not active, or has removed the person who made them."""
    return ~Q(member__status=Member.Status.ACTIVE) | removed_or_closed_account_q("email", "member")


def registrations_of_outsiders(post: Post, *among: Q) -> list[Registration]:
    """Return the event's registrations that were made for a member by people who have since lost member access.

    Either the member is no longer active, or the person was removed from it. The list is empty if the event admits
    guests. It leaves out registrations whose email address still represents another member. Only those that meet the
    conditions `among` are checked.
    """
    if post.admits_guests:
        return []
    # The search for removed people is slow, and a person who still has a role is not one of them.
    has_access = Q(active_role_exists("email", "member"), member__status=Member.Status.ACTIVE)
    of_members = post.registrations.listed().filter(*among, member__isnull=False)
    doubtful_pks = list(of_members.exclude(has_access).values_list("pk", flat=True))
    if not doubtful_pks:
        return []
    doubtful = post.registrations.filter(lost_member_access_filter(), pk__in=doubtful_pks)
    return [row for row in doubtful if not members_represented_by(row.email).exists()]


def addresses_of_outsiders(post: Post, addresses: Collection[str]) -> set[str]:
    """Return those of the email addresses that are registered for the event but no longer represent an active member.

    The set is empty if the event admits guests.
    """
    return {row.email for row in registrations_of_outsiders(post, Q(email__in=addresses)) if row.email}
