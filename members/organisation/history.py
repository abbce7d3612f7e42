"""The history of changes to a member."""

from datetime import datetime
from itertools import groupby
from operator import attrgetter
from typing import NamedTuple

from django.utils.translation import gettext_lazy as _

from cluster_portal.base import history
from cluster_portal.base.forms.changes import Change
from cluster_portal.base.history import HISTORY_SHOWN, ExtraChanges, RecordEdit, acting_user_pk
from members.models import Member, MemberAreaEvent, MemberPhotoEvent, User

# The sentence for each label of a `MemberPhotoEvent`.
PHOTO_SENTENCES = {
    "added": _("A photograph was added."),
    "described": _("The description of a photograph was changed."),
    "moved": _("The order of the photographs was changed."),
    "removed": _("A photograph was removed."),
}


class PhotoRevision(NamedTuple):
    """What one person did to a member's photographs at one time. `who` is None if nobody was logged in."""

    at: datetime
    who: User | None
    sentences: list[str]


def member_revisions(member: Member) -> list[RecordEdit]:
    """Return the history of changes to the member's fields and areas of activity, newest first."""
    rows = MemberAreaEvent.objects.filter(member=member).select_related("pgh_context").order_by("-pgh_id")
    after = set(member.areas.values_list("pk", flat=True))
    area_changes: ExtraChanges = {}
    # Walk back in time from the current areas. The rows of one transaction have the same timestamp.
    for timestamp, group in groupby(rows, attrgetter("pgh_created_at")):
        transaction_rows = list(group)
        before = after.copy()
        for row in transaction_rows:
            # Undo the row: an area that was added was absent before, and one that was removed was present.
            before ^= {row.area_id}
        if before != after:
            change = Change(Member._meta.get_field("areas"), sorted(before), sorted(after))
            area_changes[timestamp] = (transaction_rows[0], change)
        after = before
    return history.recent_revisions(member, area_changes)


def photo_revisions(member: Member) -> list[PhotoRevision]:
    """Return the latest changes to the member's photographs, newest first."""
    events = MemberPhotoEvent.objects.filter(member=member).select_related("pgh_context")
    rows = list(events.order_by("-pgh_id")[:HISTORY_SHOWN])
    users = User.objects.in_bulk({acting_user_pk(row) for row in rows} - {None})
    found = []
    for (at, user_pk), group in groupby(rows, lambda row: (row.pgh_created_at, acting_user_pk(row))):
        labels = {row.pgh_label for row in group}
        sentences = [str(sentence) for label, sentence in PHOTO_SENTENCES.items() if label in labels]
        found.append(PhotoRevision(at, users.get(user_pk), sentences))
    return found
