"""Keeps the columns of rows pasted from a spreadsheet into a plain text field. HTML would collapse their tabs."""

import re
from itertools import groupby, pairwise

from cluster_portal.base.text.tables import EMPTY_CELL

# A spreadsheet puts quotation marks around a cell with several lines, and their line breaks do not end the row.
_LINE = re.compile(r'((?:(?<![^\t\n])"(?:[^"\t]|"")+"(?=[\t\n])|[^\n])*)\n')
# A quotation mark alone at the end of a line may instead be a ditto mark.
_LINE_WITH_DITTO = re.compile(r'((?:(?<![^\t\n])"(?!\n)(?:[^"\t]|"")+"(?=[\t\n])|[^\n])*)\n')
# A tab that only indents, or follows the marker of a list item, makes no column. "Nr." is a heading.
_MARKER = re.compile(r"^\s*(?!N[ro]\.)(?:[^\w\s]|[oØ]|\(?[\w.]{1,8}[.)]|\d\.\d)\t")
_TAB_BETWEEN_WORDS = re.compile(r"\S *\t\s*\S")
_INDENTED_SENTENCE = re.compile(r"\t[^\t\n]*[.,:!?] *\n")
# Such a line is an item with a bullet, a row of a Markdown table, or HTML.
_OTHER_MARKUP = re.compile(r"^\s*[•·▪●○◦‣■□\uf000-\uf0ff|]|\t *\||\| *\t|</?[a-z]+[ >]", re.IGNORECASE)
# This line stands under the headings of a Markdown table, whose rows need no outer bars.
_DELIMITER_ROW = re.compile(r"(?m)^[ :]*-+[ :]*\|[ :]*-[ :|-]*$")
# A bar within a word or a URL does not look like the border of a cell.
_SPACED_BAR = re.compile(r"(?<!\S)\||\|(?!\S)")
# A submitted text may be huge, so only its ends are searched for a table.
_CHARACTERS_READ = 5000
_TAB_WIDTH = 8
# The no-break space keeps a first cell such as "1." from starting a list.
BAR = "\xa0| "
_DOT = "\xa0• "


def separate_cells_with_bars(text: str) -> str:
    """Write the text's tables with a bar between the cells, and a dash for each empty cell."""
    if "\t" not in text:
        return text
    written: list[str] = []
    has_markdown_table = _DELIMITER_ROW.search(text) is not None
    for lines in _group_row_and_text_lines(text):
        is_markdown = has_markdown_table and all("|" in line for line in lines)
        if _is_table(lines) and not is_markdown:
            written += _table_with_bars(lines, starts_text=not written)
        else:
            written += lines
    return "\n".join(written)


def fill_empty_outer_cells(text: str) -> str:
    """Write a dash in a table's empty cell at either end of the text, which a form would strip as white space."""
    words = text.strip()
    if not words:
        return text
    before, _words, after = text.partition(words)
    trimmed = before.rpartition("\n")[2] + words + after.partition("\n")[0]
    first_cell = last_cell = ""
    may_have_corner = trimmed.startswith("\t") and not _INDENTED_SENTENCE.match(trimmed)
    if may_have_corner and _is_table(_group_row_and_text_lines(trimmed[:_CHARACTERS_READ])[0]):
        first_cell = EMPTY_CELL
    if trimmed.endswith("\t"):
        last_run = _group_row_and_text_lines(trimmed[-_CHARACTERS_READ:])[-1]
        if _is_table(last_run) and not _is_aligned_with_extra_tabs(last_run):
            last_cell = EMPTY_CELL
    if first_cell or last_cell:
        return first_cell + trimmed + last_cell
    return text


def _group_row_and_text_lines(text: str) -> list[list[str]]:
    """Split the text into runs of lines that may be rows, and the runs of other lines between them."""
    readings = [pattern.findall(text + "\n") for pattern in (_LINE, _LINE_WITH_DITTO)]
    # The wrong reading joins or splits rows, which then differ in width from their neighbours.
    lines = min(readings, key=_count_width_changes)
    return [list(run) for _may_be_rows, run in groupby(lines, _may_be_row)]


def _count_width_changes(lines: list[str]) -> int:
    tab_counts = [line.count("\t") for line in lines]
    return sum(above != below for above, below in pairwise(tab_counts) if above and below)


def _may_be_row(line: str) -> bool:
    return "\t" in line and not _OTHER_MARKUP.search(line)


def _is_table(lines: list[str]) -> bool:
    """Return whether a run of lines has columns, rather than being a list or indented paragraphs."""
    rows = [line for line in lines if line.strip()]
    if not _may_be_row(lines[0]) or all(row.lstrip().startswith("-\t") for row in rows):
        return False
    with_columns = sum(_TAB_BETWEEN_WORDS.search(_MARKER.sub("", row)) is not None for row in rows)
    if with_columns == 1:
        tab_counts = [row.count("\t") for row in rows]
        return tab_counts.count(max(tab_counts)) > 1
    return with_columns > 1


def _table_with_bars(lines: list[str], *, starts_text: bool) -> list[str]:
    is_lined_up = _is_aligned_with_extra_tabs(lines)
    written: list[str] = []
    for line in _without_inner_spacer_rows(lines):
        cells = [_cell_text(cell) for cell in line.split("\t")]
        separator = BAR
        if is_lined_up or not any(cells):
            cells = [cell for cell in cells if cell]
        elif starts_text and not written and _may_lack_top_left_cell(lines):
            # The columns of this row are unknown, so it claims none.
            separator = _DOT
        # Two spaces end the line.
        written.append(separator.join(cell or EMPTY_CELL for cell in cells) + "  ")
    return written


def _without_inner_spacer_rows(lines: list[str]) -> list[str]:
    """Drop the empty rows within a table. They would split it, and move its totals away from their columns."""
    return [line for number, line in enumerate(lines) if line.strip() or number in (0, len(lines) - 1)]


def _is_aligned_with_extra_tabs(lines: list[str]) -> bool:
    """Return whether the writer pressed Tab as often as each gap needed. A spreadsheet gives all rows equally many."""
    rows = [line for line in lines if line.strip()]
    return _count_width_changes(rows) > 0 and len(set(map(_tab_stops_of_cells, rows))) == 1


def _tab_stops_of_cells(row: str) -> tuple[int, ...]:
    """Return the tab stops at which a text field shows the row's filled cells."""
    stops = []
    stop = 0
    for cell in row.split("\t"):
        if cell.strip():
            stops.append(stop)
        stop += len(cell) // _TAB_WIDTH + 1
    return tuple(stops)


def _may_lack_top_left_cell(lines: list[str]) -> bool:
    return not lines[0].startswith(("\t", f"{EMPTY_CELL}\t")) and lines[0].count("\t") < lines[1].count("\t")


def _cell_text(cell: str) -> str:
    if "\n" in cell:
        cell = cell[1:-1].strip().replace('""', '"').replace("\n", _DOT)
    return _SPACED_BAR.sub("¦", cell.strip())
