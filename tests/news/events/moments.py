"""The days of May 2027, in which the tests of events run."""

from datetime import datetime
from zoneinfo import ZoneInfo

NOW = datetime(2027, 5, 4, 10, tzinfo=ZoneInfo("Europe/Vilnius"))  # `factories.event` is on the 14th, from 10 to 13


def at(day: int, hour: int, minute: int = 0) -> datetime:
    return NOW.replace(day=day, hour=hour, minute=minute)
