"""Keeps the columns of rows pasted from a spreadsheet into a plain text field. HTML would collapse their tabs."""

import re
from itertools import groupby

from cluster_portal.base.text.tables import EMPTY_CELL

# A tab that only indents, or follows the marker of a list item, makes no column.
_MARKER = re.compile(r"^\s*(?:[^\w\s]|[oØ]|\(?[\w.]{1,8}[.)]|\d\.\d)\t")
_TAB_BETWEEN_WORDS = re.compile(r"\S *\t\s*\S")
# Such a line is an item with a bullet, a row of a Markdown table, or HTML.
_OTHER_MARKUP = re.compile(r"^\s*[•·▪●○◦‣■□\uf000-\uf0ff]|\||</?[a-z]+[ >]", re.IGNORECASE)
# A submitted text may be huge, so only this many lines are read at each of its ends.
_LINES_READ = 20


def with_bars(text: str) -> str:
    """Write the text's tables with a bar for each tab, and a dash for each empty cell."""
    written: list[str] = []
    for lines in _runs(text.split("\n")):
        if not _is_table(lines):
            written += lines
        elif not written and lines[0].count("\t") < lines[1].count("\t"):
            # An older text may have been stripped of its empty corner, so the columns of this row are unknown.
            written += [f"{lines[0]}  ", *map(_row_with_bars, lines[1:])]
        else:
            written += map(_row_with_bars, lines)
    return "\n".join(written)


def with_outer_cells(text: str) -> str:
    """Write a dash in an empty cell at either end of the text, which a form would strip as white space."""
    trimmed = text.strip("\n")
    if trimmed == trimmed.strip("\t"):
        return text
    lines = trimmed.split("\n")
    if trimmed.startswith("\t") and _is_table(_runs(lines[:_LINES_READ])[0]):
        trimmed = EMPTY_CELL + trimmed
    if trimmed.endswith("\t") and _is_table(_runs(lines[-_LINES_READ:])[-1]):
        trimmed += EMPTY_CELL
    return trimmed


def _runs(lines: list[str]) -> list[list[str]]:
    """Split the lines into runs that may be rows, and the runs of other lines between them."""
    return [list(run) for _may_be_rows, run in groupby(lines, _may_be_row)]


def _may_be_row(line: str) -> bool:
    return "\t" in line and bool(line.strip()) and not _OTHER_MARKUP.search(line)


def _is_table(lines: list[str]) -> bool:
    """Return whether a run of lines is a table, rather than a list or words that were only lined up with tabs."""
    if not _may_be_row(lines[0]) or all(line.startswith("-\t") for line in lines):
        return False
    # A spreadsheet gives each row the same number of tabs. A writer presses Tab as often as each gap needs.
    tab_counts = [line.count("\t") for line in lines]
    filled_counts = {sum(map(bool, _cells_of(line))) for line in lines}
    if len(set(tab_counts)) > 1 and len(filled_counts) == 1:
        return False
    with_columns = sum(_TAB_BETWEEN_WORDS.search(_MARKER.sub("", line)) is not None for line in lines)
    if with_columns == 1:
        return tab_counts.count(max(tab_counts)) > 1
    return with_columns > 1


def _cells_of(line: str) -> list[str]:
    return [cell.strip() for cell in line.split("\t")]


def _row_with_bars(line: str) -> str:
    # The no-break space keeps a first cell such as "1." from starting a list. Two spaces end the line.
    return "\xa0| ".join(cell or EMPTY_CELL for cell in _cells_of(line)) + "  "
