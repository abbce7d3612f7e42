"""The building blocks of reports. Apps define tables and figures, and `contents.py` registers them here."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from django.db.models import Model
from django.urls import reverse
from django.utils.http import urlencode

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.operations.monthly_email import COUNTED

# A decimal is an amount in euros.
Value = int | Decimal | date | str | None


@dataclass(frozen=True)
class ReportRow:
    """A row of a report table.

    A value of None means that nothing is on record, which is different from zero. `url` is the path of the
    desk's list with the records that the row counts.
    """

    label: str
    values: Sequence[Value]
    url: str = ""
    # Whether a figure is also shown large at the top of the yearly report, and the whole of which it is a part there.
    is_key: bool = False
    out_of: int = 0
    # Whether the row only explains the one above it.
    is_detail: bool = False
    # Whether a figure is counted on the year's last day, rather than over the whole year.
    is_at_year_end: bool = False
    # The words that say what a figure lacks. They name the year, because the next year's report repeats them.
    caveat: str = ""
    # The label below a large number, in the grammatical form that this number needs.
    key_label: str = ""
    # Why this figure and others may be too low. The yearly report says it once, at its top.
    shared_caveat: str = ""


@dataclass(frozen=True)
class ReportTable:
    """The definition of a report table. `rows` is a function that computes the rows for a given year."""

    name: str
    title: LazyText
    columns: Sequence[LazyText]
    rows: Callable[[int], list[ReportRow]]
    # The heading of the column with the rows' labels.
    subject: LazyText


@dataclass(frozen=True)
class FilledTable:
    """A report table together with its computed rows for one year."""

    table: ReportTable
    rows: list[ReportRow]


def monthly_email_figures(year: int) -> list[ReportRow]:
    """Return a report row for each statistic that the monthly email contains, counted over the whole year."""
    first_day = date(year, 1, 1)
    last_day = date(year, 12, 31)
    return [
        ReportRow(label=str(figure.words), values=[figure.count(first_day, last_day)], url=figure.whole_list(year))
        for figure in COUNTED
    ]


# Each of these functions adds rows to the table "In figures".
FIGURES: list[Callable[[int], list[ReportRow]]] = []


def summary_figure_rows(year: int) -> list[ReportRow]:
    """Return the rows of the yearly report's summary table, "In figures", collected from all the apps."""
    rows = []
    for compute_rows in FIGURES:
        rows += compute_rows(year)
    return rows


# These tables are only in the yearly report's workbook. They have details that would clutter a paper for the board.
YEAR: list[ReportTable] = []


def list_url(model: type[Model], **lookups: object) -> str:
    """Return the URL of the admin list that shows the model's records which match `lookups`."""
    changelist_url = reverse(f"admin:{model._meta.label_lower.replace('.', '_')}_changelist")
    query = {}
    for name, value in lookups.items():
        if isinstance(value, list):
            # No record has the primary key 0, and the list refuses an empty value.
            value = ",".join(map(str, value)) or "0"
        query[name] = str(value)
    return f"{changelist_url}?{urlencode(query)}"


def compute_tables(tables: list[ReportTable], year: int) -> list[FilledTable]:
    """Compute a report's tables for a year, and return each table's definition together with its rows.

    Rows of only zeros are left out, and so are tables without rows.
    """
    filled = []
    for table in tables:
        rows = [row for row in table.rows(year) if any(value != 0 for value in row.values)]
        if rows:
            filled.append(FilledTable(table, rows))
    return filled
