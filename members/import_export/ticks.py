"""The checkboxes ("boxes") on the import's preview page, with which the user allows changes to existing members.

With none ticked, an import only adds members, and completes those that have just a name.
"""

from django.contrib.admin.models import LogEntry
from django.db.models import Count, Q

from cluster_portal.identity.current import identity
from members.directory.export import CSV_COLUMNS, PRIVATE_COLUMNS
from members.import_export.billing_columns import BILLING_EMAIL
from members.import_export.rows import Line
from members.models import Billing, BillingEvent, Member, MemberEvent
from members.people.changes import CONTACT_CHANGED

ALL_COLUMNS = "all"
CONTACT = "contact_name"


def box_of_column(column: str, member_pk: int) -> str:
    """Return the name of the checkbox for a member's column. Most are shared by all members.

    Each member has its own for the billing email, and one for all of its contact person's columns, so that no two
    people are mixed.
    """
    if column in PRIVATE_COLUMNS:
        return f"{CONTACT}-{member_pk}"
    if column == BILLING_EMAIL:
        return f"{BILLING_EMAIL}-{member_pk}"
    return column


def find_emptied_contacts(replaced_pks: set[int]) -> set[int]:
    members = Member.objects.filter(had_contact=True, contact_email="")
    return set(members.filter(Q(contact_name="") | Q(pk__in=replaced_pks)).values_list("pk", flat=True))


def find_replaced_contacts() -> set[int]:
    logged = LogEntry.objects.filter(change_message=CONTACT_CHANGED).values_list("object_id", flat=True)
    return {int(pk) for pk in logged if pk}


def find_doubtful_boxes(contacts: set[int]) -> set[str]:
    """Return the boxes that "Take all" leaves out, because the file may still name somebody who has left.

    `contacts` has the primary keys of the members whose contact person was emptied or replaced.
    """
    # The history says only when the billing email was set, and not to what. The command's own changes raise no doubt.
    changes = BillingEvent._default_manager.filter(pgh_label="email").values("member")
    repeated = changes.annotate(count=Count("pk")).filter(count__gt=1).values("member")
    is_replaced = Q(member__in=repeated) & Q(member__in=changes.filter(pgh_context__metadata__has_key="user"))
    billed = Billing.objects.filter(Q(email="", member__in=changes) | is_replaced).values_list("pk", flat=True)
    return {box_of_column(CONTACT, pk) for pk in contacts} | {box_of_column(BILLING_EMAIL, pk) for pk in billed}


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
