"""One log of all that was done: who, when, with which record, before and after, in words.

`contents.py` lists the tables that tell of it. One statement finds the newest rows of all; then each table is read
once.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from typing import Any

from django import forms
from django.contrib.admin.models import DELETION, LogEntry
from django.contrib.auth import get_user_model
from django.contrib.contenttypes.models import ContentType
from django.core.paginator import Page, Paginator
from django.db.models import BigIntegerField, F, Model, OuterRef, Q, QuerySet, Value
from django.db.models.functions import Cast
from django.http import HttpRequest
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms.changes import Change, changes, values
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.history import kept_fields, user_key
from cluster_portal.desk.navigation import Subject

SHOWN = 50
TOGETHER = timedelta(seconds=2)  # what one press did to a record has moments this close to one another
REMOVED = gettext_lazy("(since removed)")
Words = tuple[str | Promise, list[Change]]  # a sentence, and what was before and after


def edited(row: Any, before: Any) -> Words:
    """What a row of a record's history says against the one before it."""
    if row.pgh_label == "delete":
        return _("Removed"), []
    if before is None:
        return _("Created") if row.pgh_label == "insert" else _("Changed"), []
    names = kept_fields(row.pgh_tracked_model)
    return "", [
        Change(one.field, getattr(before, one.field.name), getattr(row, one.field.name))
        if one.field.is_relation
        else one
        for one in changes(row.pgh_tracked_model, values(before, names), values(row, names))
    ]


@dataclass(frozen=True)
class Trail:
    """A table whose rows tell what was done.

    `about` has the models of which a row tells something, each with the path to the record's key; a line of the log
    names the first, and leads to it if it `has_page`. `words` is given a row and the one before it in the record's
    history (None for the first, and of tables that are none), and says what was done; None where another row tells it.
    `at` and `by` are the paths to when and who.
    """

    table: type[Model]
    about: dict[type[Model], str]
    words: Callable[[Any, Any], Words | None] = edited
    at: str = "pgh_created_at"
    by: str = "pgh_context__metadata__user"
    only: Q = field(default_factory=Q)
    has_page: bool = True
    of_versions: bool = False  # each record takes the place of the one before it

    @property
    def record(self) -> type[Model]:
        """The kind of record that a line names."""
        return next(iter(self.about))

    @property
    def is_history(self) -> bool:
        return hasattr(self.table, "pgh_tracked_model")

    def read(self, keys: Iterable[int]) -> dict[int, Any]:
        """The rows with these keys; as `log_before` each has the one before it in the history of the same record, or
        None.
        """
        rows = self.table._base_manager.annotate(log_record=Cast(self.about[self.record], BigIntegerField()))
        if self.is_history:
            rows = rows.select_related("pgh_context")
        earlier: Any = Value(None, BigIntegerField())
        if hasattr(self.table, "pgh_obj"):
            same = {} if self.of_versions else {"pgh_obj": OuterRef("pgh_obj")}
            earlier = self.table._base_manager.filter(pk__lt=OuterRef("pk"), **same).order_by("-pk").values("pk")[:1]
        found = rows.annotate(log_before=earlier).in_bulk(keys)
        before = rows.in_bulk({row.log_before for row in found.values()} - {None})
        for row in found.values():
            row.log_before = before.get(row.log_before)
        return found


def history_of(model: Any, **more: Any) -> Trail:
    """The trail of a model whose records have a history (`events`)."""
    return Trail(model.events.rel.related_model, {model: "pgh_obj"}, **more)


def entry_words(entry: LogEntry, before: None) -> Words:
    """What the admin's own log says; what was written there by the portal is a message of the catalogue."""
    if entry.action_flag == DELETION:
        return _("Removed"), []
    text = entry.get_change_message()
    return (text if entry.change_message.startswith("[") or not text else _(text)), []


def entries_about(model: type[Model]) -> Trail:
    """The admin's own log: of what the database keeps no history, and what no change of a record shows."""
    elsewhere = Q(change_message="[]") | (Q(action_flag=DELETION) if hasattr(model, "events") else Q())
    only = Q(content_type=ContentType.objects.get_for_model(model)) & ~elsewhere
    return Trail(LogEntry, {model: "object_id"}, entry_words, "action_time", "user", only)


TRAILS: list[Trail] = []


class LogForm(Prompts, forms.Form):
    """What the log is asked for: by whom, with which records (all of a kind, or one), from which day to which."""

    by: Any = forms.ModelChoiceField(
        None, label=gettext_lazy("Who"), required=False, empty_label=gettext_lazy("anybody")
    )
    of = forms.ChoiceField(label=gettext_lazy("Record"), required=False)
    since = forms.DateField(label=gettext_lazy("Since"), required=False, widget=forms.DateInput(attrs={"type": "date"}))
    until = forms.DateField(label=gettext_lazy("Until"), required=False, widget=forms.DateInput(attrs={"type": "date"}))

    def __init__(self, request: HttpRequest, pages: dict[type[Model], Any]) -> None:
        """`pages`: the desk's pages of the kinds of records that the person may see; no other record is named."""
        super().__init__(request.GET)
        fields: Any = self.fields
        people = get_user_model()
        ever = Q(desk_areas__len__gt=0)  # people who have left keep their areas
        by = request.GET.get("by", "")
        asked = Q(pk=by) if people in pages and by.isdecimal() else Q()
        fields["by"].queryset = people._base_manager.filter(ever | asked).order_by("first_name", "email")
        self.subjects = {str(Subject(model)): Subject(model) for model in pages}
        kinds = sorted((str(page.list_title), str(Subject(model))) for model, page in pages.items() if page.section)
        choices = [("", _("everything")), *((value, title) for title, value in kinds)]
        kind, _colon, key = request.GET.get("of", "").partition(":")
        if key.isdecimal() and kind in self.subjects:
            subject = Subject(self.subjects[kind].model, int(key))
            page = pages[subject.model]
            record = page.get_object(request, key)
            self.subjects[str(subject)] = subject
            choices.insert(1, (str(subject), page.label(record) if record else f"{page.change_title} {key}"))
        fields["of"].choices = choices

    def clean_of(self) -> Subject | None:
        return self.subjects.get(self.cleaned_data["of"])

    def clean(self) -> None:
        since, until = self.cleaned_data.get("since"), self.cleaned_data.get("until")
        if since and until and since > until:
            self.add_error("until", _("The last day cannot be before the first."))


@dataclass
class LogLine:
    """What somebody did with a record at one moment."""

    at: datetime
    by: Any  # a user; None where nobody was logged in
    manner: str  # how it was done where `by` is None
    record: Subject
    kind: str | Promise
    name: str
    address: str  # empty for what is no longer there
    sentences: list[str] = field(default_factory=list)
    changes: list[Change] = field(default_factory=list)


def log(
    pages: dict[type[Model], Any],
    number: str | None = None,
    by: Any = None,
    of: Subject | None = None,
    since: date | None = None,
    until: date | None = None,
) -> tuple[Page, list[LogLine]]:
    """A page of what was done with the records of these kinds, the newest first; `pages` are the desk's for them."""
    trails = [*map(entries_about, pages), *(trail for trail in TRAILS if trail.record in pages)]
    found = []
    for place, trail in enumerate(trails):
        if of and of.model not in trail.about:
            continue
        asked = {trail.by: by and by.pk, f"{trail.at}__date__gte": since, f"{trail.at}__date__lte": until}
        if of:
            asked[trail.about[of.model]] = of.key
        rows = trail.table._base_manager.filter(trail.only, **{path: value for path, value in asked.items() if value})
        rows = rows.order_by().annotate(log_at=F(trail.at), log_trail=Value(place), log_key=F("pk"))
        found.append(rows.values_list("log_at", "log_trail", "log_key"))
    every: QuerySet = LogEntry.objects.none().union(*found, all=True)
    page = Paginator(every.order_by("-log_at", "-log_trail", "-log_key"), SHOWN).get_page(number)
    keys: dict[int, list[int]] = defaultdict(list)
    for _at, place, key in page:
        keys[place].append(key)
    read = {place: trails[place].read(of_trail) for place, of_trail in keys.items()}
    return page, tell([(trails[place], read[place][key]) for _at, place, key in page], pages)


def tell(rows: list[tuple[Trail, Any]], pages: dict[type[Model], Any]) -> list[LogLine]:
    """The rows in words; what was done at once with one record by one person is a line."""
    objects = name_all(rows)
    lines: list[LogLine] = []
    for trail, row in rows:
        words = trail.words(row, row.log_before)
        if words is None or not any(words):
            continue
        page, record = pages[trail.record], objects[trail.record].get(row.log_record)
        subject = Subject(trail.record, row.log_record)
        line = LogLine(
            at=getattr(row, trail.at),
            by=objects[get_user_model()].get(user_key(row)) if trail.is_history else getattr(row, trail.by),
            manner=manner_of(row),
            record=subject,
            kind=page.opts.verbose_name,
            name=name_then(row, page) or (page.label(record) if record else str(REMOVED)),
            address=subject.address if trail.has_page and record else "",
        )
        same = [one for one in lines if (one.by, one.record) == (line.by, line.record) and one.at - line.at < TOGETHER]
        if not same:
            lines.append(line)
        into = same[0] if same else line
        sentence, changed = str(words[0]).removesuffix("."), words[1]
        if sentence and sentence not in into.sentences:
            into.sentences.insert(0, sentence)
        into.changes[:0] = changed
    return lines


def name_all(rows: Iterable[tuple[Trail, Any]]) -> dict[type[Model], dict[Any, Any]]:
    """The records that the rows are about, and all to which they refer, put into the rows; one statement for each
    model.
    """
    wanted: dict[type[Model], set[Any]] = defaultdict(set)
    references = []
    for trail, row in rows:
        wanted[trail.record].add(row.log_record)
        wanted[get_user_model()].add(user_key(row) if trail.is_history else None)
        for one in row._meta.concrete_fields:
            if one.is_relation and not one.name.startswith("pgh_"):
                references += [
                    (version, one, getattr(version, one.attname)) for version in (row, row.log_before) if version
                ]
    for _row, one, key in references:
        wanted[one.related_model].add(key)
    objects = {model: model._base_manager.in_bulk(keys - {None}) for model, keys in wanted.items()}
    for row, one, key in references:
        one.set_cached_value(row, objects[one.related_model].get(key, REMOVED) if key else None)
    return objects


def name_then(row: Any, page: Any) -> str:
    """How the row itself calls its record; empty where it does not: the names of people and applications are in no
    history.
    """
    if isinstance(row, LogEntry):
        return row.object_repr
    model: Any = getattr(row, "pgh_tracked_model", None)
    if model is not page.model or (hasattr(model, "name") and not hasattr(row, "name")):
        return ""
    names = [one.attname for one in page.opts.concrete_fields if not one.generated and hasattr(row, one.attname)]
    return page.label(model(**{name: getattr(row, name) for name in names}))


def manner_of(row: Any) -> str:
    """How something was done by nobody who was logged in."""
    context = getattr(row, "pgh_context", None)
    if context and context.metadata.get("url"):
        return _("a visitor who was not logged in")
    return _("outside the portal’s pages")
