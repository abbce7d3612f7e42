"""Excel workbooks whose sheets are plain tables."""

from collections.abc import Mapping, Sequence
from decimal import Decimal
from io import BytesIO
from itertools import zip_longest
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from openpyxl.cell import Cell
    from openpyxl.worksheet._write_only import WriteOnlyWorksheet
    from openpyxl.worksheet.worksheet import Worksheet

# A sheet's rows, of which the first has the titles of the columns. Those below an empty row are not sorted or filtered.
SheetRows = Sequence[Sequence[object]]
# A column is as wide as its longest value, within these numbers of characters. Excel shows a date that does not fit as
# "###".
MIN_COLUMN_WIDTH = 12
MAX_COLUMN_WIDTH = 60
MAX_FILTERED_COLUMN_WIDTH = 50


def build_workbook(sheets: Mapping[str, SheetRows], *, with_filters: bool = False) -> bytes:
    """Return an XLSX file with these sheets, by title. Amounts and days are values that Excel can add and sort."""
    # openpyxl is slow to import and rarely needed.
    from openpyxl import Workbook
    from openpyxl.styles import Font
    from openpyxl.utils import get_column_letter

    book = Workbook(write_only=True)
    for title, rows in sheets.items():
        sheet = book.create_sheet(title)
        sheet.freeze_panes = "A2"
        margin = 2
        max_width = MAX_COLUMN_WIDTH
        if with_filters:
            table_length = rows.index([]) if [] in rows else len(rows)
            sheet.auto_filter.ref = f"A1:{get_column_letter(len(rows[0]))}{table_length}"
            # The filter's button needs room beside the title.
            margin = 4
            max_width = MAX_FILTERED_COLUMN_WIDTH
        for number, column in enumerate(zip_longest(*rows), 1):
            longest = max(len(str(value)) for value in column)
            width = max(longest + margin, MIN_COLUMN_WIDTH)
            sheet.column_dimensions[get_column_letter(number)].width = min(width, max_width)
        for row in rows:
            cells = formula_safe_cells(sheet, row)
            for cell in cells:
                if isinstance(cell.value, Decimal):
                    cell.number_format = "#,##0.00"
                if with_filters and row is rows[0]:
                    cell.font = Font(bold=True)
            sheet.append(cells)
    file = BytesIO()
    book.save(file)
    return file.getvalue()


def formula_safe_cells(sheet: Worksheet | WriteOnlyWorksheet, values: Sequence[object]) -> list[Cell]:
    """Return the values as spreadsheet cells whose strings never become formulas, even after a user edits them."""
    from openpyxl.cell import WriteOnlyCell

    cells = [WriteOnlyCell(sheet, value) for value in values]
    for cell in cells:
        if isinstance(cell.value, str):
            cell.data_type = "s"
            cell.quotePrefix = cell.value.startswith(("=", "+", "-", "@"))
    return cells
