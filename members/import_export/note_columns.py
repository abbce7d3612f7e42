"""The columns of a member list that are no fields, and that the desk keeps as private notes on the members."""

import re
from collections import defaultdict

from cluster_portal.base.text.cleaning import clean_line, fold_case_and_accents, lines
from cluster_portal.desk.models import Note, split_to_fit_notes
from members.import_export.column_titles import ROW_NUMBER_TITLES, normalise_title
from members.import_export.rows import PRIVATE_NOTE, TEXT_LENGTH_MAX, Line
from members.models import Upload

# Staff without the area “Fees” read notes too. A column whose title is only a year usually has that year's payments.
SENSITIVE_TITLE = re.compile(
    r"mok(est|esc|ej|et|a?\b)|stojamas|priskaic|atsiskait|skol|likut|\binas|\bsum(a|os)\b|saskait|\bbank|iban|apyvart"
    r"|pajam|peln|atlygin|kain|\beur(ai|u|o|os)?\b|€|\b(fees?|dues|owe[sd])\b|paid|\bpay|debt|balance|amount|invoic"
    r"|billing|turnover|revenue|profit|salar|price|e(ks|x)port(?!\w* (sal|rink|krypt|market|countr))"
    r"|^20\d\d( ?m\.?)?$|\bketv"
    r"|(?<!juridinio )\basm(ens|\.) ?kod|\ba\. ?k\b|personal (code|id|n)|gimim|birth"
)
PERSONAL_CODE = re.compile(r"\b[1-6]\d\d[01]\d[0-3]\d{5}\b")
# This is a personal code, a bank account or a sum of money, whatever the column's title is.
SENSITIVE_CELL = re.compile(
    rf"{PERSONAL_CODE.pattern}|\bLT\d\d( ?\d{{4}}){{4}}|\d ?(€|eur(ai|ų)?\b)|€ ?\d", re.IGNORECASE
)


def is_sensitive_column(upload: Upload, index: int) -> bool:
    """Return whether the column seems to be about money or to hold people's national identity numbers."""
    title = fold_case_and_accents(upload.titles[index][:TEXT_LENGTH_MAX])
    return bool(SENSITIVE_TITLE.search(title)) or any(SENSITIVE_CELL.search(row[index]) for _line, row in upload.rows)


def has_personal_code(upload: Upload, index: int) -> bool:
    return any(PERSONAL_CODE.search(row[index]) for _line, row in upload.rows)


def is_kept_with_the_rest(upload: Upload, index: int) -> bool:
    """Return whether the one tick that keeps the left-out columns as notes applies to this column."""
    is_row_number = normalise_title(upload.titles[index]) in ROW_NUMBER_TITLES
    return not is_row_number and not is_sensitive_column(upload, index)


def read_note_lines(upload: Upload) -> dict[Line, list[str]]:
    """Return the lines "title: value" that each row of the file has for its member's note."""
    note_lines: dict[Line, list[str]] = defaultdict(list)
    for line, cells in upload.rows:
        for title, column, cell in zip(upload.titles, upload.columns, cells, strict=True):
            if column == PRIVATE_NOTE and cell:
                note_lines[line] += format_note_lines(title, cell)
    return note_lines


def format_note_lines(title: str, cell: str) -> list[str]:
    value = clean_line("; ".join(lines(cell)))
    text = f"{title.rstrip(': ')}: {value}" if title else value
    # A note would show "[words](URL)" as a link.
    return split_to_fit_notes(text.replace("](", "] ("))


def load_noted_lines() -> set[tuple[int, str]]:
    """Return each line of the members' notes, with the primary key of its member."""
    notes = Note.objects.about_members().values_list("object_id", "text")
    return {(member_pk, line) for member_pk, text in notes for line in lines(text)}
