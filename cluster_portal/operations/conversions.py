"""The conversions of stored data that need the portal's own code, which a migration cannot use."""

from collections.abc import Callable

# `contents.py` fills the list, and `migrate` runs it after the last migration. Each looks for its own work.
CONVERSIONS: list[Callable[[], object]] = []
