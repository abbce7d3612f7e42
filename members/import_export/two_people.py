"""Lists that name two people in a row, such as a director and a contact person. Only one is invited, and votes."""

import re

from members.import_export.column_titles import column_for_title, normalise_title
from members.import_export.rows import TEXT_LENGTH_MAX
from members.models import Upload

DIRECTOR = re.compile(r"\b(vadov(as|e|o|ai)|direktori(us|e|aus)|director|ceo|manager|head)\b")
DETAIL = re.compile(r"pastas|mail|telefon|mobil|phone|kontakt|kodas|pareigos|gim")


def find_person_columns(titles: list[str]) -> list[int]:
    """Return the indexes of the columns that have people's names."""
    indexes = []
    for index, title in enumerate(titles):
        words = normalise_title(title[:TEXT_LENGTH_MAX])
        if column_for_title(title) == "contact_name" or (DIRECTOR.search(words) and not DETAIL.search(words)):
            indexes.append(index)
    return indexes


def propose_contact_details(titles: list[str], columns: list[str | None]) -> list[str | None]:
    """Return the columns, changed so that the contact person does not get the other person's email or phone.

    A title such as „El. paštas“ belongs to the nearest person on its left, or to the organisation if there is none.
    """
    people = find_person_columns(titles)
    if len(people) < 2 or "contact_name" not in columns:
        return columns
    start = columns.index("contact_name")
    end = min((index for index in people if index > start), default=len(titles))
    proposed = list(columns)
    for field in {"contact_email", "contact_phone"}.intersection(columns):
        proposed[columns.index(field)] = None
        candidates = [index for index, title in enumerate(titles) if column_for_title(title) == field]
        own = [index for index in candidates if start < index < end or re.search("(?i)[kc]ont", titles[index])]
        if fitting := own or [index for index in candidates if index < people[0]]:
            proposed[fitting[0]] = field
    return proposed


def describe_first_contact(upload: Upload) -> str:
    """Return the first row's contact person, in which the user can see whether the name and the address agree."""
    for _line, row in upload.rows:
        cells = dict(zip(upload.columns, row, strict=True))
        if cells.get("contact_name") and cells.get("contact_email"):
            return f"{cells['contact_name']} ({cells['contact_email']})"
    return ""
