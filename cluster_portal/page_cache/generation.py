"""The "generation" of the public content: a value that changes whenever something on a public page changes.

The page cache uses it to know when its pages are stale. Every table that a public page reads has a trigger
(`migrations/0001`), which replaces the rows of `public_mark` with a new random one in the transaction of the change.
The generation therefore changes exactly when the change becomes visible, whether a form, an import, a worker or psql
made it. It also changes with time, for example when a scheduled post becomes due.

The generation must be read before a page is rendered. Then a cached page is never older than the generation that it is
stored under.
"""

import logging
from threading import Lock
from time import monotonic
from typing import Any

from django.conf import settings
from django.db import DatabaseError, InterfaceError, OperationalError, connection
from django.utils import timezone

# A process reuses the generation that it has read for this long, so a change appears at most this much later.
REFRESH_SECONDS = 0.5
# The size limit of the page cache in each process.
BYTES_MAX = 32 * 1024 * 1024
ALL_MARKS = "string_agg(mark::text, ' ' ORDER BY mark)"
# SQL expressions for content that changes with time alone. Each takes the current time as its one `%s` parameter, and
# gives the time of the latest such change. `contents.py` registers them.
SCHEDULED_CHANGES: list[str] = []
Value = tuple[Any, ...] | None
logger = logging.getLogger(__name__)


class Generation:
    """The generation that this process read last, together with the pages and parts cached for it.

    The lock is held only briefly, and never during a database query.
    """

    def __init__(self) -> None:
        self.lock = Lock()
        # These are `monotonic()` times: when `value` must be read again, and when the query that gave it started.
        self.valid_until = 0.0
        self.read_started_at = 0.0
        self.reset(None)

    def current(self) -> Value:
        """Return the generation, a value that changes whenever public content does, or None if nothing may be cached.

        The value is read from the database at most once in REFRESH_SECONDS. If it has changed, the page cache is
        emptied.

        Nothing is cached inside a transaction, because it may see uncommitted data. While the database is unreachable,
        the last known generation is returned, so that anonymous visitors still get the cached pages.
        """
        if not _may_cache():
            return None
        if monotonic() < self.valid_until:
            return self.value
        try:
            return self._refresh()
        except (OperationalError, InterfaceError) as error:
            logger.warning("the database is away, and what was kept stays: %s", error)
            return self.value

    def current_from_database(self) -> Value:
        """Return the generation like `current`, but always ask the database, and return None if it is unreachable.

        The result reflects every change that was committed before the call, by any process.
        """
        if not _may_cache():
            return None
        known = self.value
        try:
            # The marks alone take a quarter of the time. The scheduled changes may wait for the next refresh.
            if known and monotonic() < self.valid_until and _read_change_marks() == known[0]:
                return known
            return self._refresh()
        except DatabaseError, InterfaceError:
            # If the database is down, the request's own queries report it.
            return None

    def _refresh(self) -> Value:
        """Read the generation, and empty the cache if it has changed. Raise an error if the database is unreachable."""
        started_at = monotonic()
        try:
            value = query_generation()
        except OperationalError:
            raise
        except DatabaseError as error:
            # The page itself may still work, so it is rendered without the cache.
            logger.warning("nothing is kept, for the generation of the content cannot be read: %s", error)
            value = None
        with self.lock:
            # If two threads read at once, the one that started later has the newer value.
            if started_at >= self.read_started_at:
                self.read_started_at = started_at
                self.valid_until = started_at + REFRESH_SECONDS
                if value != self.value:
                    self.reset(value)
        return value

    def reset(self, value: Value) -> None:
        """Empty the page cache, and remember `value` as the version of the public content that it is now valid for."""
        self.value = value
        self.bytes = 0
        # The first item of every key is the generation.
        self.entries: dict[tuple, Any] = {}

    def cache_if_current(self, key: tuple, entry: object, size: int) -> None:
        """Cache a page or a part of `size` bytes, unless the public content has changed since it was made.

        `key[0]` is the version (generation) of the content that the entry shows. If the cache is full, all other
        entries are dropped.
        """
        with self.lock:
            if self.value is None or key[0] != self.value:
                return
            if self.bytes + size > BYTES_MAX:
                self.reset(self.value)
            self.entries[key] = entry
            self.bytes += size

    def expire(self) -> None:
        """Force the next call of `current` to ask the database whether the public content has changed.

        The results of queries that are already running are not remembered.
        """
        with self.lock:
            self.read_started_at = monotonic()
            self.valid_until = 0.0


def _may_cache() -> bool:
    """Return whether the page cache is turned on and the connection sees only committed data."""
    return settings.PAGE_CACHE and not connection.in_atomic_block


def _read_change_marks() -> str:
    """Query the generation's first item, which changes with every write to a table that public pages read."""
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT {ALL_MARKS} FROM public_mark")
        return cursor.fetchone()[0]


def query_generation() -> Value:
    """Query the database for a tuple (the generation) that changes whenever anything on a public page changes."""
    columns = ", ".join([ALL_MARKS, *SCHEDULED_CHANGES])
    with connection.cursor() as cursor:
        # Views use the application's clock too, so a page rendered afterwards shows at least the posts due by now.
        cursor.execute(f"SELECT {columns} FROM public_mark", [timezone.now()] * len(SCHEDULED_CHANGES))
        return cursor.fetchone()


latest = Generation()
