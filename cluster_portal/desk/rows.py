"""Records of several tables in one list: what waits, what ends when, what the desk's search finds."""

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
    """Records of one table, and how a row shows one of them.

    `records` is given the person at the desk, or in a search the words typed. `label` and `moment` are fields or
    expressions of the record; `page` is the name of the address that takes its key. `whole_list` is the name of a
    list's address, with the parameters of its filter, for those that are not shown, or for the `step` that is taken
    there with all at once. `area` is whose work it is, where the page is none of the desk's own.
    """

    name: str
    title: str | Promise
    records: Callable[[Any], QuerySet]
    page: str
    label: str | Combinable = "name"
    moment: str | Combinable = "created_at"
    hint: str | Promise = ""
    whole_list: str = ""
    step: str | Promise = ""
    area: str = ""


@dataclass(frozen=True)
class Row:
    source: Source
    key: Any
    label: str
    moment: datetime
    total: int  # how many rows its source has, shown or not

    @property
    def address(self) -> str:
        return reverse(self.source.page, args=[self.key])

    @cached_property
    def age(self) -> str:
        """For how many days it has been there, in words."""
        days = (timezone.localdate() - timezone.localtime(self.moment).date()).days
        if days <= 0:
            return _("today")
        return ngettext("%(count)d day", "%(count)d days", days) % {"count": days}


@dataclass(frozen=True)
class Group:
    """The first rows of a source that has any."""

    source: Source
    rows: list[Row]

    @property
    def total(self) -> int:
        return self.rows[0].total

    @property
    def whole_list(self) -> str:
        """The address of the list with all of them; empty where no list has them, or all are shown and nothing is done
        there.
        """
        name, _mark, parameters = self.source.whole_list.partition("?")
        return f"{reverse(name)}?{parameters}" if name and (self.source.step or self.total > len(self.rows)) else ""


def rows_of(source: Source, records: QuerySet, most: int, newest_first: bool = False) -> list[Row]:
    """The first `most` of these records; each row knows how many there are."""
    found = records.order_by().annotate(
        row_label=Cast(source.label, TextField()),
        row_moment=Cast(source.moment, DateTimeField()),
        row_total=Window(Count("*")),
    )
    ordered = found.order_by("-row_moment" if newest_first else "row_moment", "pk")
    return [Row(source, *row) for row in ordered.values_list("pk", "row_label", "row_moment", "row_total")[:most]]


def groups(sources: Iterable[Source], found: Iterable[list[Row]]) -> list[Group]:
    """The rows of each source that has any."""
    return [Group(source, rows) for source, rows in zip(sources, found, strict=True) if rows]


FOUND_SHOWN = 10
SEARCHED: list[Source] = []  # `records` of each gets the words as typed; `contents.py` lists them


def search(words: str, sources: list[Source]) -> list[Group]:
    """What of these sources has the words, the newest first. Nothing where they have neither a letter nor a digit."""
    if not any(map(str.isalnum, words)):
        return []
    found = [rows_of(source, source.records(words), FOUND_SHOWN, newest_first=True) for source in sources]
    return groups(sources, found)
