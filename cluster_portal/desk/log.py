"""The desk's audit log: who changed which record and when, with the old and new values.

`contents.py` lists the tables that feed it. One UNION query finds the newest rows across all of them. The rows are then
loaded in bulk, table by table.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime, timedelta
from typing import TYPE_CHECKING, Any, cast

from django import forms
from django.contrib.admin.models import DELETION, LogEntry
from django.contrib.auth import get_user_model
from django.contrib.contenttypes.models import ContentType
from django.db.models import BigIntegerField, F, Field, Model, OuterRef, Q, QuerySet, Subquery, TextField, Value
from django.db.models.expressions import Combinable
from django.db.models.functions import Cast
from django.http import HttpRequest
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.database import union_of
from cluster_portal.base.forms.changes import Change, changes, values
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.history import kept_fields, user_key
from cluster_portal.desk.admin import DeskAdmin, desk_admin_for
from cluster_portal.desk.navigation import Subject

if TYPE_CHECKING:
    from members.models import User

# The number of rows on one page of the log.
SHOWN = 50
PAGE_NUMBER = re.compile(r"[1-9][0-9]{0,5}")
# One user's changes to one record within this time count as one action.
SAME_ACTION_WITHIN = timedelta(seconds=2)
REMOVED = gettext_lazy("(since removed)")
# The description of a row: a sentence, and the changes to fields.
Words = tuple[str | Promise, list[Change]]
# The admins of the models that the user may see.
Admins = dict[type[Model], DeskAdmin]
# Loaded records, by model and then by primary key.
Records = dict[type[Model], dict[Any, Any]]


def edited(row: Any, before: Any) -> Words:
    """Describe a history row for the audit log, as a pair of a text and a list of changed fields.

    `before` is the same record's previous history row. An edit gives ("", changes). A deletion, or a row without
    `before`, gives "Removed", "Created" or "Changed" and an empty list.
    """
    if row.pgh_label == "delete":
        return _("Removed"), []
    if before is None:
        if row.pgh_label == "insert":
            return _("Created"), []
        return _("Changed"), []
    names = kept_fields(row.pgh_tracked_model)
    field_changes = []
    for change in changes(row.pgh_tracked_model, values(before, names), values(row, names)):
        if change.field.is_relation:
            # The related objects are already loaded. Primary keys would cost a query each.
            name = change.field.name
            change = replace(change, before=getattr(before, name), after=getattr(row, name))
        field_changes.append(change)
    return "", field_changes


@dataclass(frozen=True)
class Trail:
    """A table whose rows appear in the audit log, and how to read them."""

    table: type[Model]
    # The models that a row concerns, each with the lookup path to the record's primary key. A log line names the first.
    about: dict[type[Model], str]
    # A function that describes a row. It also gets the record's previous history row, which is None for the first row
    # and for tables that are not histories. It returns None if another row already reports the action.
    words: Callable[[Any, Any], Words | None] = edited
    # The lookup paths to the time and to the user.
    at: str = "pgh_created_at"
    by: str = "pgh_context__metadata__user"
    # Only the rows that match this condition are shown.
    only: Q = field(default_factory=Q)
    # Whether a log line links to the record's page.
    has_page: bool = True
    # True if each record supersedes the previous one, so that a row is compared with the previous row of any record.
    of_versions: bool = False
    # Further values of each row, which `about` and `name` may use.
    annotations: Mapping[str, Combinable] = field(default_factory=dict)
    # A function that names a row's record, for a record whose label would cost a query.
    name: Callable[[Any], str] | None = None
    # True if two rows with the same description are two things, as equal payments are. A log line then lists both.
    may_repeat: bool = False

    @property
    def record(self) -> type[Model]:
        """Return the model that this table's audit log entries are about."""
        return next(iter(self.about))

    @property
    def is_history(self) -> bool:
        """Return whether the table is a django-pghistory event table."""
        return hasattr(self.table, "pgh_tracked_model")

    def foreign_key_to(self, model: type[Model]) -> Field | None:
        """Return the foreign key by which a row concerns a record of the model, or None if there is no direct one."""
        return next((key for key in self.table._meta.fields if key.name == self.about.get(model)), None)

    def read(self, keys: Iterable[int]) -> dict[int, Any]:
        """Load the log rows with these primary keys, and return them by primary key.

        Each row gets two attributes. `log_record` is the primary key of the record that it concerns. `log_before` is
        that record's previous history row, or None.
        """
        rows = self.table._base_manager.annotate(**self.annotations)
        rows = rows.annotate(log_record=Cast(self.about[self.record], BigIntegerField()))
        if self.is_history:
            rows = rows.select_related("pgh_context")
        rows_by_pk = rows.annotate(log_before=self._previous_row_pk()).in_bulk(keys)
        missing_pks = {row.log_before for row in rows_by_pk.values()} - {None, *rows_by_pk}
        previous_rows = rows_by_pk | rows.in_bulk(missing_pks)
        for row in rows_by_pk.values():
            row.log_before = previous_rows.get(row.log_before)
        return rows_by_pk

    def _previous_row_pk(self) -> Value | Subquery:
        """Return an SQL expression for the previous history row's primary key, or NULL outside history tables."""
        if not hasattr(self.table, "pgh_obj"):
            return Value(None, BigIntegerField())
        earlier = self.table._base_manager.filter(pk__lt=OuterRef("pk"))
        if not self.of_versions:
            earlier = earlier.filter(pgh_obj=OuterRef("pgh_obj"))
        return Subquery(earlier.order_by("-pk").values("pk")[:1])


def history_of(model: Any, **more: Any) -> Trail:
    """Return the `Trail` (a source of audit log rows) for the model's django-pghistory event table.

    `more` sets other fields of the `Trail`, such as a filter.
    """
    return Trail(model.events.rel.related_model, {model: "pgh_obj"}, **more)


def entry_words(entry: LogEntry, before: None) -> Words:
    """Describe an entry of Django's admin log, as a pair of its translated message and an empty list of changes.

    `before` is unused, because such an entry has no previous version.
    """
    if entry.action_flag == DELETION:
        return _("Removed"), []
    text = entry.get_change_message()
    # Django translates its own JSON messages. The portal's messages are stored as untranslated text.
    if text and not entry.change_message.startswith("["):
        text = _(text)
    return text, []


def admin_log_trail(model: type[Model]) -> Trail:
    """Return the `Trail` (a source of audit log rows) for the model's entries in Django's admin log.

    Entries that only repeat what the model's history table records are left out.
    """
    redundant = Q(change_message="[]")
    if hasattr(model, "events"):
        redundant |= Q(action_flag=DELETION)
    return Trail(
        LogEntry,
        about={model: "object_id"},
        words=entry_words,
        at="action_time",
        by="user",
        only=Q(content_type=ContentType.objects.get_for_model(model)) & ~redundant,
    )


# `contents.py` fills this list.
TRAILS: list[Trail] = []


class LogForm(Prompts, forms.Form):
    """The log's filters: the user, a model or a single record, and a range of dates."""

    by: forms.ModelChoiceField = forms.ModelChoiceField(
        queryset=None, label=gettext_lazy("Who"), required=False, empty_label=gettext_lazy("anybody")
    )
    of = forms.ChoiceField(label=gettext_lazy("Record"), required=False)
    since = forms.DateField(label=gettext_lazy("Since"), required=False, widget=forms.DateInput(attrs={"type": "date"}))
    until = forms.DateField(label=gettext_lazy("Until"), required=False, widget=forms.DateInput(attrs={"type": "date"}))

    def __init__(self, request: HttpRequest, admins: Admins) -> None:
        """Bind the audit log's filter form to the query string, offering only the models in `admins`."""
        super().__init__(request.GET)
        self.subjects = {str(Subject(model)): Subject(model) for model in admins}
        cast(forms.ModelChoiceField, self.fields["by"]).queryset = self._user_choices(request, admins)
        cast(forms.ChoiceField, self.fields["of"]).choices = self._subject_choices(request, admins)

    def _user_choices(self, request: HttpRequest, admins: Admins) -> QuerySet:
        """Return the users by whom the audit log can be filtered: present and former staff.

        The user in the query parameter `by` is included too, if the viewer may see user accounts.
        """
        user_model = get_user_model()
        # People who have left the desk keep their areas.
        condition = Q(desk_areas__len__gt=0)
        requested_pk = request.GET.get("by", "")
        if user_model in admins and requested_pk.isdecimal():
            condition |= Q(pk=requested_pk)
        return user_model._base_manager.filter(condition).order_by("first_name", "email")

    def _subject_choices(self, request: HttpRequest, admins: Admins) -> list[tuple[str, str]]:
        """Return the choices for filtering the audit log by subject: everything, each model, or one record.

        The record is the one in the query parameter `of`, if any. It is also added to `self.subjects`.
        """
        choices = [("", _("everything"))]
        model_label, _colon, pk = request.GET.get("of", "").partition(":")
        if pk.isdecimal() and model_label in self.subjects:
            subject = Subject(self.subjects[model_label].model, int(pk))
            self.subjects[str(subject)] = subject
            model_admin = admins[subject.model]
            if record := model_admin.get_object(request, pk):
                label = model_admin.label(record)
            else:
                label = f"{model_admin.change_title} {pk}"
            choices.append((str(subject), label))
        titled_models = [
            (str(model_admin.list_title), str(Subject(model)))
            for model, model_admin in admins.items()
            if model_admin.section
        ]
        choices += [(value, title) for title, value in sorted(titled_models)]
        return choices

    def clean_of(self) -> Subject | None:
        """Return the model or record to which the audit log is to be filtered, or None for no such filter."""
        return self.subjects.get(self.cleaned_data["of"])

    def clean(self) -> None:
        """Refuse a range of dates that ends before it begins."""
        since = self.cleaned_data.get("since")
        until = self.cleaned_data.get("until")
        if since and until and since > until:
            self.add_error("until", _("The last day cannot be before the first."))


@dataclass
class LogLine:
    """One action of one user on one record, as the log displays it."""

    at: datetime
    # This is None if nobody was logged in. The log then shows `manner` instead.
    by: "User | None"
    manner: str
    record: Subject
    # The verbose name of the record's model.
    kind: str
    name: str
    # The URL of the record's page. It is empty if the record has been deleted or has no page.
    address: str
    # The record itself, unless it has been deleted.
    instance: Model | None
    sentences: list[str] = field(default_factory=list)
    changes: list[Change] = field(default_factory=list)


@dataclass(frozen=True)
class LogPage:
    """The rows of one page of the log, as `_newest_keys` returns them. The last page has no `next_number`."""

    keys: list[tuple[datetime, int, int]]
    next_number: int | None


def log(
    admins: Admins,
    number: str | None = None,
    by: "User | None" = None,
    of: Subject | None = None,
    since: date | None = None,
    until: date | None = None,
    hidden: Mapping[type[Model], Q] | None = None,
) -> tuple[LogPage, list[LogLine]]:
    """Return page `number` of the audit log as a pair: the page, and its display lines, newest first.

    Only the models in `admins` are included, without the records that `hidden` selects. The optional filters are the
    user (`by`), a model or a record (`of`) and a range of dates.
    """
    trails = [admin_log_trail(model) for model in admins]
    trails += [trail for trail in TRAILS if trail.record in admins]
    if hidden:
        trails = [_without(trail, hidden.get(trail.record)) for trail in trails]
    page = _page_of(_newest_keys(trails, by=by, of=of, since=since, until=until), number)
    return page, build_lines(_read_rows(trails, page.keys), admins)


def _page_of(keys: QuerySet, asked_for: str | None) -> LogPage:
    """Return the page with this number, or the first one if it is no possible number.

    Django's paginator would count all rows, which takes as long as finding those of the page.
    """
    number = 1
    if asked_for and PAGE_NUMBER.fullmatch(asked_for):
        number = int(asked_for)
    start = (number - 1) * SHOWN
    found = list(keys[start : start + SHOWN + 1])
    if len(found) > SHOWN:
        return LogPage(found[:SHOWN], number + 1)
    return LogPage(found, None)


def _without(trail: Trail, hidden: Q | None) -> Trail:
    """Return the trail without its rows about the records that match `hidden`."""
    if not hidden:
        return trail
    # A history table has the record's own columns, even after the record has been deleted.
    if trail.table is not LogEntry:
        return replace(trail, only=trail.only & ~hidden)
    pks = trail.record._base_manager.filter(hidden).values(as_text=Cast("pk", TextField()))
    return replace(trail, only=trail.only & ~Q(object_id__in=pks))


def lines_about(
    record: Model,
    also_for: Iterable[type[Model]] = (),
    at_least: int | None = None,
    loaded: Sequence[Model] = (),
    unused_keys: Collection[Field] = (),
) -> list[LogLine]:
    """Return the audit log's lines about the record, newest first, except those from Django's admin log.

    The lines about the records of the models in `also_for` are included if they concern this record. With `at_least`,
    the lines after that many may be left out.

    What the caller knows saves queries. The records in `loaded` are not read again, and `unused_keys` are those of
    `logged_keys_to` by which no row refers to the record.
    """
    admins = {model: desk_admin_for(model) for model in [type(record), *also_for]}
    trails = [trail for trail in TRAILS if trail.record in admins]
    trails = [trail for trail in trails if trail.foreign_key_to(type(record)) not in unused_keys]
    subject = Subject(type(record), record.pk)
    keys = sorted(union_of(_keys_by_trail(trails, by=None, of=subject, since=None, until=None)), reverse=True)
    if at_least is None:
        at_least = len(keys)
    # An action that has nothing to report gives no line. Reading some more usually spares a second round of queries.
    end = _end_of_actions(keys, 2 * at_least)
    lines = build_lines(_read_rows(trails, keys[:end]), admins, loaded)
    if len(lines) < at_least:
        lines += build_lines(_read_rows(trails, keys[end:]), admins, loaded)
    return lines


def logged_keys_to(model: type[Model]) -> set[Field]:
    """Return the foreign keys by which the audit log's tables refer to the model."""
    return {key for trail in TRAILS if (key := trail.foreign_key_to(model))}


def _end_of_actions(keys: list[tuple[datetime, int, int]], count: int) -> int:
    """Return how many of the newest `keys` cover `count` actions. The cut is at a pause, so that it splits no line."""
    pauses = [index for index in range(1, len(keys)) if keys[index - 1][0] - keys[index][0] >= SAME_ACTION_WITHIN]
    if len(pauses) <= count:
        return len(keys)
    return pauses[count - 1]


def _newest_keys(
    trails: list[Trail], by: "User | None", of: Subject | None, since: date | None, until: date | None
) -> QuerySet:
    """Return one query for the matching rows of all `trails`, newest first, as (time, index of trail, primary key)."""
    all_rows: QuerySet = LogEntry.objects.none().union(*_keys_by_trail(trails, by, of, since, until), all=True)
    return all_rows.order_by("-log_at", "-log_trail", "-log_key")


def _keys_by_trail(
    trails: list[Trail], by: "User | None", of: Subject | None, since: date | None, until: date | None
) -> list[QuerySet]:
    """Return the parts of `_newest_keys`: an unordered query for each trail that can have matching rows."""
    queries: list[QuerySet] = []
    for index, trail in enumerate(trails):
        if of and of.model not in trail.about:
            continue
        rows = filtered_rows(trail, by=by, of=of, since=since, until=until)
        rows = rows.order_by().annotate(log_at=F(trail.at), log_trail=Value(index), log_key=F("pk"))
        queries.append(rows.values_list("log_at", "log_trail", "log_key"))
    return queries


def _read_rows(trails: list[Trail], keys: Iterable[tuple[datetime, int, int]]) -> list[tuple[Trail, Any]]:
    """Load the rows that `_newest_keys` found, table by table, and return each with its trail, in the same order."""
    pks_by_trail: dict[int, list[int]] = defaultdict(list)
    for _at, index, pk in keys:
        pks_by_trail[index].append(pk)
    loaded = {index: trails[index].read(pks) for index, pks in pks_by_trail.items()}
    return [(trails[index], loaded[index][pk]) for _at, index, pk in keys]


def filtered_rows(
    trail: Trail, by: "User | None", of: Subject | None, since: date | None, until: date | None
) -> QuerySet:
    """Return the rows of one audit log table that match the user `by`, the record `of` and the range of dates."""
    lookups: dict[str, object] = {}
    if by:
        lookups[trail.by] = by.pk
    if since:
        lookups[f"{trail.at}__date__gte"] = since
    if until:
        lookups[f"{trail.at}__date__lte"] = until
    if of and of.key:
        lookups[trail.about[of.model]] = of.key
    return trail.table._base_manager.alias(**trail.annotations).filter(trail.only, **lookups)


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
        new_line = empty_line(trail, row, admins[trail.record], records)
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
        if line.by == older.by and line.record == older.record:
            return line
    return None


def empty_line(trail: Trail, row: Any, model_admin: DeskAdmin, records: Records) -> LogLine:
    """Return an audit log line with the row's time, user and record. The caller adds the description of the change.

    `records` has the preloaded records and users, by model and primary key.
    """
    subject = Subject(trail.record, row.log_record)
    record = records[trail.record].get(row.log_record)
    if trail.is_history:
        user = records[get_user_model()].get(user_key(row))
    else:
        user = getattr(row, trail.by)
    name = trail.name(row) if trail.name else historical_name(row, model_admin)
    if not name:
        name = model_admin.label(record) if record else str(REMOVED)
    url = ""
    if record and trail.has_page:
        url = subject.address
    return LogLine(
        at=getattr(row, trail.at),
        by=user,
        manner=anonymous_origin(row),
        record=subject,
        kind=str(model_admin.opts.verbose_name),
        name=name,
        address=url,
        instance=record,
    )


def load_related_records(rows: Iterable[tuple[Trail, Any]], loaded: Sequence[Model]) -> Records:
    """Load the records and users that the audit log rows refer to, and return them as {model: {pk: instance}}.

    This takes one query for each model, unless `loaded` has all that is wanted of it. The targets of foreign keys are
    also cached on the rows. A deleted target is cached as the text REMOVED.
    """
    wanted_pks: dict[type[Model], set[Any]] = defaultdict(set)
    references = []
    for trail, row in rows:
        wanted_pks[trail.record].add(row.log_record)
        user_pks = wanted_pks[get_user_model()]
        if trail.is_history:
            user_pks.add(user_key(row))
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
    if hasattr(model, "name") and not hasattr(row, "name"):
        return ""
    old_values = {
        model_field.attname: getattr(row, model_field.attname)
        for model_field in model_admin.opts.concrete_fields
        if not model_field.generated and hasattr(row, model_field.attname)
    }
    return model_admin.label(model(**old_values))


def anonymous_origin(row: Model) -> str:
    """Return the text that the audit log shows as the author of a change when nobody was logged in.

    It says whether the change came from an anonymous visitor or from outside any web request.
    """
    context = getattr(row, "pgh_context", None)
    if context and context.metadata.get("url"):
        return _("a visitor who was not logged in")
    return _("outside the portal’s pages")
