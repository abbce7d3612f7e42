"""Parsing of dates in the many forms that people write in spreadsheets."""

import re
from collections.abc import Iterable
from datetime import date, timedelta

from cluster_portal.base.text.cleaning import fold_case_and_accents

# The beginnings of the month names in Lithuanian (without diacritics) and in English.
MONTHS = (
    ("saus", "jan"),
    ("vas", "feb"),
    ("kov", "mar"),
    ("bal", "apr"),
    ("geg", "may"),
    ("birz", "jun"),
    ("liep", "jul"),
    ("rugp", "aug"),
    ("rugs", "sep"),
    ("spal", "oct"),
    ("lapk", "nov"),
    ("gruo", "dec"),
)
# Remarks that people add to a date: "nuo 2021-03-05", "2021-03-05 (protokolas Nr. 3)".
REMARKS = re.compile(r"^(nuo|from|since) |\(.*\)$")
TIME_OF_DAY = re.compile(r"[ t,]+[0-9]{1,2}:[0-9]{2}.*$")
# Filler words and ordinal endings, as in "2020 m. balandžio 27 d." and "April 27th".
FILLERS = re.compile(r"(?<![a-z])(m|metu|metai|men|d|diena|of|st|nd|rd|th)\b")
YEAR = re.compile("(19|20)[0-9]{2}")
YEAR_LAST = re.compile(r"([0-9]{1,2})[/-]([0-9]{1,2})[/-][0-9]{4}")
# A spreadsheet cell that is not formatted as a date contains the number of days since SERIAL_ZERO.
SERIAL = re.compile("[1-9][0-9]{4}")
SERIAL_ZERO = date(1899, 12, 30)


def months_come_first(texts: Iterable[str]) -> bool | None:
    """Return True if a column's dates are written like 04/27/2020, and False if they are written like 27/04/2020.

    Return None if no date shows the order, or if both orders occur.
    """
    evidence = set()
    for text in texts:
        match = YEAR_LAST.match(text)
        if match is None:
            continue
        first_is_day = int(match[1]) > 12
        second_is_day = int(match[2]) > 12
        if first_is_day != second_is_day:
            evidence.add(second_is_day)
    if len(evidence) != 1:
        return None
    return evidence.pop()


def parse_possible_dates(text: str) -> list[date]:
    """Parse a freely written date, and return every date that it can mean, or [] if it is not a complete date.

    The day-first reading comes first: 03/04/2020 gives 3 April, then 4 March. Five digits are read as a spreadsheet's
    serial date.
    """
    if len(text) > 100:
        return []
    if SERIAL.fullmatch(text):
        return [SERIAL_ZERO + timedelta(days=int(text))]
    if len(text) == 8 and text.isdecimal():
        text = f"{text[:4]}-{text[4:6]}-{text[6:]}"
    parts = _date_parts(text)
    if len(parts) != 3:
        return []
    dates = []
    for year, month, day in _year_month_day_candidates(parts, has_dots="." in text):
        candidate = _date_or_none(year, month, day)
        if candidate and candidate not in dates:
            dates.append(candidate)
    return dates


def parse_year_or_month(text: str) -> str:
    """Return "2019" for a bare year such as "2019 m.", "2020-10" for a bare month, and "" for any other text."""
    # A spreadsheet turns a year that is typed into a column of dates into a day of 1905.
    days = parse_possible_dates(text)
    if days and days[0].year == 1905:
        return str((days[0] - SERIAL_ZERO).days)
    parts = sorted(_date_parts(text[:100]), key=lambda part: not YEAR.fullmatch(part))
    if not 1 <= len(parts) <= 2 or not YEAR.fullmatch(parts[0]):
        return ""
    if len(parts) == 1:
        return parts[0]
    year, month = parts
    first_day = _date_or_none(year, _month_number(month) or month, "1")
    return f"{first_day:%Y-%m}" if first_day else ""


def _date_parts(text: str) -> list[str]:
    """Split a written date into its numbers and words, without remarks, filler words and the time of day."""
    text = REMARKS.sub("", fold_case_and_accents(text))
    text = TIME_OF_DAY.sub("", text)
    text = FILLERS.sub(" ", text)
    return re.findall(r"[0-9]+|[a-z]+", text)


def _year_month_day_candidates(parts: list[str], has_dots: bool) -> list[tuple[str, str | int, str]]:
    """Return the ways to read the three parts of a date as (year, month, day), the likeliest first."""
    for index, part in enumerate(parts):
        if part.isalpha():
            month = _month_number(part)
            one, other = parts[:index] + parts[index + 1 :]
            return [(one, month, other), (other, month, one)]
    first, second, third = parts
    if len(first) == 4:
        return [(first, second, third)]
    # People who separate the parts with dots write the day first.
    if has_dots:
        return [(third, second, first)]
    return [(third, second, first), (third, first, second)]


def _month_number(name: str) -> int:
    """Return the number of the month with this Lithuanian or English name, or 0 if there is none."""
    for number, beginnings in enumerate(MONTHS, start=1):
        if name.startswith(beginnings):
            return number
    return 0


def _date_or_none(year: str, month: str | int, day: str) -> date | None:
    """Return the date, or None if it does not exist or its year does not have four digits."""
    if len(year) != 4:
        return None
    try:
        return date(int(year), int(month), int(day))
    except ValueError:
        return None
