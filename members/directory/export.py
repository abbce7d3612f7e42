"""Members as CSV, in the columns that `import_members` reads back."""

import csv
import re
from collections.abc import Iterable, Iterator
from io import StringIO
from typing import Any

from django.db.models import QuerySet

from members.models import Member
from members.models.tags import join_tags

# The columns (contract); `members.files.reading` reads them back.
CSV_COLUMNS = (
    "name",
    "legal_name",
    "kind",
    "company_code",
    "vat_code",
    "municipality",
    "address",
    "website",
    "email",
    "phone",
    "areas",
    "summary_lt",
    "summary_en",
    "description_lt",
    "description_en",
    "offers",
    "seeks",
    "founded",
    "employees",
    "joined_on",
)
# What a file may bring as well, and only the desk hands out: the contact person, whom no public page shows.
PRIVATE_COLUMNS = ("contact_name", "contact_email", "contact_phone")

# What a spreadsheet takes for a formula, in figures of any width, and what looks like such a text made harmless
# already; but for a phone number, which computes nothing.
PHONE = r"\+[0-9]{5,15}( ?[A-Za-z.#]+ ?[0-9]+)?\Z"
FORMULA = re.compile(rf"(?!{PHONE})'*[=+\-@＝＋－＠\t\r]")
BETWEEN_DIGITS = re.compile(r"(?<=[0-9])[ .-]+(?=[0-9])")


def csv_file(rows: Iterable[Iterable[Any]]) -> bytes:
    """A CSV file; semicolons and the mark in front are what Excel reads."""
    csv.writer(file := StringIO(newline=""), delimiter=";").writerows(map(guarded, row) for row in rows)
    return file.getvalue().encode("utf-8-sig")


def with_parts(members: QuerySet[Member]) -> QuerySet[Member]:
    """With what files read of other tables."""
    return members.select_related("municipality").prefetch_related("areas")


def member_rows(members: QuerySet[Member]) -> Iterator[list[str]]:
    """The columns' names, then the cells of each member; all are texts, in a workbook too."""
    yield list(CSV_COLUMNS)
    for member in with_parts(members):
        special = {
            "municipality": member.municipality and member.municipality.name_lt,
            "areas": "|".join(area.slug for area in member.areas.all()),
            "phone": dialled(member.phone),
            "offers": join_tags(member.offers, "|"),
            "seeks": join_tags(member.seeks, "|"),
        }
        cells = (special[column] if column in special else getattr(member, column) for column in CSV_COLUMNS)
        yield ["" if cell is None else str(cell) for cell in cells]


def dialled(phone: Any) -> str:
    """A phone number in international form as it is dialled, with its extension: "+37034312345 ext. 12"."""
    return BETWEEN_DIGITS.sub("", str(phone or ""))


def guarded(value: Any) -> Any:
    """A cell of a CSV file: what a spreadsheet would take for a formula gets an apostrophe (`unguarded` takes it off
    again).
    """
    return f"'{value}" if isinstance(value, str) and FORMULA.match(value) else value


def unguarded(text: str) -> str:
    """A cell's text without the apostrophe that the export puts before formulas."""
    return text[1:] if text.startswith("'") and FORMULA.match(text) else text
