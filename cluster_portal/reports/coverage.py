"""Which figures of a report may be incomplete, because they reach back to the time before the portal."""

from datetime import date
from functools import cached_property

from django.conf import settings
from django.contrib.auth import get_user_model
from django.utils.formats import date_format
from django.utils.translation import gettext as _

from cluster_portal.identity.current import identity
from cluster_portal.reports.permissions import first_recorded_day


class Coverage:
    """The time for which the portal has kept full records. What it knows of earlier times may be incomplete."""

    def __init__(self) -> None:
        """Read the day on which the records begin."""
        self.began = first_recorded_day()

    @cached_property
    def is_invented(self) -> bool:
        """Return whether this is a demo, whose past was made up together with it and so lacks nothing."""
        return settings.DEMO and get_user_model().objects.filter(is_demo=True).exists()

    def caveat(self, year: int, *, is_at_year_end: bool = False) -> str:
        """Return the words that stand beside a figure of this year, or "" if the records cover all of its time."""
        counted_from = date(year, 1, 1)
        if is_at_year_end:
            counted_from = date(year, 12, 31)
        if self.began <= max(counted_from, identity().formed_on or date.min) or self.is_invented:
            return ""
        return _("Fully recorded since %(day)s") % {"day": date_format(self.began)}
