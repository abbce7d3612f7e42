"""The sum of the employees that members state on their public pages, for the home page and the yearly report."""

from collections.abc import Sequence
from typing import NamedTuple


class StatedEmployees(NamedTuple):
    """A sum of employees, and the number of members behind it."""

    total: int
    given_by: int


def sum_stated_employees(numbers: Sequence[int | None]) -> StatedEmployees | None:
    """Add up the numbers of all the members, if at least half of them state one."""
    stated = [number for number in numbers if number is not None]
    if not sum(stated) or 2 * len(stated) < len(numbers):
        return None
    return StatedEmployees(sum(stated), len(stated))
