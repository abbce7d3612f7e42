"""Telling the contact person's columns from those of other people. Only the contact person is invited, and votes."""

import re
from collections.abc import Sequence

from cluster_portal.base.text.cleaning import unaccented_lower_words
from members.directory.export import CSV_COLUMNS, PRIVATE_COLUMNS
from members.import_export.billing_columns import BILLING_EMAIL
from members.import_export.column_titles import (
    OFFICER,
    UPPER_TITLE_MARK,
    column_for_title,
    match_titles_to_fields,
    normalise_title,
)
from members.import_export.rows import Line

Rows = Sequence[tuple[Line, list[str]]]
ROWS_SAMPLED = 30
FULL_NAME = re.compile(r"[^\W\d]+([ -][^\W\d]+){1,3}")
# A column's topic is a person's name, email or phone. BETWEEN is a job title, or a public or billing detail, which
# may stand between a person's name and that person's email.
NAME, EMAIL, PHONE = PRIVATE_COLUMNS
BETWEEN = "between"
TOPICS = {
    EMAIL: re.compile(r"\b(el pastas|mail)\b"),
    PHONE: re.compile(r"\b(telefon|mobilusis|mobile|(tele)?phone)"),
    BETWEEN: re.compile(r"^(((kontaktinio asmens|\w+o) )?pareig\w+|position|(job )?title|role)$"),
    NAME: re.compile(
        rf"{OFFICER.pattern}|\b(atstov(as|e)|asmuo|vardas)\b|^((first|full) ?)?name$"
        r"|\b(person|representative|contacts?)( name)?$"
    ),
}
PLAIN_TITLE = re.compile(rf"(^|(?<={UPPER_TITLE_MARK}))(email|phone)$")
SAYS_CONTACT = re.compile(r"\b(kontaktini|atstov|contact\b(?! (details|info)))")
SAYS_FIRM = re.compile(r"\b(imon|organizacij|bendrov|company|organisation|office)")


def topic_of(title: str) -> str:
    """Return NAME, EMAIL, PHONE or BETWEEN for a column's title, or "" if the column has no contact details."""
    column = column_for_title(title)
    if column in ("email", "phone", BILLING_EMAIL):
        return BETWEEN
    if column is not None:
        return column if column in PRIVATE_COLUMNS else ""
    words = normalise_title(title.rpartition(UPPER_TITLE_MARK)[2])
    return next((topic for topic, pattern in TOPICS.items() if pattern.search(words)), "")


def is_about_officer(title: str) -> bool:
    """Return whether the title names a job such as director or accountant, as „Vadovo el. paštas“ does."""
    return bool(topic_of(title) and column_for_title(title) != BILLING_EMAIL and OFFICER.search(normalise_title(title)))


def find_topics(titles: list[str], rows: Rows = ()) -> list[str]:
    """Return each column's topic. No list of job titles is complete, so an unknown column of names is a person too."""
    topics = [topic_of(title) for title in titles]
    for index, column in enumerate(match_titles_to_fields(titles)):
        filled = [cells[index] for _line, cells in rows[:ROWS_SAMPLED] if cells[index]]
        names = [cell for cell in filled if FULL_NAME.fullmatch(cell) and cell.istitle()]
        if column is None and len(names) > len(filled) / 2:
            topics[index] = NAME
    return topics


def is_unclear_who_is_who(titles: list[str], rows: Rows = ()) -> bool:
    """Return whether a row has several people, emails or phones. Public and billing ones say whose they are."""
    topics = find_topics(_respell_as_private(titles, rows), rows)
    has_officers_detail = any(is_about_officer(title) and topic_of(title) in (EMAIL, PHONE) for title in titles)
    return has_officers_detail or any(topics.count(topic) > 1 for topic in PRIVATE_COLUMNS)


def has_plain_email_or_phone(titles: list[str]) -> bool:
    """Return whether a list other than the export has the titles "email" or "phone", which may mean a person's."""
    # The first releases exported no certificates.
    is_export = set(CSV_COLUMNS[: CSV_COLUMNS.index("certifications")]).issubset(titles)
    return not is_export and any(map(PLAIN_TITLE.search, titles))


def match_titles_and_people(titles: list[str], rows: Rows = (), *, prefers_private: bool = False) -> list[str | None]:
    """Return what `match_titles_to_fields` does, but None for each detail that may be another person's."""
    titles = _respell_as_private(titles, rows, always=prefers_private)
    columns = match_titles_to_fields(titles)
    if not is_unclear_who_is_who(titles, rows):
        return columns
    columns = [None if column in PRIVATE_COLUMNS else column for column in columns]
    topics = find_topics(titles, rows)
    words = [normalise_title(title) for title in titles]
    said = {index for index, text in enumerate(words) if SAYS_CONTACT.search(text)}

    following = []
    if names := [index for index, title in enumerate(titles) if column_for_title(title) == NAME]:
        start = max(names, key=lambda index: (index in said, "atstovas" not in words[index]))
        columns[start] = NAME
        following = [one for one in _find_details_after(start, topics) if one in said or column_for_title(titles[one])]
    if sum(topics[index] == NAME for index in said) > 1:
        # Such a title then fits two people.
        said.clear()

    for field in (EMAIL, PHONE):
        own = [
            index
            for index in sorted({*following, *said})
            if topics[index] == field and not (OFFICER.search(words[index]) or SAYS_FIRM.search(words[index]))
        ]
        if not own:
            continue
        best = max(own, key=lambda index: (titles[index] == field, index in following, index in said))
        # In „Vadovas;Atstovas;El. paštas;El. paštas“, the first address is probably the director's.
        twins = [index for index in own if words[index] == words[best] and (index in following) == (best in following)]
        if len(twins) == 1 or topics.count(NAME) < 2:
            columns[best] = field
    return columns


def is_another_person(stored_name: str, listed_name: str) -> bool:
    """Return whether the names differ in more than the order, the accents or the words that only one of them has."""
    stored = set(unaccented_lower_words(stored_name))
    listed = set(unaccented_lower_words(listed_name))
    return not (stored <= listed or listed <= stored)


def _find_details_after(name_index: int, topics: list[str]) -> range:
    """Return the columns that follow a person's name with nothing between but that person's details."""
    end = name_index + 1
    while end < len(topics) and topics[end] in (EMAIL, PHONE, BETWEEN):
        end += 1
    # In „El. paštas;Atstovas;El. paštas;Vadovas“, each address may stand before its owner.
    first_name = topics.index(NAME)
    if first_name and topics[first_name - 1] in (EMAIL, PHONE) and NAME in topics[end : end + 1]:
        return range(0)
    return range(name_index + 1, end)


def _respell_as_private(titles: list[str], rows: Rows, *, always: bool = False) -> list[str]:
    """Capitalise "email" and "phone" in a list without `contact_email`, `always` or if it has a person's column.

    In lower case they are the names of the public fields. "Email" and "Phone" are read as the contact person's.
    """
    if EMAIL not in titles and (always or NAME in find_topics(titles, rows)):
        return [PLAIN_TITLE.sub(lambda match: match[0].capitalize(), title) for title in titles]
    return titles
