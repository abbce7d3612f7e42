"""The values of a member list that cannot be read, and that the coordinator may leave out of an import."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass

from django.contrib.contenttypes.models import ContentType
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from cluster_portal.desk.models import Note
from members.bulk_creation import BATCH_SIZE
from members.directory.export import PRIVATE_COLUMNS
from members.import_export.billing_columns import field_of_column
from members.import_export.rows import Line
from members.models import Member, User


@dataclass(frozen=True)
class UnreadableValue:
    """A cell without which the rest of its row can be imported."""

    line: Line
    member: Member
    column: str
    cell: str
    reason: str
    # True for a detail of a contact person that can be read, but is left out together with one that cannot.
    is_held_back: bool


def hold_back_partial_contact(
    member: Member, old_values: Mapping[str, object], unread: Collection[str]
) -> dict[str, str]:
    """Return the changed columns of the contact person that must be left out with the `unread` ones, with the reason.

    Otherwise one person's name would stand beside another's email or phone. `member` has the row's new values.
    """
    stored = {column: old_values.get(column, getattr(member, column)) for column in PRIVATE_COLUMNS}
    changed = [column for column in stored if column not in unread and getattr(member, column) != stored[column]]
    identifying = {"contact_name", "contact_email"}
    may_be_replaced = not identifying.isdisjoint(changed) and any(stored[column] for column in identifying)
    keeps_old_phone = "contact_phone" in unread and stored["contact_phone"]
    if may_be_replaced and (keeps_old_phone or not identifying.isdisjoint(unread)):
        return dict.fromkeys(changed, _("A contact person is replaced only if all their details can be read."))
    return {}


def note_left_out_values(values: Iterable[UnreadableValue], author: User) -> None:
    """Name each saved member's left-out columns in a note on its page, unless it has the same note already.

    The note does not quote the cells. Any of them may hold personal data, which no erasure would remove from there.
    """
    lines: dict[int, list[str]] = defaultdict(list)
    for value in values:
        lines[value.member.pk].append(str(capfirst(field_of_column(value.column).verbose_name)))
    content_type = ContentType.objects.get_for_model(Member)
    noted = set(Note.objects.filter(content_type=content_type, object_id__in=lines).values_list("object_id", "text"))
    notes = []
    for pk, member_lines in lines.items():
        text = "\n".join([_("These details were left out of an import:"), *member_lines])
        if (pk, text) not in noted:
            notes.append(Note(content_type=content_type, object_id=pk, text=text, author=author))
    Note.objects.bulk_create(notes, batch_size=BATCH_SIZE)
