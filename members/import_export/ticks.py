"""The checkboxes ("boxes") on the import's preview page, with which the user allows changes to existing members.

With none ticked, an import only adds members, and completes those that have just a name.
"""

from django.db.models import Q

from cluster_portal.identity.current import identity
from members.directory.export import CSV_COLUMNS, PRIVATE_COLUMNS
from members.import_export.rows import Line
from members.models import Member, MemberEvent

ALL_COLUMNS = "all"
CONTACT = "contact_name"


def box_of_column(column: str) -> str:
    """Return the name of a column's checkbox. The contact person's columns share one, so no two people are mixed."""
    return CONTACT if column in PRIVATE_COLUMNS else column


def box_of_row(line: Line) -> str:
    return f"row-{line}"


def find_name_only_members() -> set[int]:
    """Return the primary keys of the members that have never had more than a name, so that nothing was emptied."""
    blank = Member()
    is_blank = Q(**{one: getattr(blank, one) for one in CSV_COLUMNS if one not in ("name", "areas", "joined_on")})
    # The set-up gives the founders this date.
    is_blank &= Q(joined_on=None) | Q(joined_on=identity().formed_on)
    untracked = {field: getattr(blank, field) for field in (*PRIVATE_COLUMNS, "had_contact", "language", "edited_at")}
    members = Member.objects.filter(is_blank, areas=None, billing=None, **untracked)
    once_filled = MemberEvent.objects.filter(~is_blank).values("pgh_obj")
    return set(members.exclude(pk__in=once_filled).values_list("pk", flat=True))
