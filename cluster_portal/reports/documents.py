"""What people take along: a report as PDF and as a workbook, and what is on record as PDF. Typst sets them after the
layouts in `templates/reports/`.
"""

import json
from datetime import datetime
from functools import cache
from io import BytesIO
from pathlib import Path
from typing import Any
from urllib.parse import urljoin

import typst
from django.conf import settings
from django.utils import formats, timezone, translation
from django.utils.translation import gettext as _

from cluster_portal.identity.current import identity
from cluster_portal.reports.glyphs import FONTS, printable
from cluster_portal.reports.tables import Filled

LAYOUTS = Path(settings.BASE_DIR, "templates", "reports")


def in_words(value: int | str | None) -> str:
    """A value as a table shows it."""
    return _("not on record") if value is None else str(value)


def pdf(title: str, tables: list[Filled]) -> bytes:
    """The report."""
    return of_cluster(
        "report.typ",
        {
            "title": title,
            "date": formats.date_format(timezone.localtime(), "DATE_FORMAT"),
            "tables": [
                {
                    "title": str(filled.table.title),
                    "hint": str(filled.table.hint),
                    "columns": [str(column) for column in filled.table.columns],
                    "rows": [[row.label, *map(in_words, row.values)] for row in filled.rows],
                }
                for filled in tables
            ],
        },
        links=[[row.address and urljoin(settings.SITE_URL, row.address) for row in filled.rows] for filled in tables],
    )


def record(title: str, about: str, hint: str, sections: list[dict[str, Any]]) -> bytes:
    """What is on record, as PDF: `sections` are `{"title", "parts": [{"title", "rows": [[value]], "left"}]}`, a value
    is `{"label", "text", "long"}`. `left` says what is left out.
    """
    return of_cluster("record.typ", {"title": title, "about": about, "hint": hint, "sections": sections})


def of_cluster(layout: str, words: dict[str, Any], **others: Any) -> bytes:
    """With the cluster's name, in the language of the moment."""
    words |= {"cluster": identity().name, "language": translation.get_language()}
    return typeset(LAYOUTS / layout, words, timezone.now(), **others)


def typeset(layout: Path, words: dict[str, Any], moment: datetime, **others: Any) -> bytes:
    """A PDF for archives (PDF/A-2a) and for screen readers (PDF/UA-1), with the cluster's look. The same data and
    moment give the same bytes.

    Every word goes as data, so that nothing is read as markup; `others` is what is no text, as pictures and addresses.
    """
    return typst.compile(
        layout.read_bytes(),
        format="pdf",
        pdf_standards=["a-2a", "ua-1"],
        ignore_system_fonts=True,
        font_paths=fonts(),
        sys_inputs={"data": json.dumps({**printable(words), **look(), **others})},
        timestamp=int(moment.timestamp()),
    )


def look() -> dict[str, str]:
    """The cluster's mark and colour."""
    cluster = identity()
    return {"mark": cluster.mark_file(), "primary": cluster.primary_colour}


@cache
def fonts() -> typst.Fonts:
    """Our own, and those inside typst: a document looks the same whatever machine makes it."""
    return typst.Fonts(include_system_fonts=False, font_paths=[FONTS])


def workbook(tables: list[Filled]) -> bytes:
    """A sheet for each table; a line's name leads to its records."""
    # Only here: to load it takes a tenth of the portal's start, and few ask for it.
    from openpyxl import Workbook
    from openpyxl.styles import Font
    from openpyxl.utils import get_column_letter

    book = Workbook()
    for number, filled in enumerate(tables, 1):
        title = "".join(letter for letter in str(filled.table.title) if letter not in r"\/*?:[]")
        sheet = book.create_sheet(f"{number}. {title}"[:31])
        sheet.append(text_cells(sheet, ["", *map(str, filled.table.columns)]))
        for cell in sheet[1]:
            cell.font = Font(bold=True)
        for row in filled.rows:
            values = [value if isinstance(value, int) else in_words(value) for value in row.values]
            sheet.append(text_cells(sheet, [row.label, *values]))
            if row.address:
                sheet.cell(sheet.max_row, 1).hyperlink = urljoin(settings.SITE_URL, row.address)
        sheet.column_dimensions["A"].width = 48
        for column in range(2, len(filled.table.columns) + 2):
            sheet.column_dimensions[get_column_letter(column)].width = 18
        sheet.freeze_panes = "B2"
    if tables:  # there is no workbook without a sheet
        book.remove(book.worksheets[0])
    file = BytesIO()
    book.save(file)
    return file.getvalue()


def text_cells(sheet: Any, values: list[Any]) -> list[Any]:
    """The values as cells of a workbook's sheet, in which a text is never a formula, not even once somebody has edited
    it.
    """
    from openpyxl.cell import WriteOnlyCell

    cells = [WriteOnlyCell(sheet, value) for value in values]
    for cell in cells:
        if isinstance(cell.value, str):
            cell.data_type = "s"
            cell.quotePrefix = cell.value.startswith(("=", "+", "-", "@"))
    return cells
