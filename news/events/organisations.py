"""The organisations that are coming to an event, which its page shows to members."""

from django.contrib.auth.models import AnonymousUser

from members.models import Member, User
from members.permissions import may_read_for_members
from news.events.outsiders import is_cut_off_from_member
from news.models import Post


def organisations_coming(post: Post, user: User | AnonymousUser) -> list[Member]:
    """Return the active members whose people have a place at the event, or none if the user may not know them.

    The user must be logged in, because an emailed link can be forwarded. The organisations of guests are left out: a
    guest types any text there, which may be a person's name. After the event nothing is shown, because who registered
    is no record of who came.
    """
    if post.is_over or post.cancelled_at or not may_read_for_members(user):
        return []
    with_place = post.registrations.coming().exclude(is_cut_off_from_member())
    # As a subquery, this large condition would be copied and relabelled, which costs more than a second query.
    keys = set(with_place.values_list("member", flat=True))
    return list(Member.objects.public().filter(pk__in=keys).only("slug", "name"))
