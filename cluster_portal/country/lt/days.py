"""Days as people write them in tables."""

import re
from collections.abc import Iterable
from datetime import date, timedelta

from cluster_portal.base.text.cleaning import bare

# How the months begin, in Lithuanian and in English.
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
# What people add: "nuo 2021-03-05", "2021-03-05 (protokolas Nr. 3)".
BESIDE = re.compile(r"^(nuo|from|since) |\(.*\)$")
HOUR = re.compile(r"[ t,]+[0-9]{1,2}:[0-9]{2}.*$")
# Words and endings that say nothing: "2020 m. balandžio 27 d.", "April 27th".
AROUND = re.compile(r"(?<![a-z])(m|metu|metai|men|d|diena|of|st|nd|rd|th)\b")
WITHOUT_YEAR_FIRST = re.compile(r"([0-9]{1,2})[/-]([0-9]{1,2})[/-][0-9]{4}")
# What spreadsheets have in a cell that is not shown as a day: the number of days since then.
SERIAL, SERIAL_ZERO = re.compile("[1-9][0-9]{4}"), date(1899, 12, 30)


def months_come_first(texts: Iterable[str]) -> bool | None:
    """Whether the days of a column are written like 04/27/2020, and not like 27/04/2020; None where no text shows it,
    or both do.
    """
    pairs = [(int(found[1]), int(found[2])) for text in texts if (found := WITHOUT_YEAR_FIRST.match(text))]
    shown = {second > 12 for first, second in pairs if (first > 12) != (second > 12)}
    return shown.pop() if len(shown) == 1 else None


def possible_days(text: str) -> list[date]:
    """The days that `text` may mean, none where it names no whole day. For 03/04/2020 there are two: 3 April, then 4
    March.
    """
    if len(text) > 100:
        return []
    if SERIAL.fullmatch(text):
        return [SERIAL_ZERO + timedelta(int(text))]
    if len(text) == 8 and text.isdecimal():
        text = f"{text[:4]}-{text[4:6]}-{text[6:]}"
    parts = re.findall(r"[0-9]+|[a-z]+", AROUND.sub(" ", HOUR.sub("", BESIDE.sub("", bare(text)))))
    if len(parts) != 3:
        return []
    month = next((place for place, part in enumerate(parts) if part.isalpha()), None)
    if month is not None:
        number = next((number for number, names in enumerate(MONTHS, 1) if parts[month].startswith(names)), 0)
        one, other = parts[:month] + parts[month + 1 :]
        orders = [(one, number, other), (other, number, one)]
    elif len(parts[0]) == 4:
        orders = [(parts[0], parts[1], parts[2])]
    elif "." in text:  # who writes dots writes the day first
        orders = [(parts[2], parts[1], parts[0])]
    else:
        orders = [(parts[2], parts[1], parts[0]), (parts[2], parts[0], parts[1])]
    days = [day for year, month, number in orders if len(year) == 4 and (day := existing(year, month, number))]
    return list(dict.fromkeys(days))


def existing(year: str, month: str | int, number: str) -> date | None:
    try:
        return date(int(year), int(month), int(number))
    except ValueError:
        return None
