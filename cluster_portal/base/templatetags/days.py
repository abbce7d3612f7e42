"""Template filters for dates and the <time> element."""

import re
from datetime import date, datetime

from django import template
from django.utils.html import conditional_escape
from django.utils.safestring import SafeString, mark_safe

from cluster_portal.base.dates import day_in_words, localize_stored_date

register = template.Library()
register.filter(day_in_words)
register.filter(localize_stored_date)
DAY = re.compile(r"\d{4}-\d\d-\d\d(?: \d\d:\d\d)?")


@register.filter
def unbroken_days(text: str) -> SafeString:
    """Escape the text and wrap each ISO date in a <time> element, which the style sheets keep on one line."""
    return mark_safe(DAY.sub(r"<time>\g<0></time>", conditional_escape(text)))


@register.filter(expects_localtime=True)
def iso_time(moment: date | None) -> str:
    """Return a date or datetime in ISO format for the HTML attribute `datetime`, or "" for None.

    Django's `date:"c"` writes six decimal places, but HTML allows only three.
    """
    if isinstance(moment, datetime):
        return moment.isoformat(timespec="seconds")
    if not moment:
        return ""
    return moment.isoformat()
