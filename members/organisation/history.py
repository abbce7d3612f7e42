"""A member's history."""

from itertools import groupby
from operator import attrgetter

from cluster_portal.base import history
from cluster_portal.base.forms.changes import Change
from cluster_portal.base.history import ExtraChanges, HistoryEntry
from members.models import Member, MemberAreaEvent


def revisions(member: Member) -> list[HistoryEntry]:
    """That of its record and that of its areas of activity together, the newest first (see `history.revisions`)."""
    rows = MemberAreaEvent.objects.filter(member=member).select_related("pgh_context").order_by("-pgh_id")
    after = set(member.areas.values_list("pk", flat=True))
    found: ExtraChanges = {}
    for at, group in groupby(rows, attrgetter("pgh_created_at")):
        of_moment = list(group)
        before = after.copy()
        for row in of_moment:  # backwards: what was added was not there before, what was taken away was
            before ^= {row.area_id}
        if before != after:
            found[at] = (of_moment[0], Change(Member._meta.get_field("areas"), sorted(before), sorted(after)))
        after = before
    return history.revisions(member, found)
