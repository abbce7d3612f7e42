"""Turns the rows of the audit log's tables into the lines that the desk shows."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any

from django.contrib.admin.models import LogEntry
from django.contrib.auth import get_user_model
from django.db.models import Model
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms.changes import Change
from cluster_portal.base.history import acting_user_pk
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.log.trails import Trail
from cluster_portal.desk.navigation import Subject

if TYPE_CHECKING:
    from members.models import User

# One user's changes to one record within this time count as one action.
SAME_ACTION_WITHIN = timedelta(seconds=2)
REMOVED = gettext_lazy("(since removed)")
# The admins of the models that the user may see.
Admins = dict[type[Model], DeskAdmin]
# Loaded records, by model and then by primary key.
Records = dict[type[Model], dict[Any, Any]]


@dataclass
class LogLine:
    """One action of one user on one record, as the log displays it."""

    at: datetime
    # This is None if nobody was logged in. The log then shows `manner` instead.
    by: User | None
    manner: str
    record: Subject
    # The verbose name of the record's model.
    kind: str
    name: str
    # The URL of the record's page. It is empty if the record has been deleted or has no page.
    url: str
    # The record itself, unless it has been deleted.
    instance: Model | None
    # See `Trail.part`.
    part: object = None
    sentences: list[str] = field(default_factory=list)
    changes: list[Change] = field(default_factory=list)


def build_lines(rows: list[tuple[Trail, Any]], admins: Admins, loaded: Sequence[Model] = ()) -> list[LogLine]:
    """Turn database rows, newest first, into the audit log's display lines. Each row is paired with its source table.

    One user's changes to one record within two seconds are merged into one line. Rows with nothing to report are
    skipped.
    """
    records = load_related_records(rows, loaded)
    lines: list[LogLine] = []
    for trail, row in rows:
        words = trail.words(row, row.log_before)
        if words is None or not any(words):
            continue
        new_line = _line_without_description(trail, row, admins[trail.record_model], records)
        line = line_of_same_action(lines, new_line)
        if line is None:
            line = new_line
            lines.append(line)
        # This row is older than those already in the line, so its description goes first.
        sentence, field_changes = words
        sentence = str(sentence).removesuffix(".")
        if sentence and (trail.may_repeat or sentence not in line.sentences):
            line.sentences.insert(0, sentence)
        line.changes = field_changes + line.changes
    return lines


def line_of_same_action(lines: list[LogLine], older: LogLine) -> LogLine | None:
    """Return the line with the user, the record and almost the time of `older`, or None. `lines` is newest first."""
    for line in reversed(lines):
        if line.at - older.at >= SAME_ACTION_WITHIN:
            break
        if line.by == older.by and line.record == older.record and line.part == older.part:
            return line
    return None


def _line_without_description(trail: Trail, row: Any, model_admin: DeskAdmin, records: Records) -> LogLine:
    """Return an audit log line with the row's time, user and record. The caller adds the description of the change.

    `records` has the preloaded records and users, by model and primary key.
    """
    subject = Subject(trail.record_model, row.log_record)
    record = records[trail.record_model].get(row.log_record)
    if trail.is_history:
        user = records[get_user_model()].get(acting_user_pk(row))
    else:
        user = getattr(row, trail.by)
    name = trail.name(row) if trail.name else historical_name(row, model_admin)
    if not name:
        name = model_admin.label(record) if record else str(REMOVED)
    url = ""
    if record and trail.has_page:
        url = subject.url
    return LogLine(
        at=getattr(row, trail.at),
        by=user,
        manner=_describe_anonymous_author(trail, row),
        record=subject,
        kind=str(model_admin.opts.verbose_name),
        name=name,
        url=url,
        instance=record,
        part=trail.part(row),
    )


def load_related_records(rows: Iterable[tuple[Trail, Any]], loaded: Sequence[Model]) -> Records:
    """Load the records and users that the audit log rows refer to, and return them as {model: {pk: instance}}.

    This takes one query for each model, unless `loaded` has all that is wanted of it. The targets of foreign keys are
    also cached on the rows. A deleted target is cached as the text REMOVED.
    """
    wanted_pks: dict[type[Model], set[Any]] = defaultdict(set)
    references = []
    for trail, row in rows:
        wanted_pks[trail.record_model].add(row.log_record)
        user_pks = wanted_pks[get_user_model()]
        if trail.is_history:
            user_pks.add(acting_user_pk(row))
        versions = [version for version in (row, row.log_before) if version]
        for row_field in row._meta.concrete_fields:
            if not row_field.is_relation or row_field.name.startswith("pgh_"):
                continue
            for version in versions:
                pk = getattr(version, row_field.attname)
                wanted_pks[row_field.related_model].add(pk)
                references.append((version, row_field, pk))
    records: Records = {}
    for model, pks in wanted_pks.items():
        at_hand = {record.pk: record for record in loaded if isinstance(record, model)}
        records[model] = at_hand | model._base_manager.in_bulk(pks - {None, *at_hand})
    for version, foreign_key, pk in references:
        target = None
        if pk:
            target = records[foreign_key.related_model].get(pk, REMOVED)
        foreign_key.set_cached_value(version, target)
    return records


def historical_name(row: Any, model_admin: DeskAdmin) -> str:
    """Return the name that the record had when the row was written, or "" if the row does not store it.

    The names of people and applications are not stored in any history table.
    """
    if isinstance(row, LogEntry):
        return row.object_repr
    model = model_admin.model
    if getattr(row, "pgh_tracked_model", None) is not model:
        return ""
    if hasattr(model, "name") and not hasattr(row, "name") and not hasattr(row, "name_lt"):
        return ""
    old_values = {
        model_field.attname: getattr(row, model_field.attname)
        for model_field in model_admin.opts.concrete_fields
        if not model_field.generated and hasattr(row, model_field.attname)
    }
    return model_admin.label(model(**old_values))


def _describe_anonymous_author(trail: Trail, row: Model) -> str:
    """Return the text that the audit log shows as the author of a change when nobody was logged in.

    It says whether the change came from an anonymous visitor or from outside any web request.
    """
    context = getattr(row, "pgh_context", None)
    if not context or not context.metadata.get("url"):
        return _("on the server")
    if trail.record_model is get_user_model() and getattr(row, "pgh_label", "") == "insert":
        return _("at the first log-in")
    return _("a visitor who was not logged in")
