"""Keeps the columns of rows pasted from a spreadsheet into a plain text field. HTML would collapse their tabs."""

import re
from itertools import groupby

from cluster_portal.base.text.tables import EMPTY_CELL

# A tab that only indents, or follows the marker of a list item, makes no column.
_MARKER = re.compile(r"^\s*(?:[-–—+*o§Ø]|[\w.]{1,8}[.)])\t")
_TAB_BETWEEN_WORDS = re.compile(r"\S *\t\s*\S")
# Such a line is an item with a bullet, a row of a Markdown table, or HTML.
_OTHER_MARKUP = re.compile(r"^\s*[•·▪●○◦‣■□\uf000-\uf0ff]|\||</?[a-z]+[ >]", re.IGNORECASE)


def with_bars(text: str) -> str:
    """Write neighbouring lines that have columns with a bar for each tab, and a dash for each empty cell."""
    written: list[str] = []
    for may_be_rows, group in groupby(text.split("\n"), _may_be_row):
        lines = list(group)
        if may_be_rows and len(lines) > 1 and any(map(_has_columns, lines)):
            rows = _cells_of(lines, begins_text=not written)
            # The no-break space keeps a first cell such as "1." from starting a list. Two spaces end the line.
            lines = ["\xa0| ".join(cell or EMPTY_CELL for cell in row) + "  " for row in rows]
        written += lines
    return "\n".join(written)


def _may_be_row(line: str) -> bool:
    return "\t" in line and bool(line.strip()) and not _OTHER_MARKUP.search(line)


def _has_columns(line: str) -> bool:
    return _TAB_BETWEEN_WORDS.search(_MARKER.sub("", line)) is not None


def _cells_of(lines: list[str], *, begins_text: bool) -> list[list[str]]:
    """Split the lines into cells."""
    rows = [[cell.strip() for cell in line.split("\t")] for line in lines]
    filled_rows = [[cell for cell in row if cell] for row in rows]
    if _are_equally_long(filled_rows) and not _are_equally_long(rows) and all(row[-1] for row in rows):
        # A writer has pressed Tab until the words lined up.
        return filled_rows
    if begins_text:
        # A form strips the white space before a text, and with it a table's empty corner.
        rows[0] = [""] * (len(rows[1]) - len(rows[0])) + rows[0]
    return rows


def _are_equally_long(rows: list[list[str]]) -> bool:
    return len({len(row) for row in rows}) == 1
