"""What the identity needs for `totals_year` from the yearly figures, which are in a higher layer."""

from collections.abc import Callable
from typing import NamedTuple


class TotalsSource(NamedTuple):
    """The functions behind the choice of a year whose totals the home page shows."""

    # This says which numbers leave the desk if the year is chosen.
    describe: Callable[[int], str]
    # This keeps those numbers from changing until the transaction ends.
    lock: Callable[[], None]
    publish: Callable[[int], None]


# `contents.py` fills this list.
SOURCES: list[TotalsSource] = []
