"""A script that converts an uploaded workbook to JSON with the text of its cells.

Usage: `workbook_parser.py ROWS_MAX COLUMNS_MAX CHARACTERS_MAX < workbook > sheets.json`

`sandbox.py` runs it in a separate process with resource limits, because a small compressed workbook can expand to any
size.
"""

import io
import json
import re
import struct
import sys
import zipfile
from collections.abc import Iterator
from datetime import datetime, time, timedelta
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from python_calamine import CalamineSheet

EXIT_TOO_MUCH_TEXT = 3
EXIT_HAS_PASSWORD = 4

# python-calamine reads a formula error as an empty cell, and importing an empty cell erases the stored value. This
# script therefore finds the errors itself and reports each as this text. It does the same for a formula that was saved
# without its result.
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
# Matches the XLS records BoolErr and Formula if their value is an error. Both start with the row and column.
XLS_FAILED_CELL = re.compile(
    rb"(?=\x05\x02\x08\x00(.{4})..[\x00-\x2b]\x01|\x06\x00..(.{4})..\x02.[\x00-\x2b]...\xff\xff)", re.DOTALL
)
# The XLSB record types for a row header (BrtRowHdr) and for errors (BrtCellError and BrtFmlaError).
XLSB_ROW = 0
XLSB_ERRORS = (3, 11)
# An XLS workbook with a password has a FilePass record after its first record, or after a WriteProtect record.
XLS_PASSWORD = re.compile(rb"\x09\x08[\x08\x10]\x00..\x05\x00.{4}(.{8})?(\x86\x00\x00\x00)?\x2f\x00", re.DOTALL)

Position = tuple[int, int]  # The row and the column of a cell, counted from 0.


def _read_workbook(
    content: bytes, rows_max: int, columns_max: int, characters_max: int
) -> dict[str, list[tuple[int, list[str]]] | None]:
    """Read a workbook, and return `{sheet name: [(row number, cell texts), …]}`. Hidden sheets map to None.

    A sheet is cut off just beyond `rows_max` and `columns_max`. Exit the process with EXIT_TOO_MUCH_TEXT if the sheets
    contain more than `characters_max` characters.
    """
    # The web process imports this module only for its constants, so the library is loaded here.
    from python_calamine import SheetTypeEnum, SheetVisibleEnum, load_workbook

    refuse_merged_cells_in_ods(content)
    book = load_workbook(io.BytesIO(_with_errors_as_text(content)))
    errors = _find_xls_or_xlsb_error_cells(content)
    reads_merged_cells = _is_xls_or_xlsx(content)
    sheets: dict[str, list[tuple[int, list[str]]] | None] = {}
    characters = 0
    for metadata in book.sheets_metadata:
        if metadata.typ != SheetTypeEnum.WorkSheet or metadata.visible == SheetVisibleEnum.VeryHidden:
            continue
        sheets[metadata.name] = None
        if metadata.visible == SheetVisibleEnum.Visible:
            sheet = book.get_sheet_by_name(metadata.name, load_merged_cells=reads_merged_cells)
            rows = read_sheet(sheet, errors, rows_max, columns_max)
            if reads_merged_cells:
                _fill_merged_cells(sheet, rows)
            characters += sum(len(cell) + 1 for cells in rows.values() for cell in cells)
            if characters > characters_max:
                sys.exit(EXIT_TOO_MUCH_TEXT)
            sheets[metadata.name] = list(rows.items())
    return sheets


def _is_xls_or_xlsx(content: bytes) -> bool:
    if not content.startswith(b"PK"):
        return True
    with zipfile.ZipFile(io.BytesIO(content)) as book:
        return {"content.xml", "xl/workbook.bin"}.isdisjoint(book.namelist())


def read_sheet(sheet: CalamineSheet, errors: set[Position], rows_max: int, columns_max: int) -> dict[int, list[str]]:
    """Return `{row number: cell texts}` for the sheet's non-empty rows.

    `errors` has the (row, column) positions of failed formulas. An empty cell at such a position becomes "#N/A". A
    sheet that exceeds a limit is cut off one row or column beyond it, so that the caller can detect the excess.
    """
    rows: dict[int, list[str]] = {}
    _first_row, first_column = sheet.start or (0, 0)
    for number, values in enumerate(sheet.iter_rows(), 1):
        cells = [_format_cell_value(value) for value in values]
        if errors:
            for index, cell in enumerate(cells):
                if not cell and (number - 1, first_column + index) in errors:
                    cells[index] = ERROR
        while cells and not cells[-1]:
            cells.pop()
        # Rows with nothing but errors are skipped, because people copy formulas far below their list.
        if set(cells) - {"", ERROR}:
            if len(cells) > columns_max:
                cells = [*cells[:columns_max], cells[-1]]
            rows[number] = cells
        if len(rows) > rows_max:
            break
    return rows


def _fill_merged_cells(sheet: CalamineSheet, rows: dict[int, list[str]]) -> None:
    """Copy the text of each merged cell into all the rows that it spans. A workbook stores it only in the first."""
    _first_row, first_column = sheet.start or (0, 0)
    last_number = max(rows, default=0)
    # The ranges count rows from 0, while `rows` counts them from 1.
    for (top, left), (bottom, _right) in sheet.merged_cell_ranges:
        column = left - first_column
        if column < 0:
            # The merged cell starts left of all data, so it is empty.
            continue
        text = "".join(rows.get(top + 1, [])[column : column + 1])
        if not text:
            continue
        for number in range(top + 2, min(bottom + 1, last_number) + 1):
            cells = rows.get(number)
            if cells:
                cells += [""] * (column + 1 - len(cells))
                cells[column] = text


def refuse_merged_cells_in_ods(content: bytes) -> None:
    """Raise ValueError for an ODS workbook with cells that are merged across rows.

    The library does not report merged cells for this format, so their value would be missing from all rows but one.
    """
    if not content.startswith(b"PK"):
        return
    with zipfile.ZipFile(io.BytesIO(content)) as book:
        if "content.xml" not in book.namelist():
            return
        if re.search(rb'rows-spanned="0*([2-9]|1[0-9])', book.read("content.xml")):
            raise ValueError("merged cells")


def _with_errors_as_text(content: bytes) -> bytes:
    """Return a copy of an XLSX or ODS workbook with the text "#N/A" in each cell whose formula failed.

    The library would otherwise read those cells as empty. Workbooks in other formats keep their cells unchanged.
    """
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
                part = ODS_FORMULA_CELL.sub(_rewrite_ods_error_cell, part)
            elif name.lower().endswith(".xml"):
                part = XLSX_FAILED_CELL.sub(_rewrite_xlsx_error_cell, part)
            marked.writestr(name, part)
    return copy.getvalue()


def _rewrite_xlsx_error_cell(cell: re.Match[bytes]) -> bytes:
    """Rewrite an XLSX cell that has an error or no formula result as a cell with the text "#N/A".

    This is a `re.sub` callback, which receives the match of the cell's XML and returns the new XML. A formula whose
    result is an empty string is valid, so its cell is returned unchanged.
    """
    attributes = cell["of_error"] or cell["of_formula"]
    if cell["empty_value"] and re.search(rb"""\st=["']str["']""", attributes):
        return cell[0]  # The formula has a result, which is the empty text.
    attributes = re.sub(rb"""\st=["']\w+["']""", b"", attributes)
    prefix = cell["prefix"]
    return b'<%bc%b t="str"><%bv>%b</%bv></%bc>' % (prefix, attributes, prefix, ERROR.encode(), prefix, prefix)


def _rewrite_ods_error_cell(cell: re.Match[bytes]) -> bytes:
    """Rewrite an ODS cell that has an error or no formula result as a cell with the text "#N/A".

    This is a `re.sub` callback, which receives the match of the cell's XML and returns the new XML. A cell with a valid
    result is returned unchanged.
    """
    has_result = cell["content"] or b"value-type=" in cell["attributes"]
    if has_result and not ODS_ERROR.search(cell[0]):
        return cell[0]
    attributes = re.sub(rb'\s(?:office|calcext):[\w-]+="[^"]*"', b"", cell["attributes"])
    return b'<table:table-cell%b office:value-type="string" office:string-value="%b"/>' % (attributes, ERROR.encode())


def _find_xls_or_xlsb_error_cells(content: bytes) -> set[Position]:
    """Return the positions of formula errors in an XLS or XLSB workbook, for all sheets together.

    An empty cell at the same position on another sheet is thus treated as an error too. That is harmless, because an
    error leaves the stored value unchanged.
    """
    if not content.startswith(b"PK"):
        return {struct.unpack("<HH", cell[1] or cell[2]) for cell in XLS_FAILED_CELL.finditer(content)}
    with zipfile.ZipFile(io.BytesIO(content)) as book:
        sheets = [name for name in book.namelist() if re.fullmatch(r"xl/worksheets/[^/]+\.bin", name)]
        return {position for name in sheets for position in _find_xlsb_error_cells(book.read(name))}


def _find_xlsb_error_cells(sheet: bytes) -> Iterator[Position]:
    """Yield the position of each cell with a formula error in one XLSB sheet."""
    records = io.BytesIO(sheet)
    row = 0
    while records.tell() < len(sheet):
        kind = _read_xlsb_varint(records)
        record = records.read(_read_xlsb_varint(records))
        if kind == XLSB_ROW:
            row = int.from_bytes(record[:4], "little")
        elif kind in XLSB_ERRORS:
            yield row, int.from_bytes(record[:4], "little")


def _read_xlsb_varint(records: io.BytesIO) -> int:
    """Read a variable-length integer. Each byte carries seven bits, and its highest bit means that another follows."""
    byte = records.read(1)[0]
    if byte < 128:
        return byte
    return byte - 128 + 128 * _read_xlsb_varint(records)


def _has_password(content: bytes) -> bool:
    """Return whether the workbook is protected by a password.

    The library only reports this for a file on disk, and this process is not allowed to write files.
    """
    if not content.startswith(b"PK"):
        return "EncryptedPackage".encode("utf-16-le") in content or XLS_PASSWORD.search(content) is not None
    with zipfile.ZipFile(io.BytesIO(content)) as book:
        manifest = "META-INF/manifest.xml"
        return manifest in book.namelist() and b"encryption-data" in book.read(manifest)


def _format_cell_value(value: object) -> str:
    """Format a cell's value as a person would type it: whole numbers without ".0", and dates like 2026-01-31.

    A time of day or a duration becomes an empty string.
    """
    if isinstance(value, time | timedelta):
        return ""
    if isinstance(value, datetime):
        return str(value.date())
    if isinstance(value, float) and value.is_integer():
        return str(int(value))
    return str(value)


if __name__ == "__main__":
    from python_calamine import CalamineError

    upload = sys.stdin.buffer.read()
    try:
        result = _read_workbook(upload, *map(int, sys.argv[1:]))
    except CalamineError:
        if _has_password(upload):
            sys.exit(EXIT_HAS_PASSWORD)
        raise
    print(json.dumps(result))
