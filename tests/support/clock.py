"""The clock that tests set and move."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date, datetime, timedelta

import time_machine
from django.utils import timezone


class Clock:
    """Python's clock, which stands still until the test moves it.

    The clocks of PostgreSQL, the broker and other processes keep running, so a test must age the rows whose times are
    compared in SQL.
    """

    def __init__(self, traveller: time_machine.Traveller) -> None:
        self.traveller = traveller

    def set(self, year: int, month: int, day: int, hour: int = 0, minute: int = 0, second: int = 0) -> None:
        """Set the clock to this local time in Vilnius."""
        self.set_to(datetime(year, month, day, hour, minute, second, tzinfo=timezone.get_default_timezone()))

    def set_to(self, moment: datetime, *, running: bool = False) -> None:
        """Set the clock. With `running`, it goes on from that moment."""
        # A datetime would also change the time zone of the process, and a float would lose microseconds.
        self.traveller.move_to(moment.isoformat(), tick=running)

    def move(self, **by: float) -> None:
        """Advance the clock by elapsed time, given as `timedelta` arguments."""
        self.traveller.shift(timedelta(**by))


@contextmanager
def stopped_clock() -> Iterator[Clock]:
    """Stop the clock for a block, as in a module's fixture. A test asks for the fixture `clock` instead."""
    with time_machine.travel(timezone.now().isoformat(), tick=False) as traveller:
        yield Clock(traveller)


def in_days(days: int) -> date:
    return timezone.localdate() + timedelta(days=days)
