"""The organisations that are coming to an event, which its page shows to members."""

from django.contrib.auth.models import AnonymousUser
from django.template.loader import render_to_string
from django.utils.safestring import SafeString

from cluster_portal.page_cache.parts import cached_part
from members.models import Member, User
from members.people.represented import active_role_exists
from members.permissions import may_read_for_members
from news.events.outsiders import lost_member_access_filter
from news.models import Post


def render_attending_members(post: Post, user: User | AnonymousUser) -> SafeString:
    """Render the list of active members whose people have a place, or nothing if the user may not know them.

    The user must be logged in, because an emailed link can be forwarded. The organisations of guests are left out: a
    guest types any text there, which may be a person's name. After the event nothing is shown, because who registered
    is no record of who came.
    """
    if post.is_over or post.cancelled_at or not may_read_for_members(user):
        return SafeString()
    return _render_member_list(_members_with_place(post))


def _members_with_place(post: Post) -> frozenset[int]:
    """Return the primary keys of the members whose people have a place, unless those people were removed."""
    with_place = post.registrations.coming()
    rows = with_place.filter(member__isnull=False).values_list("member", active_role_exists("email", "member"))
    keys = {key for key, has_role in rows if has_role}
    # The search for removed people is slow, and a person who still has a role is not one of them.
    if doubtful := {key for key, _has_role in rows} - keys:
        remaining = with_place.filter(member__in=doubtful).exclude(lost_member_access_filter())
        keys.update(remaining.values_list("member", flat=True))
    return frozenset(keys)


@cached_part
def _render_member_list(member_pks: frozenset[int]) -> SafeString:
    """Render the list of those of the members with these primary keys that are active."""
    organisations = Member.objects.public().filter(pk__in=member_pks).only("slug", "name")
    return render_to_string("news/events/organisations.html", {"organisations": organisations})
