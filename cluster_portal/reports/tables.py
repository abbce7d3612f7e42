"""What the reports tell: tables and figures; `contents.py` lists them."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.http import urlencode
from django.utils.translation import gettext_lazy as _

from cluster_portal.operations.month import COUNTED

Value = int | str | None


@dataclass(frozen=True)
class ReportRow:
    """A line of a table; None: nothing is on record, which is not the same as none. `address`: where its
    records are.
    """

    label: str
    values: Sequence[Value]
    address: str = ""


@dataclass(frozen=True)
class ReportTable:
    """`rows` is given the year."""

    name: str
    title: str | Promise
    columns: Sequence[str | Promise]
    rows: Callable[[int], list[ReportRow]]
    hint: str | Promise = ""


@dataclass(frozen=True)
class Filled:
    """A table with the rows of a year."""

    table: ReportTable
    rows: list[ReportRow]


def counted(year: int) -> list[ReportRow]:
    """What apps have counted for the month's email as well (`operations/month.py`)."""
    first, last = date(year, 1, 1), date(year, 12, 31)
    return [ReportRow(str(one.words), [one.count(first, last)], one.whole_list(year)) for one in COUNTED]


FIGURES: list[Callable[[int], list[ReportRow]]] = [counted]


def figures(year: int) -> list[ReportRow]:
    return [row for rows in FIGURES for row in rows(year)]


IN_FIGURES = ReportTable("figures", _("In figures"), [_("Number")], figures)
YEAR: list[ReportTable] = []
READINESS: list[ReportTable] = []


def listed(records: QuerySet, filters: str = "", **lookups: Any) -> tuple[int, str]:
    """How many of the records these lookups find, and the address of the desk's list that shows them. `filters` is what
    tells that list which records are meant, where they are not all.
    """
    address = reverse(f"admin:{records.model._meta.label_lower.replace('.', '_')}_changelist")
    query = {name: ",".join(map(str, value)) if isinstance(value, list) else value for name, value in lookups.items()}
    return records.filter(**lookups).distinct().count(), f"{address}?{urlencode(query)}{filters}"


def fill(tables: list[ReportTable], year: int) -> list[Filled]:
    """The tables that have something to say, without their lines of zeros."""
    filled = [
        Filled(table, [row for row in table.rows(year) if any(value != 0 for value in row.values)]) for table in tables
    ]
    return [one for one in filled if one.rows]
