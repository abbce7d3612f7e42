"""Files of members as people have them: workbooks and CSV in whatever encoding, wherever the table begins."""

import csv
import io
import json
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from itertools import chain, count, pairwise, zip_longest

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.text.cleaning import clean_line, clean_text
from cluster_portal.base.uploads.confined import read_by
from members.directory.export import unguarded
from members.files import sheet
from members.files.rows import LEGAL_FORM, OTHERS
from members.files.titles import COLUMNS, column_called, title_key

ROWS_MAX = 10_000
COLUMNS_MAX = 100
TITLES_WITHIN = 20  # rows
LETTERS_MAX = 20_000_000  # of a workbook: packed, they may take few bytes
# Every Windows of the region writes CSV in this one, unless it is told otherwise.
WINDOWS = "windows-1257"
WORKBOOKS = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")  # XLSX, XLSB and ODS; XLS, and XLSX with a password
# Excel's own line: which sign stands between the cells.
SEPARATOR_LINE = re.compile(r"sep=(.)\r?(?:\n|\Z)", re.IGNORECASE)
# What people write where there is nothing: "-", "nėra", "n/a".
NOTHING = re.compile(
    r"[-–—?]+|nėra( duomenų| pvm"
    r" mokėtoj\w+)?|netur(i|ime)|nežinom[aio]s?|netaikoma|nenurody(ta|tas)|nieko|neieško(me)?|ne pvm mokėtoj\w+|n\."
    r" ?d\.?|n/[ad]|nan|null|none"
    r"|unknown|not (applicable|available|known)",
    re.IGNORECASE,
)
# What a spreadsheet shows in place of a value, in the language of the program.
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
# What the values of a column without a title are, by what all of them look like; the first that fits counts.
LOOKS = {
    "contact_email": re.compile(r"\S+@\S+"),
    "company_code": re.compile(r"[0-9]{9}"),
    "nr": re.compile(r"[0-9]{1,4}\.?"),
    "contact_phone": re.compile(r"[+(]?[0-9][0-9 ()-]{6,}"),
    "name": re.compile(r".*[^\W\d].*"),
}
DATA = [LOOKS[name] for name in ("contact_email", "company_code", "contact_phone")]  # which no title looks like

TOO_LONG = gettext_lazy("The file is too long: at most %(max)d rows. Split it in two.")
TOO_WIDE = gettext_lazy("The file has more than %(max)d columns.")
NO_ROWS = gettext_lazy("The file has no rows below the titles of its columns.")

Row = tuple[int | str, list[str]]


class _FailedCell(str):
    """A cell with a formula error. It is an empty text, so that it is never taken for a title or a member."""

    __slots__ = ()


@dataclass(frozen=True)
class MemberTable:
    """What a file has: the titles of its columns, and its rows with their numbers there (and their sheet, where there
    are several).
    """

    titles: list[str]
    rows: list[Row]
    encoding: str = ""  # where it was guessed
    unread: list[str] = field(default_factory=list)  # sheets that are hidden, and tables of something else

    @property
    def failed_cells(self) -> list[tuple[int | str, int]]:
        """The line and the column's index of each cell that is empty in `rows` because it has a formula error."""
        return [
            (line, place)
            for line, cells in self.rows
            for place, cell in enumerate(cells)
            if isinstance(cell, _FailedCell)
        ]


def read_table(content: bytes, by_line: bool = False) -> MemberTable:
    """The table of members in a workbook or a CSV file, whose rows are numbered `by_line` of the text where an editor
    has to find them. Raises ValidationError, in words for the person.
    """
    encoding = ""
    sheets: dict[str, list[Row] | None]
    if content.startswith(WORKBOOKS):
        sheets = workbook_sheets(content)
    else:
        text, encoding = decoded(content)
        sheets = {"": csv_rows(text, by_line)}
    tables = [table for name, rows in sheets.items() if rows for table in tables_in(name, rows)]
    if not tables:
        raise ValidationError(NO_ROWS)
    present = [table for table in tables if not OTHERS.search(table.sheet)] or tables
    best = max(present, key=lambda table: (titles_in(table.titles), len(table.rows) > 1))
    same = [best, *(table for table in present if table.continues(best))]
    best = max(same, key=lambda table: (len(table.rows) > 1, YEAR.findall(table.sheet)[-1:]))
    chosen = [table for table in present if table is best or (table.continues(best) and not table.repeats(best))]
    unread = [name for name, rows in sheets.items() if rows is None]
    for table in tables:
        is_part = any(one.sheet == table.sheet for one in chosen)
        if table not in chosen and (table.rows or not is_part):
            since = _("from row %(row)s on") % {"row": table.rows[0][0]} if is_part else ""
            unread.append(f"{table.sheet} {since}".strip())
    return MemberTable(*together(chosen, len(sheets) > 1), encoding, unread)


@dataclass(frozen=True, eq=False)
class SheetTable:
    """One of the tables in a file, with the name of its sheet."""

    sheet: str
    titles: list[str]
    rows: list[Row]

    @cached_property
    def keys(self) -> list[tuple[str, int]]:
        """What tells the columns apart, whatever they are called and in whatever order they come."""
        keys = [column_called(title) or title_key(title) for title in self.titles]
        return [(key, keys[:place].count(key)) for place, key in enumerate(keys)]

    @cached_property
    def members(self) -> set[str]:
        """Their names."""
        place = self.keys.index(("name", 0)) if ("name", 0) in self.keys else 0
        return {cells[place].casefold() for _number, cells in self.rows if len(cells) > place}

    def continues(self, best: "SheetTable") -> bool:
        """Whether it may go on with the best one's list: of the columns that the portal knows one of the two may have
        more.
        """
        known, others = ({key for key in one.keys if key[0] in COLUMNS} for one in (self, best))
        return set(self.keys) == set(best.keys) or (
            ("name", 0) in known & others and (known <= others or known >= others) and "" not in self.titles
        )

    def repeats(self, best: "SheetTable") -> bool:
        """Whether it lists the same members, as last year's list does."""
        repeated = self.members & best.members
        return bool(repeated) and 2 * len(repeated) >= min(len(self.members), len(best.members))


def together(tables: list[SheetTable], has_sheets: bool) -> tuple[list[str], list[Row]]:
    """The titles and the rows of the tables as one, without empty columns. Raises ValidationError for no rows, or too
    many.
    """
    titles = {key: title for table in reversed(tables) for key, title in zip(table.keys, table.titles, strict=True)}
    rows = []
    for table in tables:
        for number, cells in table.rows:
            line = f"{number} ({table.sheet})" if has_sheets and len(tables) > 1 else number
            beside = (("", -place) for place in count(1))  # cells may stand beside the titles
            rows.append((line, dict(zip(chain(table.keys, beside), cells, strict=False))))
    order = dict.fromkeys(chain(*(table.keys for table in tables), *(cells for _line, cells in rows)))
    used = [key for key in order if titles.get(key) or any(cells.get(key) for _line, cells in rows)]
    if not rows:
        raise ValidationError(NO_ROWS)
    if len(rows) > ROWS_MAX:
        raise ValidationError(TOO_LONG % {"max": ROWS_MAX})
    if max(len(used), *(len(cells) for _line, cells in rows)) > COLUMNS_MAX:
        raise ValidationError(TOO_WIDE % {"max": COLUMNS_MAX})
    return [titles.get(key, "") for key in used], [(line, [cells.get(key, "") for key in used]) for line, cells in rows]


def tables_in(sheet: str, rows: list[Row]) -> Iterator[SheetTable]:
    """The tables of a sheet: where other titles come, another one begins. Printed lists repeat theirs on each page, or
    in another language; some number the columns.
    """
    while rows:
        titles, last, rows = titles_and_rows(rows)
        meant = [column_called(title) if title else "" for title in titles]
        numbers = [str(number) for number in range(1, len(titles) + 1)]
        listed = []
        for place, (line, cells) in enumerate(rows):
            named = [column_called(cell) if cell else "" for cell in cells]
            is_data = None in named
            if not is_data and named != meant and len({*named} - {""}) > 1:
                rows = rows[place:]
                break
            if (is_data or named != meant) and cells not in (last, numbers):
                listed.append((line, cells))
        else:
            rows = []
        if not titles[0] and all(LOOKS["nr"].fullmatch(cells[0]) for _line, cells in listed if len(cells) > 1):
            titles[0] = "Nr."
        yield SheetTable(sheet, titles, listed)


def titles_and_rows(rows: list[Row]) -> tuple[list[str], list[str], list[Row]]:
    """The titles of a sheet's columns, the last row that has them, and the rows below it.

    People put the list's own title, its date or its author above them, write them in two rows, or leave them out.
    """
    first_rows = [cells for _number, cells in rows[:TITLES_WITHIN]]
    heads = [(place, [cells]) for place, cells in enumerate(first_rows)]
    heads += [(place, [*pair]) for place, pair in enumerate(pairwise(first_rows))]
    # Two rows where none has them by itself
    first = next((place for place, head in heads if titles_in(joined(*head)) > 1), None)
    if first is None:  # a single word may stand among the data, as “Įmonė” does
        place, head = heads[0]
        if LEGAL_FORM.search(" ".join(head[0])) or any(look.fullmatch(cell) for look in DATA for cell in head[0]):
            return guessed_titles([cells for _number, cells in rows]), [], rows
    else:
        near = [(place, head) for place, head in heads if place == first or (place == first - 1 and len(head) == 2)]
        place, head = max(near, key=lambda head: titles_in(joined(*head[1])))
    return joined(*head), head[-1], rows[place + len(head) :]


def guessed_titles(rows: list[list[str]]) -> list[str]:
    """The names of the columns by what is in them, each once."""
    titles: list[str] = []
    for column in zip_longest(*rows, fillvalue=""):
        values = list(filter(None, column))
        looks = (name for name, look in LOOKS.items() if name not in titles and all(map(look.fullmatch, values)))
        titles.append(next(looks, "") if values else "")
    return titles


def joined(upper: list[str], lower: Iterable[str] = ()) -> list[str]:
    """The titles in one or two rows; none where the second has data below a title."""
    pairs = list(zip_longest(upper, lower, fillvalue=""))
    if any(column_called(above) and below and not column_called(below) for above, below in pairs):
        return []
    return [clean_line(below or above) for above, below in pairs]


def titles_in(cells: list[str]) -> int:
    """How many columns the texts are titles of."""
    return len({column_called(cell) for cell in cells} - {None})


def workbook_sheets(content: bytes) -> dict[str, list[Row] | None]:
    """The rows of a workbook's sheets by their names; None for hidden ones."""
    ended = read_by(sheet.__file__, content, ROWS_MAX + TITLES_WITHIN, COLUMNS_MAX, LETTERS_MAX)
    if ended.returncode == sheet.TOO_MUCH:
        raise ValidationError(TOO_LONG % {"max": ROWS_MAX})
    if ended.returncode == sheet.PROTECTED:
        raise ValidationError(_("The workbook has a password. Save it without one, and choose it again."))
    if ended.returncode:
        raise ValidationError(
            _("The workbook cannot be read. Open it in Excel, save it again as XLSX and try once more.")
        )
    return {name: None if rows is None else cleaned(rows) for name, rows in json.loads(ended.stdout).items()}


def cleaned(rows: Iterable[Row]) -> list[Row]:
    """The rows with something in them, each cell as it is kept."""
    return [(number, cells) for number, row in rows if any(cells := [clean_cell(cell) for cell in row])]


def clean_cell(text: str) -> str:
    """The text of a cell as it is kept, without the mark that the export puts before formulas."""
    text = (clean_text if "\n" in text else clean_line)(unguarded(text)).strip()
    if FORMULA_ERROR.fullmatch(text):
        return _FailedCell()
    return "" if NOTHING.fullmatch(text) else text


def decoded(content: bytes) -> tuple[str, str]:
    """A CSV file's text, and its encoding where that was guessed."""
    encodings = ["utf-8-sig", WINDOWS]
    if content.startswith((b"\xff\xfe", b"\xfe\xff")) or content[1:400:2].count(0) > len(content[:400]) // 4:
        encodings = ["utf-16" if content[:1] >= b"\xfe" else "utf-16-le"]  # "Unicode text", as Excel calls it
    text = None
    for encoding in encodings:
        with suppress(UnicodeDecodeError):
            text = content.decode(encoding)
            break
    if text is None and b"\0" not in content:
        raise ValidationError(
            _(
                "The letters of the file cannot be read. In Excel, save it as XLSX or as “CSV UTF-8”, and choose it"
                " again."
            )
        )
    # Some programs call a page of the web XLS; of letters that nobody sees a text may have a few.
    if text is None or text.lstrip().startswith("<") or text.count("\0") > len(text) // 10:
        raise ValidationError(
            _("This is neither a workbook nor a CSV file. Open it in Excel, save it as XLSX, and choose it again.")
        )
    return text, encoding if encoding == WINDOWS else ""


def csv_rows(text: str, by_line: bool) -> list[Row]:
    """The rows with something in them, numbered as a spreadsheet numbers them, where a cell of several lines is in one
    row, or by the line on which they begin. The sign between the cells is seen in the line with the titles.

    Spreadsheets may leave a million empty rows and columns behind: they take neither memory nor time.
    """
    first_line = 1
    if separator := SEPARATOR_LINE.match(text):
        text, first_line = text[separator.end() :], 2
    beginning = text.split("\n", TITLES_WITHIN)[:TITLES_WITHIN]
    header = max(beginning, key=lambda line: titles_in(re.split(r"[,;\t]", line)))
    usual = max(";\t,", key=lambda sign: (titles_in(header.split(sign)), header.count(sign)))
    reader = csv.reader(io.StringIO(text, newline=""), delimiter=separator[1] if separator else usual)
    rows: list[Row] = []
    number, line = 0, first_line
    try:
        for number, cells in enumerate(reader, 1):
            if "".join(cells).strip():
                while not cells[-1].strip():
                    cells.pop()
                rows.append((line if by_line else number, cells))
                if len(cells) > COLUMNS_MAX:  # a text that is no table may be one line of a million cells
                    raise ValidationError(TOO_WIDE % {"max": COLUMNS_MAX})
            line = first_line + reader.line_num
            if len(rows) > ROWS_MAX + TITLES_WITHIN:
                raise ValidationError(TOO_LONG % {"max": ROWS_MAX})
    except csv.Error as error:
        raise ValidationError(
            _("Row %(row)d cannot be read: perhaps a quotation mark is not closed.")
            % {"row": line if by_line else number + 1}
        ) from error
    return cleaned(rows)
