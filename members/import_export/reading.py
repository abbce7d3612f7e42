"""Reading the table of members from an uploaded workbook or CSV file.

The files are lists that people keep by hand. The encoding, the separator and the position of the table therefore have
to be guessed.

django-import-export cannot guess these, and would parse workbooks in the web process.
"""

import csv
import io
import json
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from itertools import chain, count, pairwise, zip_longest

import charset_normalizer
from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.text.cleaning import clean_line, clean_text
from cluster_portal.base.uploads.sandbox import run_in_sandbox
from members.directory.export import unescape_formula
from members.import_export import workbook_parser
from members.import_export.column_titles import COLUMNS, UPPER_TITLE_MARK, column_for_title, normalise_title
from members.import_export.rows import LEGAL_FORM, NON_MEMBERS, RUNNING_NUMBER, Line
from members.import_export.two_people import is_about_officer, is_unclear_who_is_who, topic_of

ROWS_MAX = 10_000
COLUMNS_MAX = 100
# The header row is searched for in this many rows at the top of a sheet.
HEADER_SEARCH_ROWS = 20
# The most characters in a workbook. The upload limit is not enough, because workbooks are compressed.
CHARACTERS_MAX = 20_000_000
# A workbook is a ZIP file (XLSX, XLSB, ODS) or an OLE file (XLS, and XLSX with a password).
WORKBOOK_SIGNATURES = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")
# Excel's optional first line in a CSV file, which names the separator, as in "sep=;".
SEPARATOR_LINE = re.compile(r"sep=(.)\r?(?:\n|\Z)", re.IGNORECASE)
# Texts that people write in place of an empty cell, such as "-", "nėra" or "n/a".
NO_VALUE = re.compile(
    r"[-–—?]+|nėra( duomenų| pvm mokėtoj\w+)?|netur(i|ime)|nežinom[aio]s?|netaikoma|nenurody(ta|tas)|nieko"
    r"|neieško(me)?|ne pvm mokėtoj\w+|n\. ?d\.?|n/[ad]|nan|null|none|unknown|not (applicable|available|known)",
    re.IGNORECASE,
)
# The errors that a spreadsheet program shows in place of a formula's value, in several languages.
FORMULA_ERROR = re.compile(
    r"""
    \#+  # The column is too narrow.
    | \#[¡¿]?[^\W\d][\w/.]*[!?]  # For example #REF!, #DIV/0!, #PAVADINIMAS? or #¡VALOR!.
    | \#[^\W\d]/[^\W\d]  # For example #N/A or #N/D.
    | \#(NV|NA|NĖRA|NETAIKOMA|YOK|HIÁNYZIK|NEDOSTUPNÝ|[^\W\d_]+(_[^\W\d_]+)+)  # Some end in no mark, as #GETTING_DATA.
    | (Err|Error|Klaida|Kļūda|Viga|Błąd|Fehler|Ошибка)\ ?:\ ?[0-9]+  # LibreOffice numbers its own errors.
    """,
    re.IGNORECASE | re.VERBOSE,
)
YEAR = re.compile(r"(?<![0-9])20[0-9]{2}(?![0-9])")
# Patterns that identify a column without a title. The first one that matches all of its values is used.
COLUMN_PATTERNS = {
    "contact_email": re.compile(r"\S+@\S+"),
    "company_code": re.compile(r"[0-9]{9}"),
    "nr": RUNNING_NUMBER,
    "contact_phone": re.compile(r"[+(]?[0-9][0-9 ()-]{6,}"),
    "name": re.compile(r".*[^\W\d].*"),
}
# A row with a cell that matches one of these patterns is data, not a header.
DATA_PATTERNS = [COLUMN_PATTERNS[name] for name in ("contact_email", "company_code", "contact_phone")]

TOO_WIDE = gettext_lazy("The file has more than %(max)d columns.")
UNREADABLE = gettext_lazy(
    "This is neither a workbook nor a CSV file whose letters can be read. In Excel, save it as XLSX or as “CSV UTF-8”,"
    " and choose it again."
)
NO_ROWS = gettext_lazy("The file has no rows below the titles of its columns.")

Row = tuple[Line, list[str]]
# A column's identity: its member field or normalised title, and how many earlier columns have the same one.
ColumnKey = tuple[str, int]
NAME_KEY = ("name", 0)


class TooManyRows(ValidationError):
    def __init__(self, limit: int) -> None:
        super().__init__(_("The file is too long: at most %(max)d rows. Split it in two.") % {"max": limit})


class _FailedCell(str):
    """A cell with a formula error. It equals the empty string, so it is never mistaken for a title or a member."""

    __slots__ = ()


@dataclass(frozen=True)
class MemberTable:
    """The table read from a file: its column titles, and its rows with their line numbers.

    If the rows come from several tables in a workbook with several sheets, each line number includes the sheet's name.
    """

    titles: list[str]
    rows: list[Row]
    encoding: str = ""  # Set only if the encoding had to be guessed.
    unread: list[str] = field(default_factory=list)  # Names of hidden sheets and of unrelated tables.

    @property
    def failed_cells(self) -> list[tuple[Line, int]]:
        """Return the line and column index of each cell that is empty in `rows` because of a formula error."""
        failed = []
        for line, cells in self.rows:
            failed += [(line, index) for index, cell in enumerate(cells) if isinstance(cell, _FailedCell)]
        return failed


@dataclass(frozen=True, eq=False)
class SheetTable:
    """One table found in a file, with the name of its sheet. A sheet may contain several tables."""

    sheet: str
    titles: list[str]
    rows: list[Row]

    @cached_property
    def column_keys(self) -> list[ColumnKey]:
        """Return a (name, number) key for each column, so that columns can be matched between tables in any order.

        The name is the member field or the normalised title. The number counts the earlier columns with the same name.
        """
        names = [column_for_title(title) or normalise_title(title) for title in self.titles]
        return [(name, names[:index].count(name)) for index, name in enumerate(names)]

    @property
    def known_column_keys(self) -> set[ColumnKey]:
        """Return a (field name, number) pair for each column whose title stands for a member field.

        The number counts the earlier columns for the same field.
        """
        return {(name, number) for name, number in self.column_keys if name in COLUMNS}

    @property
    def person_keys(self) -> list[ColumnKey]:
        return [key for key, title in zip(self.column_keys, self.titles, strict=True) if topic_of(title)]

    @cached_property
    def member_names(self) -> set[str]:
        """Return the case-folded values of the name column, or of the first column if there is no name column."""
        index = 0
        if NAME_KEY in self.column_keys:
            index = self.column_keys.index(NAME_KEY)
        return {cells[index].casefold() for _line, cells in self.rows if len(cells) > index}

    def has_compatible_columns(self, main: SheetTable) -> bool:
        """Return whether this table's columns are compatible with those of `main`, so that both may be one list.

        They are compatible if they are the same. Otherwise both tables need a name column, every column of this table
        needs a title, and one table must have all the member fields that the other has.
        """
        # Among several people, only its place says whose a column is.
        if any(is_unclear_who_is_who(table.titles) for table in (self, main)) and self.person_keys != main.person_keys:
            return False
        if set(self.column_keys) == set(main.column_keys):
            return True
        known = self.known_column_keys
        main_known = main.known_column_keys
        if NAME_KEY not in known or NAME_KEY not in main_known or "" in self.titles:
            return False
        return known <= main_known or known >= main_known

    def has_mostly_same_members(self, main: SheetTable) -> bool:
        """Return whether this table and the main one list mostly the same members, as last year's list would."""
        common = self.member_names & main.member_names
        smaller_size = min(len(self.member_names), len(main.member_names))
        return bool(common) and 2 * len(common) >= smaller_size


def read_table(content: bytes, by_line: bool = False) -> MemberTable:
    """Find and read the table of members in a workbook or CSV file.

    If `by_line` is true, the rows of a CSV file are numbered as in a text editor rather than as in a spreadsheet.
    Raise ValidationError with a message for the user if the file cannot be read.
    """
    encoding = ""
    sheets: dict[str, list[Row] | None]
    if content.startswith(WORKBOOK_SIGNATURES):
        sheets = _read_workbook_in_sandbox(content)
    else:
        text, encoding = decode_csv(content)
        sheets = {"": csv_rows(text, by_line)}

    tables: list[SheetTable] = []
    hidden_sheets = []
    for name, rows in sheets.items():
        if rows is None:
            hidden_sheets.append(name)
        else:
            tables += _split_sheet_into_tables(name, rows)
    if not tables:
        raise ValidationError(NO_ROWS)

    chosen = choose_tables(tables)
    titles, member_rows = combine_tables(chosen, has_several_sheets=len(sheets) > 1)
    return MemberTable(titles, member_rows, encoding, unread=hidden_sheets + describe_unread_tables(tables, chosen))


def choose_tables(tables: list[SheetTable]) -> list[SheetTable]:
    """Return those of a file's tables that together make up the current list of members.

    Sheets with names such as "Former members" are ignored, unless there are no others. The table with the most
    recognised column titles sets the expected columns. Among the tables with compatible columns, the main one has the
    latest year in its sheet's name. The other compatible tables are included unless they mostly repeat its members.
    """
    # Ignore sheets with names such as "Former members", unless there are no others.
    current = [table for table in tables if not NON_MEMBERS.search(table.sheet)] or tables
    best = max(current, key=lambda table: (count_known_titles(table.titles), len(table.rows) > 1))
    fitting = [best] + [table for table in current if table.has_compatible_columns(best)]
    main = max(fitting, key=lambda table: (len(table.rows) > 1, last_year_in(table.sheet)))
    return [
        table
        for table in current
        if table is main or (table.has_compatible_columns(main) and not table.has_mostly_same_members(main))
    ]


def last_year_in(text: str) -> int:
    years = YEAR.findall(text)
    if not years:
        return 0
    return int(years[-1])


def describe_unread_tables(tables: list[SheetTable], chosen: list[SheetTable]) -> list[str]:
    """Return a label for each of the `tables` that is not in `chosen`, to tell the user what was not read.

    The label is the sheet's name. It includes the table's first row number if another table on that sheet was read.
    """
    read_sheets = {table.sheet for table in chosen}
    names = []
    for table in tables:
        if table in chosen:
            continue
        if table.sheet not in read_sheets:
            names.append(table.sheet.strip())
        elif table.rows:
            first_line, _cells = table.rows[0]
            position = _("from row %(row)s on") % {"row": first_line}
            names.append(f"{table.sheet} {position}".strip())
    return names


def combine_tables(tables: list[SheetTable], *, has_several_sheets: bool) -> tuple[list[str], list[Row]]:
    """Combine the tables into one list of titles and one list of rows, leaving out empty columns.

    Raise ValidationError if there are no rows, too many rows or too many columns.
    """
    titles: dict[ColumnKey, str] = {}
    rows: list[tuple[Line, dict[ColumnKey, str]]] = []
    for table in tables:
        for key, title in zip(table.column_keys, table.titles, strict=True):
            titles.setdefault(key, title)
        for line, cells in table.rows:
            if has_several_sheets and len(tables) > 1:
                line = f"{line} ({table.sheet})"
            # A row may have more cells than the table has titles. Those cells get keys with negative numbers.
            extra_keys = (("", -number) for number in count(1))
            rows.append((line, dict(zip(chain(table.column_keys, extra_keys), cells, strict=False))))
    if not rows:
        raise ValidationError(NO_ROWS)
    if len(rows) > ROWS_MAX:
        raise TooManyRows(ROWS_MAX)

    for _line, cells_by_key in rows:
        for key in cells_by_key:
            titles.setdefault(key, "")
    used_keys = [key for key, title in titles.items() if title or any(row.get(key) for _line, row in rows)]
    widest_row = max(len(row) for _line, row in rows)
    if max(len(used_keys), widest_row) > COLUMNS_MAX:
        raise ValidationError(TOO_WIDE % {"max": COLUMNS_MAX})

    combined_rows = []
    for line, cells_by_key in rows:
        combined_rows.append((line, [cells_by_key.get(key, "") for key in used_keys]))
    return [titles[key] for key in used_keys], combined_rows


def _split_sheet_into_tables(sheet: str, rows: list[Row]) -> Iterator[SheetTable]:
    """Split a sheet into tables. A new table starts at each header row that has different columns."""
    while rows:
        titles, last_header_row, rows_below = split_header(rows)
        data_rows, rows = split_at_next_header(rows_below, titles, last_header_row)
        if not titles[0] and first_column_is_numbering(data_rows):
            titles[0] = "Nr."
        yield SheetTable(sheet, titles, data_rows)


def split_at_next_header(rows: list[Row], titles: list[str], last_header_row: list[str]) -> tuple[list[Row], list[Row]]:
    """Split `rows` where the next table's header starts, and return (this table's data rows, remaining rows).

    `titles` and `last_header_row` describe this table's header. Rows that repeat that header, also in another language,
    are dropped, as are rows that only number the columns. Printed lists often have such rows.
    """
    columns = columns_named_by(titles)
    column_numbers = [str(number) for number in range(1, len(titles) + 1)]
    data_rows: list[Row] = []
    for index, (line, cells) in enumerate(rows):
        named_columns = columns_named_by(cells)
        has_only_titles = None not in named_columns
        if cells == last_header_row or (has_only_titles and named_columns == columns):
            continue
        if has_only_titles and len(set(named_columns) - {""}) > 1:
            return data_rows, rows[index:]
        if cells != column_numbers:
            data_rows.append((line, cells))
    return data_rows, []


def columns_named_by(cells: list[str]) -> list[str | None]:
    """Return the member field that each cell names as a column title.

    The entry is "" for an empty cell or a column that is not imported, and None for a text that is not a known title.
    """
    return [column_for_title(cell) if cell else "" for cell in cells]


def first_column_is_numbering(rows: list[Row]) -> bool:
    """Return whether every row with several cells starts with a running number such as "12."."""
    return all(RUNNING_NUMBER.fullmatch(cells[0]) for _line, cells in rows if len(cells) > 1)


def split_header(rows: list[Row]) -> tuple[list[str], list[str], list[Row]]:
    """Find a table's header, and return (column titles, cells of the header's last row, rows below the header).

    People put a heading, a date or an author above the header, or spread it over two rows. If there is no header, the
    titles are guessed from the data, the second item is empty and all rows are returned.
    """
    top_rows = [cells for _line, cells in rows[:HEADER_SEARCH_ROWS]]
    # Each candidate is a starting index and one or two rows. Single rows come first, so they are preferred.
    candidates = [(index, [cells]) for index, cells in enumerate(top_rows)]
    candidates += [(index, list(pair)) for index, pair in enumerate(pairwise(top_rows))]

    def known_title_count(candidate: tuple[int, list[list[str]]]) -> int:
        _index, header = candidate
        return count_known_titles(join_header_rows(*header))

    # One known title is not enough, because a word such as "Įmonė" (company) can also be a value.
    found = next((candidate for candidate in candidates if known_title_count(candidate) > 1), None)
    if found:
        # The header may turn out to include the row above or below.
        found_index, _header = found
        overlapping = [
            (index, header)
            for index, header in candidates
            if index == found_index or (index == found_index - 1 and len(header) == 2)
        ]
        start, header = max(overlapping, key=lambda one: (tells_people_apart(*one[1]), known_title_count(one)))
    elif heading_length := count_heading_rows(top_rows):
        start, header = candidates[heading_length]
    elif looks_like_data(top_rows[0]):
        return guess_titles([cells for _line, cells in rows]), [], rows
    else:
        start, header = candidates[0]
    return join_header_rows(*header), header[-1], rows[start + len(header) :]


def tells_people_apart(upper: list[str], lower: Sequence[str] = ()) -> bool:
    """Return whether these are two rows of a header in which a title such as „Vadovas“ heads a person's details."""
    # A line such as „Direktorės sąrašas“ would reach over the organisation's name too.
    return "name" in columns_named_by(join_header_rows(upper, lower)) and any(
        is_about_officer(above) and ":" not in above and above != below and (topic_of(below) or below == "Name")
        for above, below in zip(upper, lower, strict=False)
    )


def count_heading_rows(rows: list[list[str]]) -> int:
    """Return how many rows of a heading stand above a header with only one known title, or 0 if there are none."""
    for index, cells in enumerate(rows):
        # A heading has one text, which merged cells repeat, and perhaps a date or a label such as „Parengė:“.
        texts = {cell for cell in cells if cell and not cell.endswith(":") and not YEAR.search(cell)}
        if len(texts) < 2:
            continue
        # A word such as „Įmonė“ can also be a value. The row's other cells are then data below a known title.
        fits_rows_above = all(join_header_rows(above, cells) for above in rows[:index])
        if count_known_titles(cells) and fits_rows_above and not looks_like_data(cells):
            return index
        break
    return 0


def looks_like_data(cells: list[str]) -> bool:
    """Return whether a row looks like a member's data rather than a header.

    It does if it contains a legal form such as "UAB", an email address, a company code or a phone number.
    """
    if LEGAL_FORM.search(" ".join(cells)):
        return True
    return any(pattern.fullmatch(cell) for pattern in DATA_PATTERNS for cell in cells)


def guess_titles(rows: list[list[str]]) -> list[str]:
    """Guess a title such as "company_code" from the values in each column of a table that has no header.

    Each title is used at most once. A column that is not recognised gets an empty title.
    """
    titles: list[str] = []
    for column in zip_longest(*rows, fillvalue=""):
        values = [cell for cell in column if cell]
        title = ""
        for name, pattern in COLUMN_PATTERNS.items():
            if values and name not in titles and all(pattern.fullmatch(value) for value in values):
                title = name
                break
        titles.append(title)
    return titles


def join_header_rows(upper: list[str], lower: Iterable[str] = ()) -> list[str]:
    """Return the titles of a header of one or two rows. An upper title reaches to the right until the next one.

    Return an empty list if the lower row has data below a known title, because it is then not part of the header.
    """
    pairs = list(zip_longest(upper, lower, fillvalue=""))
    if any(column_for_title(above) and below and not column_for_title(below) for above, below in pairs):
        return []
    titles = []
    group = ""
    for above, below in pairs:
        if not below or above == below:
            group = ""
        elif above:
            group = above
        titles.append(clean_line(f"{group}{UPPER_TITLE_MARK}{below}" if group else below or above))
    return titles


def count_known_titles(cells: list[str]) -> int:
    return len({column_for_title(cell) for cell in cells} - {None})


def _read_workbook_in_sandbox(content: bytes) -> dict[str, list[Row] | None]:
    """Read a workbook in a restricted subprocess, and return its rows by sheet name. Hidden sheets map to None.

    Raise ValidationError if the workbook is too large, has a password or cannot be read.
    """
    process = run_in_sandbox(
        workbook_parser.__file__, content, ROWS_MAX + HEADER_SEARCH_ROWS, COLUMNS_MAX, CHARACTERS_MAX
    )
    if process.returncode == workbook_parser.EXIT_TOO_MUCH_TEXT:
        raise TooManyRows(ROWS_MAX)
    if process.returncode == workbook_parser.EXIT_HAS_PASSWORD:
        raise ValidationError(_("The workbook has a password. Save it without one, and choose it again."))
    if process.returncode:
        raise ValidationError(
            _("The workbook cannot be read. Open it in Excel, save it again as XLSX and try once more.")
        )
    sheets = json.loads(process.stdout)
    for name, rows in sheets.items():
        if rows is not None:
            sheets[name] = clean_rows(rows)
    return sheets


def clean_rows(rows: Iterable[Row]) -> list[Row]:
    cleaned = []
    for line, raw_cells in rows:
        cells = [clean_cell(cell) for cell in raw_cells]
        if any(cells):
            cleaned.append((line, cells))
    return cleaned


def clean_cell(text: str) -> str:
    """Normalise a cell's text. Formula errors and placeholders such as "n/a" become empty.

    The apostrophe that the portal's export puts before text that looks like a formula is removed.
    """
    if "\n" in text:
        text = clean_text(unescape_formula(text)).strip()
    else:
        text = clean_line(unescape_formula(text)).strip()
    if FORMULA_ERROR.fullmatch(text):
        return _FailedCell()
    if NO_VALUE.fullmatch(text):
        return ""
    return text


def decode_csv(content: bytes) -> tuple[str, str]:
    """Decode a CSV file, and return (text, guessed encoding). The encoding is "" for UTF-8 and UTF-16 files.

    Raise ValidationError if the content is not CSV text.
    """
    # Among all encodings, the library mostly picks a wrong one. Its usual threshold refuses lists with many symbols.
    encodings = ["utf_8", "utf_16", "utf_16_le", "cp1257"]
    matches = charset_normalizer.from_bytes(content, cp_isolation=encodings, threshold=1)
    # It may rank valid UTF-8 second, for example for the invisible marks around a copied phone number.
    utf8 = [match for match in matches if match.encoding == "utf_8" and b"\0" not in content]
    match = utf8[0] if utf8 else matches.best()
    text = str(match)
    # Some programs save HTML with the extension .xls. A text file may contain a few NUL characters, but not many.
    if match is None or text.lstrip().startswith("<") or text.count("\0") > len(text) // 10:
        raise ValidationError(UNREADABLE)
    # Almost any bytes make letters in UTF-16, but a real table also has a line break.
    if match.encoding == "utf_16_le" and "\n" not in text:
        raise ValidationError(UNREADABLE)
    return text, "windows-1257" if match.encoding == "cp1257" else ""


def guess_separator(text: str) -> str:
    """Return the CSV separator (semicolon, tab or comma) that splits the header line into the most known titles."""
    top_lines = text.split("\n", HEADER_SEARCH_ROWS)[:HEADER_SEARCH_ROWS]
    # The splits stop at COLUMNS_MAX, because a file that is not a table may have a million cells in one line.
    header = max(top_lines, key=lambda line: count_known_titles(re.split(r"[,;\t]", line, maxsplit=COLUMNS_MAX)))
    return max(";\t,", key=lambda mark: (count_known_titles(header.split(mark, COLUMNS_MAX)), header.count(mark)))


def csv_rows(text: str, by_line: bool) -> list[Row]:
    """Parse CSV text, and return its non-empty rows as (number, cleaned cells) pairs.

    Rows are numbered as in a spreadsheet or, if `by_line` is true, by the text line on which they start. The two differ
    if a cell contains line breaks. Empty rows and trailing cells are dropped at once, because spreadsheet programs may
    write a million of them. Raise ValidationError if the text is malformed, or has too many rows or columns.
    """
    separator_line = SEPARATOR_LINE.match(text)
    if separator_line:
        separator = separator_line[1]
        text = text[separator_line.end() :]
        first_line = 2
    else:
        separator = guess_separator(text)
        first_line = 1

    reader = csv.reader(io.StringIO(text, newline=""), delimiter=separator)
    rows: list[Row] = []
    # The number of the row that is being read.
    number = first_line if by_line else 1
    try:
        for cells in reader:
            if "".join(cells).strip():
                while not cells[-1].strip():
                    cells.pop()
                rows.append((number, cells))
                # A file that is not a table may be a single line with a million cells.
                if len(cells) > COLUMNS_MAX:
                    raise ValidationError(TOO_WIDE % {"max": COLUMNS_MAX})
            if len(rows) > ROWS_MAX + HEADER_SEARCH_ROWS:
                raise TooManyRows(ROWS_MAX)
            if by_line:
                number = first_line + reader.line_num
            else:
                number += 1
    except csv.Error as error:
        message = _("Row %(row)d cannot be read: perhaps a quotation mark is not closed.")
        raise ValidationError(message % {"row": number}) from error
    return clean_rows(rows)
