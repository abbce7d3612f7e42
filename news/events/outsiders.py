"""Who is on the list of an event that admits no guests, although they are out.

`freeing.py` cancels such registrations when a person loses access. Earlier versions left them in place, so whatever
gives a place or shows the link to join checks here as well.
"""

from django.db.models import Q

from members.models import Member
from members.people.represented import is_out, represented_by
from news.models import Post, Registration


def registrations_of_outsiders(post: Post) -> list[Registration]:
    """Those made for a member that is no longer active, or from the address of somebody who was removed.

    A guest's registration has no member, so it never counts. Nor does one whose address has access for another member.
    """
    if post.admits_guests:
        return []
    of_members = post.registrations.listed().filter(member__isnull=False)
    doubtful = of_members.filter(~Q(member__status=Member.Status.ACTIVE) | is_out("email", "member"))
    return [row for row in doubtful if not represented_by(row.email).exists()]


def addresses_of_outsiders(post: Post) -> set[str]:
    return {row.email for row in registrations_of_outsiders(post) if row.email}
