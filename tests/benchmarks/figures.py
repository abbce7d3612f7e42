"""A measured figure with its reference and goal, and the output of figures as a table and as JSON."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

HEADINGS = ("", "figure", "value", "unit", "reference", "its value", "ratio", "ms", "its ms", "goal")


@dataclass(frozen=True)
class Figure:
    """A measured `value` and its `reference_value`, both in `unit`. The limits that are set form its goal."""

    name: str
    value: float
    unit: str
    reference: str = ""
    reference_value: float | None = None
    ratio_at_least: float | None = None
    ratio_at_most: float | None = None
    at_most: float | None = None
    # A rate of requests comes with the median response times of the page and of its reference.
    ms: float | None = None
    reference_ms: float | None = None

    @property
    def ratio(self) -> float | None:
        """Return the value divided by the reference value, or None if that is missing or zero."""
        return self.value / self.reference_value if self.reference_value else None

    @property
    def goal(self) -> str:
        """Return the goal as text, or an empty string if the figure has no goal."""
        parts = []
        if self.ratio_at_least is not None:
            parts.append(f"at least {self.ratio_at_least:g} of it")
        if self.at_most is not None:
            parts.append(f"at most {self.at_most:g} {self.unit}")
        if self.ratio_at_most is not None:
            parts.append(f"at most {self.ratio_at_most:g} times it" if self.ratio_at_most != 1 else "the same as it")
        return ", ".join(parts)

    @property
    def ok(self) -> bool:
        """Return whether the goal is met. A goal for the ratio is missed if there is no ratio."""
        ratio = self.ratio
        return (
            (self.at_most is None or self.value <= self.at_most)
            and (self.ratio_at_least is None or (ratio is not None and ratio >= self.ratio_at_least))
            and (self.ratio_at_most is None or (ratio is not None and ratio <= self.ratio_at_most))
        )

    def as_dict(self) -> dict:
        """Return the figure in the format of bench.json."""
        names = ["name", "value", "unit", "reference", "reference_value", "ratio", "goal", "ok"]
        if self.ms is not None:
            names += ["ms", "reference_ms"]
        return {name: rounded(getattr(self, name)) for name in names}


def rounded(value):
    """Round a float to four significant digits. Return any other value unchanged."""
    return float(f"{value:.4g}") if isinstance(value, float) else value


def shown(value: float | None) -> str:
    """Format a number for the table: as a whole number from 100 up, otherwise with three significant digits."""
    if value is None:
        return "–"
    return f"{value:,.0f}" if value == int(value) or abs(value) >= 100 else f"{value:.3g}"


def table(figures: Sequence[Figure]) -> str:
    """Format the figures as a text table. Rows that miss their goal start with BEHIND."""
    rows = [HEADINGS]
    for figure in figures:
        mark = "" if not figure.goal else "ok" if figure.ok else "BEHIND"
        numbers = (shown(figure.value), figure.unit, figure.reference, shown(figure.reference_value))
        times = (shown(figure.ms), shown(figure.reference_ms))
        rows.append((mark, figure.name, *numbers, shown(figure.ratio), *times, figure.goal))
    widths = [max(len(row[column]) for row in rows) for column in range(len(HEADINGS))]
    numeric = {2, 5, 6, 7, 8}
    lines = [
        "  ".join(
            cell.rjust(width) if column in numeric else cell.ljust(width)
            for column, (cell, width) in enumerate(zip(row, widths, strict=True))
        ).rstrip()
        for row in rows
    ]
    behind = sum(not figure.ok for figure in figures)
    summary = (
        f"{behind} of {sum(bool(figure.goal) for figure in figures)} goals are missed."
        if behind
        else "All goals are met."
    )
    return "\n".join([*lines, "", summary])


def write(figures: Sequence[Figure], path: Path) -> None:
    """Write the figures to `path` as JSON."""
    path.write_text(
        json.dumps({"figures": [figure.as_dict() for figure in figures]}, indent=1, ensure_ascii=False) + "\n"
    )
