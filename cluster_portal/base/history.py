"""Keeping a record's django-pghistory `events`, and building a readable change history from them."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from operator import attrgetter
from typing import TYPE_CHECKING, Any, TypedDict, Unpack

import pghistory
from django.contrib.auth import get_user_model
from django.db.models import Model

from cluster_portal.base.forms.changes import Change, diff_field_values, snapshot_field_values

if TYPE_CHECKING:
    from cluster_portal.base.history_types import HistoryRow
    from members.models import User

HISTORY_SHOWN = 50
# The label of the first history row of a record that already existed when tracking began.
KNOWN = "known"
# Changes that are tracked in another table, as {timestamp: (history row, change)}.
ExtraChanges = dict[datetime, tuple["HistoryRow", Change]]


@dataclass(frozen=True)
class RecordEdit:
    """One entry in a record's history. `who` is None if no logged-in user made the change."""

    at: datetime
    who: User | None
    is_first: bool
    changes: list[Change]


class _TrackOptions(TypedDict, total=False):
    fields: list[str]
    exclude: list[str]
    model_name: str


def keeps_history[M: Model](
    *, with_deletions: bool = False, **options: Unpack[_TrackOptions]
) -> Callable[[type[M]], type[M]]:
    """Return a model decorator that stores each saved version of a row in `events`. `options` go to pghistory."""
    events = [pghistory.InsertEvent(), pghistory.UpdateEvent()]
    if with_deletions:
        events.append(pghistory.DeleteEvent())
    return pghistory.track(*events, obj_field=pghistory.ObjForeignKey(related_name="events"), **options)


def recent_revisions(record: Any, besides: ExtraChanges | None = None) -> list[RecordEdit]:
    """Return who changed which of the record's fields and when, newest first, up to HISTORY_SHOWN entries.

    `besides` adds changes from other history tables, such as those of many-to-many fields. It maps the time of each
    change to a pair: its history row, which identifies the author, and the `Change`.
    """
    extra_changes = dict(besides or {})
    # One more row is read, so that the oldest entry that is shown has a row to be compared with.
    rows = list(record.events.select_related("pgh_context").order_by("-pgh_id")[: HISTORY_SHOWN + 1])
    extra_rows = [row for row, _change in extra_changes.values()]
    user_pks = {acting_user_pk(row) for row in rows + extra_rows} - {None}
    users = get_user_model()._base_manager.in_bulk(user_pks)
    names = tracked_field_names(type(record))
    entries = []
    for row, previous in zip(rows, [*rows[1:], None], strict=True):
        if row.pgh_label == KNOWN:
            continue
        changed = []
        if previous is not None:
            changed = diff_field_values(
                type(record), snapshot_field_values(previous, names), snapshot_field_values(row, names)
            )
            changed = [change for change in changed if change.is_noticeable]
        # Equal timestamps mean that both were saved in one transaction.
        if row.pgh_created_at in extra_changes:
            _extra_row, change = extra_changes.pop(row.pgh_created_at)
            changed.append(change)
        author = users.get(acting_user_pk(row))
        entries.append(RecordEdit(at=row.pgh_created_at, who=author, is_first=previous is None, changes=changed))
    for at, (row, change) in extra_changes.items():
        entries.append(RecordEdit(at=at, who=users.get(acting_user_pk(row)), is_first=False, changes=[change]))
    return sorted(entries, key=attrgetter("at"), reverse=True)[:HISTORY_SHOWN]


def tracked_field_names(model: Any) -> list[str]:
    """Return the names of the editable fields that the model's history table tracks.

    The portal computes the primary key and the fields that are not editable, so they are not shown as someone's change.
    """
    tracked = {field.name for field in model.events.rel.related_model._meta.concrete_fields}
    tracked.discard(model._meta.pk.name)
    return [field.name for field in model._meta.concrete_fields if field.name in tracked and field.editable]


def acting_user_pk(row: HistoryRow) -> int | None:
    """Return the primary key of the user who caused a history row, or None if no logged-in user did."""
    if not row.pgh_context:
        return None
    return row.pgh_context.metadata.get("user")
