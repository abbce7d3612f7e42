"""The clock that tests set and move."""

from datetime import datetime, timedelta

from django.utils import timezone
from time_machine import Traveller


class Clock:
    """Python's clock, which stands still until the test moves it.

    PostgreSQL's clock keeps running, so a test must age the rows whose times are compared in SQL.
    """

    def __init__(self, traveller: Traveller) -> None:
        self.traveller = traveller

    def set(self, year: int, month: int, day: int, hour: int = 0, minute: int = 0, second: int = 0) -> None:
        """Set the clock to this local time in Vilnius."""
        local = timezone.make_aware(datetime(year, month, day, hour, minute, second), timezone.get_default_timezone())
        # A time with a named zone would also change the time zone of the process.
        self.traveller.move_to(local.timestamp())

    def move(self, **by: float) -> None:
        """Advance the clock by elapsed time, given as `timedelta` arguments."""
        self.traveller.shift(timedelta(**by))
