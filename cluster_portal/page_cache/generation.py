"""The generation of the public content: it is another one after every change that the public pages show.

The database makes it. A trigger on every table that a public page reads (`migrations/0001`) puts a random mark into
`public_mark` in the transaction of the change, and takes the older marks out, so that the set of marks that a reader
sees is another one as soon as the change is seen, whoever made it: a form, an import's COPY, a worker, psql. Time
changes pages too, when a planned post comes due.

What is made after the generation was read shows at least the state that the generation stands for. So whatever is
kept is kept under the generation that was read before it was made, and can never be older than it says.
"""

import logging
from threading import Lock
from time import monotonic
from typing import Any

from django.conf import settings
from django.db import DatabaseError, InterfaceError, OperationalError, connection
from django.utils import timezone

TRUSTED = 0.5  # seconds for which a process believes what it has read: a change is visible that much later at most
BYTES_MAX = 32 * 1024 * 1024  # of what one process keeps
ALL_MARKS = "string_agg(mark::text, ' ' ORDER BY mark)"
# For what the clock changes by itself: each gives the newest moment up to %s, the present one, at which it did (see
# `contents.py`).
SCHEDULED_CHANGES: list[str] = []
Value = tuple[Any, ...] | None
logger = logging.getLogger(__name__)


class Generation:
    """The generation as this process last read it, and what the process has made of it.

    The lock is held for moments, never while the database is asked.
    """

    def __init__(self) -> None:
        self.lock = Lock()
        self.until = 0.0
        self.begun = 0.0  # when the reading began that gave `value`
        self.become(None)

    def current(self) -> Value:
        """The generation, at most TRUSTED seconds old; None while nothing may be kept.

        Within a transaction nothing may: what it sees is not what is public until it is committed.
        """
        if not settings.PAGE_CACHE or connection.in_atomic_block:
            return None
        now = monotonic()
        if now < self.until:
            return self.value
        try:
            value = read()
        except (OperationalError, InterfaceError) as error:  # strangers still see the pages of before
            logger.warning("the database is away, and what was kept stays: %s", error)
            return self.value
        except DatabaseError as error:  # the page itself fails, or does not
            logger.warning("nothing is kept, for the generation of the content cannot be read: %s", error)
            value = None
        with self.lock:
            # Of two threads that read at once, the one that began later knows better.
            if now >= self.begun:
                self.begun = now
                self.until = now + TRUSTED
                if value != self.value:
                    self.become(value)
        return value

    def become(self, value: Value) -> None:
        """Begin another generation, of which nothing is made yet."""
        self.value, self.bytes = value, 0
        self.made: dict[tuple, Any] = {}  # each key begins with the generation

    def keep(self, key: tuple, made: Any, size: int) -> None:
        """Remember what was made, for as long as its generation is the present one; without room for it all
        others go.
        """
        with self.lock:
            if self.value is None or key[0] != self.value:
                return
            if self.bytes + size > BYTES_MAX:
                self.become(self.value)
            self.made[key] = made
            self.bytes += size

    def doubt(self) -> None:
        """Read the generation again when it is next asked for; what somebody is reading now may be too old."""
        with self.lock:
            self.begun, self.until = monotonic(), 0.0


def read() -> Value:
    """Ask the database."""
    # The application's clock, as for the pages themselves: a page made later on it shows at least the posts due now.
    with connection.cursor() as cursor:
        cursor.execute(
            f"SELECT {', '.join([ALL_MARKS, *SCHEDULED_CHANGES])} FROM public_mark",
            [timezone.now()] * len(SCHEDULED_CHANGES),
        )
        return cursor.fetchone()


latest = Generation()
