"""The building blocks of reports. Apps define tables and figures, and `contents.py` registers them here."""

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
    """A row of a report table.

    A value of None means that nothing is on record, which is different from zero. `address` is the URL path of the
    desk's list with the records that the row counts.
    """

    label: str
    values: Sequence[Value]
    address: str = ""


@dataclass(frozen=True)
class ReportTable:
    """The definition of a report table. `rows` is a function that computes the rows for a given year."""

    name: str
    title: str | Promise
    columns: Sequence[str | Promise]
    rows: Callable[[int], list[ReportRow]]
    hint: str | Promise = ""
    # Whether the values are sentences, which wrap, and not figures, which line up on the right.
    is_text: bool = False


@dataclass(frozen=True)
class Filled:
    """A report table together with its computed rows for one year."""

    table: ReportTable
    rows: list[ReportRow]


def monthly_email_figures(year: int) -> list[ReportRow]:
    """Return a report row for each statistic that the monthly email contains, counted over the whole year."""
    first_day = date(year, 1, 1)
    last_day = date(year, 12, 31)
    return [
        ReportRow(label=str(figure.words), values=[figure.count(first_day, last_day)], address=figure.whole_list(year))
        for figure in COUNTED
    ]


# Each of these functions adds rows to the table "In figures".
FIGURES: list[Callable[[int], list[ReportRow]]] = [monthly_email_figures]


def figures(year: int) -> list[ReportRow]:
    """Return the rows of the yearly report's summary table, "In figures", collected from all the apps."""
    rows = []
    for compute_rows in FIGURES:
        rows += compute_rows(year)
    return rows


IN_FIGURES = ReportTable(name="figures", title=_("In figures"), columns=[_("Number")], rows=figures)
# These are the tables of the yearly report, and of the report on the cluster's readiness for a quality label.
YEAR: list[ReportTable] = []
READINESS: list[ReportTable] = []


def listed(records: QuerySet, filters: str = "", **lookups: Any) -> tuple[int, str]:
    """Count the records that match `lookups`, and return (count, URL of the admin list that shows those records).

    If `records` is already filtered, pass the equivalent query string, starting with "&", as `filters`. It is appended
    to the URL.
    """
    changelist_url = reverse(f"admin:{records.model._meta.label_lower.replace('.', '_')}_changelist")
    query = {}
    for name, value in lookups.items():
        if isinstance(value, list):
            value = ",".join(map(str, value))
        query[name] = value
    count = records.filter(**lookups).distinct().count()
    return count, f"{changelist_url}?{urlencode(query)}{filters}"


def fill(tables: list[ReportTable], year: int) -> list[Filled]:
    """Compute a report's tables for a year, and return each table's definition together with its rows.

    Rows of only zeros are left out, and so are tables without rows.
    """
    filled = []
    for table in tables:
        rows = [row for row in table.rows(year) if any(value != 0 for value in row.values)]
        if rows:
            filled.append(Filled(table, rows))
    return filled
