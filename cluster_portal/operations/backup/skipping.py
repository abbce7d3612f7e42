"""Keeps a restored portal from giving out again the keys and numbers of the records that it has lost.

The lost ones are unknown on a new server, so each gap is a generous estimate. It grows with the backup's age.
"""

from dataclasses import dataclass
from datetime import timedelta

from django.db import DatabaseError, connection
from django.db.models import F, Model
from django.utils import timezone

from cluster_portal.base.models import NumberFloor
from cluster_portal.base.numbering import name_series, peek_next_number

# A restore skips this many primary keys in each table, and one more for each second of the backup's age.
SKIPPED_KEYS = 10_000
# People read and type numbers, so it skips only this many of them, and one more for each day.
SKIPPED_NUMBERS = 100
# It skips this many versions of each calendar entry, and one more for each minute.
SKIPPED_VERSIONS = 1000
# A notice can be for the debt of any year since this one.
FIRST_YEAR = 2000


@dataclass(frozen=True)
class Numbered:
    """A model whose numbers people hold on paper. A yearly one has `year` and `sequence`, and another has `number`."""

    model: type[Model]
    is_yearly: bool = True
    years_ahead: int = 0
    # All rows of this model can get a number on one day, so the gap has room for doing that twice.
    for_each: type[Model] | None = None

    def read_last_numbers(self) -> dict[str, int]:
        """Return the last number that is taken in each series that can have begun, by the name of the series."""
        if not self.is_yearly:
            return {name_series(self.model): peek_next_number(self.model) - 1}
        years = range(FIRST_YEAR, timezone.localdate().year + self.years_ahead + 1)
        return {
            name_series(self.model, year): peek_next_number(self.model, "sequence", year=year) - 1 for year in years
        }


# `contents.py` fills these lists.
NUMBERED: list[Numbered] = []
# In these models, `sequence` is the version of a calendar entry.
IN_CALENDARS: list[type[Model]] = []


def read_known_numbers() -> dict[str, int]:
    """Return the last numbers of the database that is about to be replaced, or none if it is empty or damaged."""
    try:
        return {series: last for numbered in NUMBERED for series, last in numbered.read_last_numbers().items()}
    except DatabaseError:
        return {}


def skip_lost_numbers(backup_age: timedelta, known_numbers: dict[str, int]) -> None:
    """Let each series continue after a gap, and in any case after its known number."""
    for numbered in NUMBERED:
        gap = SKIPPED_NUMBERS + backup_age.days
        if numbered.for_each:
            gap += 2 * numbered.for_each._base_manager.count()
        for series, last in numbered.read_last_numbers().items():
            NumberFloor(series=series, number=max(last + gap, known_numbers.get(series, 0))).save()


def skip_lost_calendar_versions(backup_age: timedelta) -> None:
    """Keep people's calendars from ignoring a change or a cancellation as older than the entry that they have."""
    gap = SKIPPED_VERSIONS + backup_age // timedelta(minutes=1)
    for model in IN_CALENDARS:
        model._base_manager.update(sequence=F("sequence") + gap)


def read_known_keys() -> dict[str, int]:
    """Return the last key of each sequence in the database that is about to be replaced, or none if it is damaged."""
    try:
        with connection.cursor() as cursor:
            cursor.execute("SELECT schemaname || '.' || sequencename, coalesce(last_value, 0) FROM pg_sequences")
            return dict(cursor.fetchall())
    except DatabaseError:
        return {}


def skip_lost_primary_keys(backup_age: timedelta, known_keys: dict[str, int]) -> None:
    """Keep the emailed link of a lost ballot or event, which names it by its key, from acting on a new one."""
    gap = SKIPPED_KEYS + int(backup_age.total_seconds())
    with connection.cursor() as cursor:
        for key in connection.introspection.sequence_list():
            cursor.execute(
                "SELECT name, nextval(name), seqmax FROM pg_get_serial_sequence(%s, %s) name"
                " JOIN pg_sequence ON seqrelid = name::regclass",
                [key["table"], key["column"]],
            )
            name, taken, limit = cursor.fetchone()
            # The keys of history tables have 32 bits, so a restore takes at most a hundredth of those that are left.
            estimate = taken + min(gap, (limit - taken) // 100)
            cursor.execute("SELECT setval(%s, %s)", [name, max(estimate, known_keys.get(name, 0))])
