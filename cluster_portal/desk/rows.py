"""Uniform lists of records from several tables, for the desk's to-do items, upcoming dates and search results."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any

from django.db.models import Count, DateTimeField, QuerySet, TextField, Window
from django.db.models.expressions import Combinable
from django.db.models.functions import Cast
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import ngettext


@dataclass(frozen=True)
class Source:
    """A set of records for the desk's start page or search, and how to display each of them as a row."""

    name: str
    title: str | Promise
    # A function that returns the records. It gets the current user or, in a search, the query.
    records: Callable[[Any], QuerySet]
    # The URL name of a record's page, which takes its primary key.
    page: str
    # The fields or expressions for a row's text and its time.
    label: str | Combinable = "name"
    moment: str | Combinable = "created_at"
    hint: str | Promise = ""
    # The URL name of a list of all these records, optionally followed by "?" and a filter. The link appears if some
    # records are not shown, or if `step` is set.
    whole_list: str = ""
    # The label of an action that can be taken on all the records at once in that list.
    step: str | Promise = ""
    # The `DeskArea` that grants access. It is needed only if `page` does not belong to a model admin.
    area: str = ""


@dataclass(frozen=True)
class Row:
    """One record of a `Source`, as a list displays it."""

    source: Source
    key: int | str
    label: str
    moment: datetime
    # The number of records in the source, including those that are not shown.
    total: int

    @property
    def address(self) -> str:
        """Return the URL of the record's page."""
        return reverse(self.source.page, args=[self.key])

    @cached_property
    def age(self) -> str:
        """Return the time since the row's `moment` as translated text, such as "today" or "3 days"."""
        days = (timezone.localdate() - timezone.localtime(self.moment).date()).days
        if days <= 0:
            return _("today")
        return ngettext("%(count)d day", "%(count)d days", days) % {"count": days}


@dataclass(frozen=True)
class Group:
    """The displayed rows of one source. There is at least one."""

    source: Source
    rows: list[Row]

    @property
    def total(self) -> int:
        """Return the number of records in this group, including those that are not shown."""
        return self.rows[0].total

    @property
    def whole_list(self) -> str:
        """Return the URL of the admin list with all of this group's records, or "" if no link is needed or possible.

        A link is needed if some records are not shown, or if the list offers an action on all of them.
        """
        url_name, _mark, query = self.source.whole_list.partition("?")
        is_needed = self.source.step or self.total > len(self.rows)
        if not url_name or not is_needed:
            return ""
        return f"{reverse(url_name)}?{query}"


def rows_of(source: Source, records: QuerySet, most: int, newest_first: bool = False) -> list[Row]:
    """Turn up to `most` of the records into display rows with a label and a time, oldest first by default.

    `source` says which fields give the label and the time. Each row also has the total number of records.
    """
    annotated = records.order_by().annotate(
        row_label=Cast(source.label, TextField()),
        row_moment=Cast(source.moment, DateTimeField()),
        row_total=Window(Count("*")),
    )
    ordered = annotated.order_by("-row_moment" if newest_first else "row_moment", "pk")
    return [
        Row(source=source, key=pk, label=label, moment=moment, total=total)
        for pk, label, moment, total in ordered.values_list("pk", "row_label", "row_moment", "row_total")[:most]
    ]


def groups(sources: Iterable[Source], found: Iterable[list[Row]]) -> list[Group]:
    """Return a `Group` of display rows for each source (a list on the start page or in the search) that has any.

    `found` has one list of rows for each source, in the same order.
    """
    return [Group(source, rows) for source, rows in zip(sources, found, strict=True) if rows]


SEARCH_RESULTS_SHOWN = 10
# The sources of the desk's search. `contents.py` fills this list.
SEARCHED: list[Source] = []


def search(words: str, sources: list[Source]) -> list[Group]:
    """Search each kind of record in `sources` for the text `words`, and return the newest matches of each as a group.

    A text without any letter or digit finds nothing.
    """
    if not any(character.isalnum() for character in words):
        return []
    found = [rows_of(source, source.records(words), SEARCH_RESULTS_SHOWN, newest_first=True) for source in sources]
    return groups(sources, found)
