"""The values of a member list that cannot be read, and that the coordinator may leave out of an import."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass

from django.contrib.contenttypes.models import ContentType
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from cluster_portal.base.text.shortening import shorten
from cluster_portal.desk.models import Note
from members.bulk_creation import BATCH_SIZE
from members.import_export.billing_emails import BILLING_EMAIL, field_of_column
from members.import_export.rows import Line
from members.models import Member, User

# These are never left out. Without them, a row could change the wrong member or add one for the second time.
IDENTIFYING_COLUMNS = frozenset(("name", "company_code"))
# With this many characters of each value, all columns of a row fit into one note.
NOTED_LENGTH_MAX = 180


@dataclass(frozen=True)
class UnreadableValue:
    """A cell without which the rest of its row can be imported."""

    line: Line
    member: Member
    column: str
    cell: str
    reason: str


def hold_back_partial_contact(
    member: Member, old_values: Mapping[str, object], unread: Collection[str]
) -> dict[str, str]:
    """Return the changed columns of the contact person that must be left out with the `unread` ones, with the reason.

    Otherwise one person's name would stand beside another's email address. `member` has the row's new values.
    """
    changed = [
        column
        for column in ("contact_name", "contact_email", "contact_phone")
        if column in old_values and column not in unread and getattr(member, column) != old_values[column]
    ]
    for kept, replaced in (("contact_email", "contact_name"), ("contact_name", "contact_email")):
        if kept in unread and replaced in changed and old_values[replaced]:
            return dict.fromkeys(changed, _("A contact person is replaced only if both name and email can be read."))
    return {}


def note_left_out_values(values: Iterable[UnreadableValue], author: User) -> None:
    """Write each saved member's left-out values into a note on its page, unless it has the same note already."""
    lines: dict[int, list[str]] = defaultdict(list)
    for value in values:
        line = str(capfirst(field_of_column(value.column).verbose_name))
        # Staff who do not work on fees read notes too.
        if value.column != BILLING_EMAIL:
            line += f": {shorten(value.cell, NOTED_LENGTH_MAX) or '–'}"
        lines[value.member.pk].append(line)
    content_type = ContentType.objects.get_for_model(Member)
    noted = set(Note.objects.filter(content_type=content_type, object_id__in=lines).values_list("object_id", "text"))
    notes = []
    for pk, member_lines in lines.items():
        text = "\n".join([_("These values were left out of an import."), *member_lines])
        if (pk, text) not in noted:
            notes.append(Note(content_type=content_type, object_id=pk, text=text, author=author))
    Note.objects.bulk_create(notes, batch_size=BATCH_SIZE)
