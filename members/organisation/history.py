"""The history of changes to a member."""

from itertools import groupby
from operator import attrgetter

from cluster_portal.base import history
from cluster_portal.base.forms.changes import Change
from cluster_portal.base.history import ExtraChanges, HistoryEntry
from members.models import Member, MemberAreaEvent


def revisions(member: Member) -> list[HistoryEntry]:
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
    return history.revisions(member, area_changes)
