"""Lists that name two people in a row, such as a director and a contact person. Only one is invited, and votes."""

import re

from members.import_export.column_titles import column_for_title, normalise_title
from members.import_export.rows import TEXT_LENGTH_MAX
from members.models import Upload

# The title of a person's email or phone has a genitive in Lithuanian, and a further word in English.
PERSON = re.compile(
    r"\b((vadov|pirminink|savinink|prezident|atstov)(as|e)|direktor(ius|e)|asmuo|vardas)\b"
    r"|\b(director|ceo|manager|head|owner|person|representative)( name)?$"
)


def find_person_columns(titles: list[str]) -> list[int]:
    """Return the indexes of the columns that have people's names."""
    indexes = []
    for index, title in enumerate(titles):
        column = column_for_title(title)
        if column == "contact_name" or (column is None and PERSON.search(normalise_title(title[:TEXT_LENGTH_MAX]))):
            indexes.append(index)
    return indexes


def propose_contact_details(titles: list[str], columns: list[str | None]) -> list[str | None]:
    """Return the columns, changed so that of several emails or phones the contact person gets their own.

    That is one whose title says so, or which stands between their name and the next person's.
    """
    if "contact_name" not in columns:
        return columns
    start = columns.index("contact_name")
    end = min((index for index in find_person_columns(titles) if index > start), default=len(titles))
    proposed = list(columns)
    for field in ("contact_email", "contact_phone"):
        candidates = [index for index, title in enumerate(titles) if column_for_title(title) == field]
        if own := [index for index in candidates if start < index < end or re.search("(?i)[kc]ont", titles[index])]:
            proposed[candidates[0]] = None
            proposed[own[0]] = field
    return proposed


def describe_first_contact(upload: Upload) -> str:
    """Return "name (email)" of the first contact person, so that the preview reveals columns of two people."""
    for _line, row in upload.rows:
        cells = dict(zip(upload.columns, row, strict=True))
        if cells.get("contact_name") and cells.get("contact_email"):
            return f"{cells['contact_name']} ({cells['contact_email']})"
    return ""
