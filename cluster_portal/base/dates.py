"""Localised date formatting, and validators for dates and years."""

import re
from datetime import date, datetime

from django.core.exceptions import ValidationError
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext_lazy as _

FIRST_YEAR = 1900
# The portal stores a date in front of a text ("2021-03-05: …") or a time after it ("… (2021-03-05 14:05)").
_STORED_DATE = re.compile(r"^\d{4}-\d\d-\d\d(?=[:,] )|(?<=\()\d{4}-\d\d-\d\d \d\d:\d\d(?=\)$)")


def short_date(value: date | None) -> str:
    """Format a date, or a datetime in local time, for the current language. None gives ""."""
    if isinstance(value, datetime):
        return date_format(timezone.localtime(value), "SHORT_DATETIME_FORMAT")
    if not value:
        return ""
    return date_format(value, "SHORT_DATE_FORMAT")


def day_in_words(value: date | None) -> str:
    """Return a date, or a datetime's local day, as "18 February". The year is added unless it is the current one."""
    if not value:
        return ""
    if isinstance(value, datetime):
        value = timezone.localdate(value)
    if value.year == timezone.localdate().year:
        return date_format(value, "MONTH_DAY_FORMAT")
    return date_format(value, "DATE_FORMAT")


def localize_stored_date(text: str) -> str:
    """Reformat the ISO date in a text like "2021-03-05: …" or "… (2021-03-05 14:05)" for the current language.

    Any other text is returned unchanged.
    """
    found = _STORED_DATE.search(text)
    if found is None:
        return text
    try:
        moment = datetime.fromisoformat(found[0])
    except ValueError:  # People can edit some of these texts, so the date may not exist.
        return text
    style = "SHORT_DATETIME_FORMAT" if ":" in found[0] else "SHORT_DATE_FORMAT"
    return text[: found.start()] + date_format(moment, style) + text[found.end() :]


def year_until_now(year: int) -> None:
    """Validate that a founding year is between 1000 and the current year."""
    if not 1000 <= year <= timezone.localdate().year:
        raise ValidationError(_("Enter a year from 1000 to the current one."), "year")


def day_until_now(day: date) -> None:
    if day.year < FIRST_YEAR or day > timezone.localdate():
        raise ValidationError(_("Enter a date between 1900 and today."), "day")


def day_or_moment_to_come(day: date) -> None:
    """Validate that a date or datetime is not before 1900. It may be in the future."""
    if day.year < FIRST_YEAR:
        raise ValidationError(_("Enter a date from 1900 on."), "day")
