"""Dates and times in May 2027, the month in which the event tests run."""

from datetime import datetime
from zoneinfo import ZoneInfo

# `factories.event` takes place on 14 May from 10:00 to 13:00.
NOW = datetime(2027, 5, 4, 10, tzinfo=ZoneInfo("Europe/Vilnius"))


def at(day: int, hour: int, minute: int = 0) -> datetime:
    return NOW.replace(day=day, hour=hour, minute=minute)
