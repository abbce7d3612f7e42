"""Places the cells of tables in their columns, and limits how many cells a text may have."""

import re
from html.parser import HTMLParser

from markdown_it.rules_block import StateBlock
from markdown_it.rules_block.table import escapedSplit, getLine, table
from markdown_it.rules_core import StateCore
from markdown_it.token import Token

from cluster_portal.base.text.shortening import shorten

# All tables of a text together, counted as rows times columns. It allows for a dozen facts about each of 300 members.
CELLS_MAX = 4000
CELLS = {"th", "td"}
ROW_GROUPS = {"thead", "tbody"}
# A merged cell is repeated in each place that it covers, so a long one would multiply the size of the text.
_REPEATED_LENGTH = 60
EMPTY_CELL = "–"

Attributes = list[tuple[str, str | None]]


class TooManyCells(Exception):
    """The tables of a text have more than `CELLS_MAX` cells."""


class Grid:
    """The texts of one table's cells, in the rows and columns where a browser shows them."""

    def __init__(self) -> None:
        self.rows: list[dict[int, str]] = []
        self.width = 0
        self._next_column = 0
        # For each column, the text of its latest cell and the number of the last row that this cell covers.
        self._above: dict[int, tuple[str, int]] = {}

    @property
    def size(self) -> int:
        """The number of cells once short rows are padded."""
        return len(self.rows) * self.width

    def start_row_group(self) -> None:
        """Start the table's head or body, into which no earlier cell reaches."""
        self._above = {}

    def start_row(self) -> None:
        """Add a row with the merged cells that reach into it from above."""
        self.rows.append({column: text for column, (text, last) in self._above.items() if last > len(self.rows)})
        self._next_column = 0

    def add_cell(self, text: str, attributes: Attributes) -> None:
        """Put a cell into the first free column of the last row."""
        row = self.rows[-1]
        first = self._next_column
        while first in row:
            first += 1
        self._next_column = first + (_parse_cell_span(attributes, "colspan") or 1)
        # A `rowspan` of 0 means all remaining rows.
        last_row = len(self.rows) + (_parse_cell_span(attributes, "rowspan") or CELLS_MAX) - 1
        repeated = shorten(text, _REPEATED_LENGTH)
        for column in range(first, self._next_column):
            row[column] = repeated
            self._above[column] = (repeated, last_row)
        row[first] = text
        self.width = max(self.width, self._next_column)

    def lines(self) -> list[str]:
        """Return a line for each row that has any text. Every line has every column, with bars between them."""
        filled_rows = [row for row in self.rows if any(row.values())]
        return [" | ".join(row.get(column) or EMPTY_CELL for column in range(self.width)) for row in filled_rows]


def _parse_cell_span(attributes: Attributes, name: str) -> int:
    """Read a cell's `colspan` or `rowspan` as leniently as a browser does. Five digits are enough to pass the limit."""
    number = re.match(r"\s*\+?0*([0-9]{1,5})", dict(attributes).get(name) or "")
    if number is None:
        return 1
    return int(number[1])


def parse_table_with_extra_cells(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Read a table that is as wide as its longest row. markdown-it's own rule drops the cells beyond the head's."""
    first_token = len(state.tokens)
    is_table = table(state, start, end, silent)
    if silent or not is_table:
        return is_table
    tokens = state.tokens[first_token:]
    lines = [getLine(state, token.map[0]).strip() for token in tokens if token.type == "tr_open" and token.map]
    head_width = sum(token.type == "th_open" for token in tokens)
    if not lines[0].startswith("|"):
        lines = [_with_empty_first_cell(line, head_width) for line in lines]
    rows = [_split_markdown_row(line) for line in lines]
    width = max(head_width, *map(len, rows))
    del state.tokens[first_token:]
    for token in tokens:
        if token.type == "tr_open":
            cells = rows.pop(0)
            cells += [""] * (width - len(cells))
        elif token.type == "inline":
            token.content = cells.pop(0)
        elif token.type == "tr_close":
            _append_cell_tokens(state, cells)
        # `append` would count this token's cell towards the limit a second time.
        state.tokens.extend([token])
    return True


def _with_empty_first_cell(line: str, width: int) -> str:
    """Mark the first cell of a row such as " | 2 | 3". In a table without outer bars, its first bar ends that cell."""
    if line.startswith("|") and len(escapedSplit(line)) <= width:
        return f"|{line}"
    return line


def _split_markdown_row(line: str) -> list[str]:
    """Return the cells of a row of Markdown, up to the last one that is filled."""
    cells = [cell.strip() for cell in escapedSplit(line.removeprefix("|"))]
    while cells and not cells[-1]:
        cells.pop()
    return cells


def _append_cell_tokens(state: StateBlock, cells: list[str]) -> None:
    """Add cells of the same kind as the one with which the parser's output ends."""
    tag = state.tokens[-1].tag
    for cell in cells:
        state.push(f"{tag}_open", tag, 1)
        state.push("inline", "", 0).content = cell
        state.push(f"{tag}_close", tag, -1)


def limit_markdown_cells(state: StateCore) -> None:
    """Make the parser raise TooManyCells at the first cell past the limit. This is a markdown-it core rule."""
    state.tokens = _CountedTokens()


class _CountedTokens(list[Token]):
    """The parser's output. Counting here is exact, because the parser itself finds the tables and pads their rows."""

    cells = 0

    def append(self, token: Token) -> None:
        if token.type in ("th_open", "td_open"):
            self.cells += 1
            if self.cells > CELLS_MAX:
                raise TooManyCells
        super().append(token)


def limit_html_cells(html: str) -> None:
    """Raise TooManyCells if the tables of the sanitised HTML are past the limit."""
    if "<table" in html:
        _CellCounter().feed(html)


class _CellCounter(HTMLParser):
    """Lays out the tables of sanitised HTML, and stops as soon as they are past the limit."""

    def __init__(self) -> None:
        super().__init__()
        self.cells = 0
        self.open_tables: list[Grid] = []

    def handle_starttag(self, tag: str, attrs: Attributes) -> None:
        """Add a table or a part of one, and count the cells that it brings."""
        if tag == "table":
            self.open_tables.append(Grid())
        if not self.open_tables:
            return
        grid = self.open_tables[-1]
        size_before = grid.size
        if tag in ROW_GROUPS:
            grid.start_row_group()
        elif tag == "tr":
            grid.start_row()
        elif tag in CELLS:
            grid.add_cell("", attrs)
        self.cells += grid.size - size_before
        if self.cells > CELLS_MAX:
            raise TooManyCells

    def handle_endtag(self, tag: str) -> None:
        if tag == "table":
            self.open_tables.pop()
