"""Keeps the columns of rows pasted from a spreadsheet into a plain text field. HTML would collapse their tabs."""

import re
from itertools import groupby

from cluster_portal.base.text.tables import EMPTY_CELL

# A tab that only indents, or follows the marker of a list item, makes no column.
_MARKER = re.compile(r"^\s*(?:[^\w\s]|[oØ]|\(?[\w.]{1,8}[.)]|\d\.\d)\t")
_TIME_OR_LABEL = re.compile(r"\d\d?[:.]\d\d|.*:$")
_TAB_BETWEEN_WORDS = re.compile(r"\S *\t\s*\S")
# Such a line is an item with a bullet, a row of a Markdown table, or HTML.
_OTHER_MARKUP = re.compile(r"^\s*[•·▪●○◦‣■□\uf000-\uf0ff]|\||</?[a-z]+[ >]", re.IGNORECASE)


def with_bars(text: str) -> str:
    """Write neighbouring lines that have columns with a bar for each tab, and a dash for each empty cell."""
    written: list[str] = []
    for may_be_rows, group in groupby(text.split("\n"), _may_be_row):
        lines = list(group)
        if may_be_rows and _is_table(lines):
            rows = _cells_of(lines, begins_text=not written, ends_text=text.endswith(lines[-1]))
            # The no-break space keeps a first cell such as "1." from starting a list. Two spaces end the line.
            lines = ["\xa0| ".join(cell or EMPTY_CELL for cell in row) + "  " for row in rows]
        written += lines
    return "\n".join(written)


def _may_be_row(line: str) -> bool:
    return "\t" in line and bool(line.strip()) and not _OTHER_MARKUP.search(line)


def _is_table(lines: list[str]) -> bool:
    """Tell the rows of a table from a list or a signature, in which a single line may have words apart."""
    with_columns = sum(_TAB_BETWEEN_WORDS.search(_MARKER.sub("", line)) is not None for line in lines)
    if with_columns == 1:
        # A spreadsheet gives each row the same number of tabs, even if its cells are empty.
        tab_counts = [line.count("\t") for line in lines]
        return tab_counts.count(max(tab_counts)) > 1
    return with_columns > 1


def _cells_of(lines: list[str], *, begins_text: bool, ends_text: bool) -> list[list[str]]:
    """Split the lines into cells. A form strips the tabs around a text, so its first and last row may be short."""
    rows = [[cell.strip() for cell in line.split("\t")] for line in lines]
    whole_rows = rows[:-1] if ends_text else rows
    if begins_text and _lacks_corner(rows) and _are_equally_long(whole_rows[1:]):
        return [["", *rows[0]], *rows[1:]]
    filled_rows = [[cell for cell in row if cell] for row in rows]
    has_labels = all(row[0].endswith(":") for row in rows)
    is_uneven = not _are_equally_long(rows if has_labels else whole_rows)
    if is_uneven and _are_equally_long(filled_rows) and all(row[-1] for row in rows):
        # A writer has pressed Tab until the words lined up.
        return filled_rows
    return rows


def _lacks_corner(rows: list[list[str]]) -> bool:
    """Return whether the first row looks like a head that has lost its empty first cell."""
    head, *body = rows
    if _MARKER.match(f"{head[0]}\t") or _TIME_OR_LABEL.match(head[0]):
        return False
    return len(head) == len(body[0]) - 1 and any(row[1] for row in body)


def _are_equally_long(rows: list[list[str]]) -> bool:
    return len({len(row) for row in rows}) <= 1
