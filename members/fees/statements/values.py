"""Interpreting the amounts, days and texts of a bank statement. Amounts, days and references feed `keys.py`."""

import re
from datetime import date, datetime, timedelta
from decimal import Decimal
from zoneinfo import ZoneInfo

from cluster_portal.base.money import CENT
from cluster_portal.base.text.cleaning import clean_line
from members.models.fees import NOTICE_PREFIX

# This is not taken from the settings, because the keys of saved entries depend on it.
BANKS_ZONE = ZoneInfo("Europe/Vilnius")
# An amount has whole cents and fits an `EuroField`. The standard allows further zeros, as in "8.50000".
AMOUNT = re.compile(r"\+?(?=\.?[0-9])0{0,18}[0-9]{0,7}(\.[0-9]{0,2}0{0,16})?")
MOMENT = re.compile(r"(?P<day>20[0-9]{2}-[0-9]{2}-[0-9]{2})(?:(?P<time>[T ][0-9].{4,30})|Z|[+-][0-9]{2}:[0-9]{2})?")
# Banks write one of these where they have no reference.
NO_REFERENCE = re.compile(r"NOT ?PROVIDED|NONREF|N/A|[0-]*", re.IGNORECASE)
# This finds more than the matching does, since it only chooses what is kept of a long purpose.
LIKE_A_NOTICE_NUMBER = re.compile(
    rf"\b{'[ .]?'.join(NOTICE_PREFIX)}[^0-9]{{0,8}}[0-9](?:[\W_]{{0,3}}[0-9]){{4,7}}[0-9]{{0,9}}", re.IGNORECASE
)


def parse_amount(text: str) -> Decimal | None:
    """Return the amount with two decimal places, or None if the text is no amount that the portal can store."""
    if not AMOUNT.fullmatch(text):
        return None
    return Decimal(text).quantize(CENT)


def parse_bank_datetime(text: str) -> datetime | None:
    """Return the time on the bank's own clock, or None if the text is no date or time of this century.

    A time with an offset is on that clock already. A time in UTC is converted, so that a payment shortly after midnight
    gets the same day as in a file that states only days.
    """
    found = MOMENT.fullmatch(text)
    if not found:
        return None
    try:
        moment = datetime.fromisoformat(text if found["time"] else found["day"])
    except ValueError:
        return None
    if moment.utcoffset() == timedelta(0):
        moment = moment.astimezone(BANKS_ZONE)
    return moment.replace(tzinfo=None)


def has_time(text: str) -> bool:
    found = MOMENT.fullmatch(text)
    return bool(found and found["time"])


def parse_bank_date(text: str) -> date | None:
    """Return the bank's day, or None if the text is no date or time of this century."""
    moment = parse_bank_datetime(text)
    return moment.date() if moment else None


def parse_reference(text: str) -> str:
    """Return the bank's reference, or "" if the text only stands in for one. The standard allows 35 characters."""
    reference = text[:140]
    return "" if NO_REFERENCE.fullmatch(reference) else reference


def clean_and_truncate(text: str, length: int) -> str:
    """Return the text as one clean line of at most this length."""
    if not text:
        return ""
    # The text is cut before it is cleaned too, because composing a very long run of accents is slow.
    return clean_line(" ".join(text.split())[:length])[:length]


def shortened_purpose(text: str, length: int) -> str:
    """Return a purpose as one clean line of at most this length. Words are cut first, so notice numbers survive."""
    text = " ".join(text.split())
    if len(text) <= length:
        return clean_and_truncate(text, length)
    numbers = "…"
    for number in dict.fromkeys(LIKE_A_NOTICE_NUMBER.findall(text)):
        if len(numbers) + len(number) + 2 > length:
            break
        numbers += f" {number};"
    words = LIKE_A_NOTICE_NUMBER.sub("…", text)
    return clean_and_truncate(words, length - len(numbers)) + clean_line(numbers.removesuffix(";"))
