"""The rows of the desk's table of figures.

Only a submitted table has forms behind its rows, because building hundreds of forms takes longer than the whole page.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from django.forms.utils import ErrorList

from cluster_portal.base.money import format_amount
from members.figures.forms import FiguresForm, fingerprint, shown_values
from members.models import YearlyFigures
from members.models.figures import Figure


class FigureCell(NamedTuple):
    """One input of the table. `name` is that of its field in `FiguresForm`."""

    name: str
    label: str
    value: str
    errors: ErrorList | None = None


@dataclass(frozen=True)
class FiguresRow:
    """One member's inputs. `seen` and `questioned` are the values of the hidden fields of `FiguresForm`."""

    figures: YearlyFigures
    cells: list[FigureCell]
    seen: str
    questioned: str = ""
    # These errors belong to none of the visible inputs.
    errors: ErrorList | None = None


def stored_rows(listed: Sequence[YearlyFigures], columns: Sequence[str]) -> list[FiguresRow]:
    labels = _labels(columns)
    rows = []
    for figures in listed:
        stored = shown_values(figures, columns)
        cells = [FigureCell(name, labels[name], _format_input(stored[name])) for name in labels]
        rows.append(FiguresRow(figures, cells, seen=fingerprint(*stored.values())))
    return rows


def _format_input(value: Figure | str) -> str:
    if value is None or isinstance(value, str):
        return value or ""
    return format_amount(value)


def submitted_rows(forms: Sequence[FiguresForm], columns: Sequence[str]) -> list[FiguresRow]:
    labels = _labels(columns)
    rows = []
    for form in forms:
        cells = [FigureCell(name, labels[name], form[name].value() or "", form.errors.get(name)) for name in labels]
        questioned = form["questioned"].value() or ""
        rows.append(FiguresRow(form.figures, cells, form["seen"].value(), questioned, form.non_field_errors()))
    return rows


def _labels(columns: Sequence[str]) -> dict[str, str]:
    return {name: str(FiguresForm.base_fields[name].label) for name in columns}
