"""What becomes of registrations when two records of one member are merged.

They all move. A name that is then listed twice may be two people, so the coordinator decides about its places.
"""

from django.utils.translation import gettext as _

from members.models import Member
from news.events.namesakes import is_same_name
from news.models import Post, Registration


def describe_double_registrations(kept: Member, other: Member) -> list[str]:
    """Return a sentence for each name that both members have registered for the same coming event."""
    message = _("Both have registered %(name)s for “%(title)s”. If this is one person, cancel one registration.")
    rows = Registration.objects.active().filter(post__in=Post.objects.upcoming())
    of_kept = list(rows.filter(member=kept))
    return [
        message % {"name": row.name, "title": row.post.title}
        for row in rows.filter(member=other).select_related("post")
        if any(known.post_id == row.post_id and is_same_name(known.name, row.name) for known in of_kept)
    ]
