"""The rows of an uploaded workbook as texts: `sheet.py ROWS_MAX COLUMNS_MAX LETTERS_MAX < upload > sheets`, in JSON.

Run by `confined.py` as a program of its own: such a file is packed, and a small one can unpack to any size.
"""

import io
import json
import re
import sys
import zipfile
from datetime import datetime, time, timedelta
from typing import Any

TOO_MUCH, PROTECTED = 3, 4


def read_book(
    content: bytes, rows_max: int, columns_max: int, letters_max: int
) -> dict[str, list[tuple[int, list[str]]] | None]:
    """The sheets by name with their rows (None where hidden), one too many where a sheet is too long. Exits with TOO_MUCH text."""
    from python_calamine import SheetTypeEnum, SheetVisibleEnum, load_workbook  # only here: few need it

    refuse_merged_cells_of_open_document(content)
    book = load_workbook(io.BytesIO(content))
    sheets: dict[str, list[tuple[int, list[str]]] | None] = {}
    letters = 0
    for about in book.sheets_metadata:
        if about.typ != SheetTypeEnum.WorkSheet or about.visible == SheetVisibleEnum.VeryHidden:
            continue
        sheets[about.name] = None
        if about.visible == SheetVisibleEnum.Visible:
            rows = read_sheet(book.get_sheet_by_name(about.name), rows_max, columns_max)
            letters += sum(len(cell) + 1 for cells in rows.values() for cell in cells)
            if letters > letters_max:
                sys.exit(TOO_MUCH)
            sheets[about.name] = list(rows.items())
    return sheets


def read_sheet(sheet: Any, rows_max: int, columns_max: int) -> dict[int, list[str]]:
    """The rows with something in them, by number; a merged cell counts for all its rows, though only the first has its text."""
    rows: dict[int, list[str]] = {}
    for number, values in enumerate(sheet.iter_rows(), 1):
        cells = [text_of(value) for value in values]
        while cells and not cells[-1]:
            cells.pop()
        if cells:
            rows[number] = cells[:columns_max] + cells[columns_max:][-1:]  # one too many where it is too wide
        if len(rows) > rows_max:
            break
    first_column = sheet.start[1] if sheet.start else 0
    for (top, left), (bottom, _right) in sheet.merged_cell_ranges or []:
        column = left - first_column
        text = "".join(rows.get(top + 1, [])[column : column + 1])
        for number in range(top + 2, min(bottom + 1, max(rows, default=0)) + 1) if text else ():
            if cells := rows.get(number, []):
                cells += [""] * (column + 1 - len(cells))
                cells[column] = text
    return rows


def refuse_merged_cells_of_open_document(content: bytes) -> None:
    """The library does not say which they are there, so that a value would be missing in the other rows. Raises ValueError."""
    if content.startswith(b"PK"):
        with zipfile.ZipFile(io.BytesIO(content)) as book:
            if "content.xml" in book.namelist() and re.search(
                rb'rows-spanned="0*([2-9]|1[0-9])', book.read("content.xml")
            ):
                raise ValueError("merged cells")


def text_of(value: Any) -> str:
    """A cell's value as a person would type it: numbers without ".0", dates like 2026-01-31."""
    if isinstance(value, time | timedelta):
        return ""
    if isinstance(value, datetime):
        value = value.date()
    return str(int(value)) if isinstance(value, float) and value.is_integer() else str(value)


if __name__ == "__main__":
    from python_calamine import PasswordError

    try:
        found = read_book(sys.stdin.buffer.read(), *map(int, sys.argv[1:]))
    except PasswordError:
        sys.exit(PROTECTED)
    print(json.dumps(found))
