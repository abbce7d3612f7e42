"""The rows of an uploaded workbook as texts: `sheet.py ROWS_MAX COLUMNS_MAX LETTERS_MAX < upload > sheets`, in JSON.

Run by `confined.py` as a program of its own: such a file is packed, and a small one can unpack to any size.
"""

import io
import json
import re
import struct
import sys
import zipfile
from collections.abc import Iterator
from datetime import datetime, time, timedelta
from typing import Any

TOO_MUCH, PROTECTED = 3, 4

# The library reads a formula error as an empty cell, and an empty cell erases a stored value. So the errors are found
# here, and each is reported as this text. So is a formula that was saved without its result.
ERROR = "#N/A"
XLSX_FAILED_CELL = re.compile(
    rb"""<(?P<prefix>(?:\w+:)?)c\b(?:
        (?P<of_error>[^>]*\st=["']e["'][^>]*?)(?:/>|>.*?</(?P=prefix)c>)
        | (?P<of_formula>[^>]*)(?<!/)>\s*
          <(?P=prefix)f\b[^>]*?(?:/>|>[^<]*</(?P=prefix)f>)\s*
          (?P<empty_value><(?P=prefix)v\s*/>|<(?P=prefix)v></(?P=prefix)v>)?\s*</(?P=prefix)c>
    )""",
    re.VERBOSE | re.DOTALL,
)
ODS_FORMULA_CELL = re.compile(
    rb"""<table:table-cell\b(?=[^>]*(?:\stable:formula=|value-type="error"))
    (?P<attributes>(?:\s+[\w:-]+="[^"]*")*)\s*(?:/>|>(?P<content>.*?)</table:table-cell>)""",
    re.VERBOSE | re.DOTALL,
)
ODS_ERROR = re.compile(rb'value-type="error"|<text:p>(?:#N/A|#[^<\s]+[!?]|Err:[0-9]+)</text:p>')
# The records BoolErr and Formula where their value is an error. Both begin with the row and the column.
XLS_FAILED_CELL = re.compile(
    rb"(?=\x05\x02\x08\x00(.{4})..[\x00-\x2b]\x01|\x06\x00..(.{4})..\x02.[\x00-\x2b]...\xff\xff)", re.DOTALL
)
# The kinds of record BrtRowHdr, and BrtCellError and BrtFmlaError.
XLSB_ROW = 0
XLSB_ERRORS = (3, 11)
# In an XLS workbook with a password, the record FilePass follows the first record, or WriteProtect after that.
XLS_PASSWORD = re.compile(rb"\x09\x08[\x08\x10]\x00..\x05\x00.{4}(.{8})?(\x86\x00\x00\x00)?\x2f\x00", re.DOTALL)

Position = tuple[int, int]  # The row and the column of a cell, counted from 0.


def read_book(
    content: bytes, rows_max: int, columns_max: int, letters_max: int
) -> dict[str, list[tuple[int, list[str]]] | None]:
    """The sheets by name with their rows (None where hidden), one too many where a sheet is too long. Exits with
    TOO_MUCH text.
    """
    from python_calamine import SheetTypeEnum, SheetVisibleEnum, load_workbook  # only here: few need it

    refuse_merged_cells_of_open_document(content)
    book = load_workbook(io.BytesIO(_with_errors_as_text(content)))
    errors = _binary_errors(content)
    sheets: dict[str, list[tuple[int, list[str]]] | None] = {}
    letters = 0
    for about in book.sheets_metadata:
        if about.typ != SheetTypeEnum.WorkSheet or about.visible == SheetVisibleEnum.VeryHidden:
            continue
        sheets[about.name] = None
        if about.visible == SheetVisibleEnum.Visible:
            rows = read_sheet(book.get_sheet_by_name(about.name), errors, rows_max, columns_max)
            letters += sum(len(cell) + 1 for cells in rows.values() for cell in cells)
            if letters > letters_max:
                sys.exit(TOO_MUCH)
            sheets[about.name] = list(rows.items())
    return sheets


def read_sheet(sheet: Any, errors: set[Position], rows_max: int, columns_max: int) -> dict[int, list[str]]:
    """The rows with something in them, by number; a merged cell counts for all its rows, though only the first has its
    text.
    """
    rows: dict[int, list[str]] = {}
    first_column = sheet.start[1] if sheet.start else 0
    for number, values in enumerate(sheet.iter_rows(), 1):
        cells = [text_of(value) for value in values]
        if errors:
            for place, cell in enumerate(cells):
                if not cell and (number - 1, first_column + place) in errors:
                    cells[place] = ERROR
        while cells and not cells[-1]:
            cells.pop()
        if set(cells) - {"", ERROR}:  # People copy formulas far below their list.
            rows[number] = cells[:columns_max] + cells[columns_max:][-1:]  # one too many where it is too wide
        if len(rows) > rows_max:
            break
    for (top, left), (bottom, _right) in sheet.merged_cell_ranges or []:
        column = left - first_column
        text = "".join(rows.get(top + 1, [])[column : column + 1])
        for number in range(top + 2, min(bottom + 1, max(rows, default=0)) + 1) if text else ():
            if cells := rows.get(number, []):
                cells += [""] * (column + 1 - len(cells))
                cells[column] = text
    return rows


def refuse_merged_cells_of_open_document(content: bytes) -> None:
    """The library does not say which they are there, so that a value would be missing in the other rows. Raises
    ValueError.
    """
    if content.startswith(b"PK"):
        with zipfile.ZipFile(io.BytesIO(content)) as book:
            if "content.xml" in book.namelist() and re.search(
                rb'rows-spanned="0*([2-9]|1[0-9])', book.read("content.xml")
            ):
                raise ValueError("merged cells")


def _with_errors_as_text(content: bytes) -> bytes:
    """Return an XLSX or ODS workbook with ERROR in each cell whose formula failed. Other formats stay as they are."""
    if not content.startswith(b"PK"):
        return content
    copy = io.BytesIO()
    with (
        zipfile.ZipFile(io.BytesIO(content)) as book,
        zipfile.ZipFile(copy, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as marked,
    ):
        for name in book.namelist():
            part = book.read(name)
            if name == "content.xml":
                part = ODS_FORMULA_CELL.sub(_ods_cell, part)
            elif name.lower().endswith(".xml"):
                part = XLSX_FAILED_CELL.sub(_xlsx_cell, part)
            marked.writestr(name, part)
    return copy.getvalue()


def _xlsx_cell(cell: re.Match[bytes]) -> bytes:
    attributes = cell["of_error"] or cell["of_formula"]
    if cell["empty_value"] and re.search(rb"""\st=["']str["']""", attributes):
        return cell[0]  # The formula has a result, which is the empty text.
    attributes = re.sub(rb"""\st=["']\w+["']""", b"", attributes)
    prefix = cell["prefix"]
    return b'<%bc%b t="str"><%bv>%b</%bv></%bc>' % (prefix, attributes, prefix, ERROR.encode(), prefix, prefix)


def _ods_cell(cell: re.Match[bytes]) -> bytes:
    has_result = cell["content"] or b"value-type=" in cell["attributes"]
    if has_result and not ODS_ERROR.search(cell[0]):
        return cell[0]
    attributes = re.sub(rb'\s(?:office|calcext):[\w-]+="[^"]*"', b"", cell["attributes"])
    return b'<table:table-cell%b office:value-type="string" office:string-value="%b"/>' % (attributes, ERROR.encode())


def _binary_errors(content: bytes) -> set[Position]:
    """Return where an XLS or XLSB workbook has errors, on whichever sheet.

    An empty cell at the same position on another sheet is therefore taken for an error too, which erases nothing.
    """
    if not content.startswith(b"PK"):
        return {struct.unpack("<HH", cell[1] or cell[2]) for cell in XLS_FAILED_CELL.finditer(content)}
    with zipfile.ZipFile(io.BytesIO(content)) as book:
        sheets = [name for name in book.namelist() if re.fullmatch(r"xl/worksheets/[^/]+\.bin", name)]
        return {position for name in sheets for position in _xlsb_errors(book.read(name))}


def _xlsb_errors(sheet: bytes) -> Iterator[Position]:
    records = io.BytesIO(sheet)
    row = 0
    while records.tell() < len(sheet):
        kind = _xlsb_number(records)
        record = records.read(_xlsb_number(records))
        if kind == XLSB_ROW:
            row = int.from_bytes(record[:4], "little")
        elif kind in XLSB_ERRORS:
            yield row, int.from_bytes(record[:4], "little")


def _xlsb_number(records: io.BytesIO) -> int:
    """Read a number of which each byte holds seven bits. The highest bit says that another byte follows."""
    byte = records.read(1)[0]
    if byte < 128:
        return byte
    return byte - 128 + 128 * _xlsb_number(records)


def _has_password(content: bytes) -> bool:
    """The library tells this only of a file on disk, and this process may write none."""
    if not content.startswith(b"PK"):
        return "EncryptedPackage".encode("utf-16-le") in content or XLS_PASSWORD.search(content) is not None
    with zipfile.ZipFile(io.BytesIO(content)) as book:
        manifest = "META-INF/manifest.xml"
        return manifest in book.namelist() and b"encryption-data" in book.read(manifest)


def text_of(value: Any) -> str:
    """A cell's value as a person would type it: numbers without ".0", dates like 2026-01-31."""
    if isinstance(value, time | timedelta):
        return ""
    if isinstance(value, datetime):
        value = value.date()
    return str(int(value)) if isinstance(value, float) and value.is_integer() else str(value)


if __name__ == "__main__":
    from python_calamine import CalamineError

    upload = sys.stdin.buffer.read()
    try:
        found = read_book(upload, *map(int, sys.argv[1:]))
    except CalamineError:
        if _has_password(upload):
            sys.exit(PROTECTED)
        raise
    print(json.dumps(found))
