"""A helper for trying several actions on the same rows, one after another."""

from collections.abc import Iterator
from contextlib import contextmanager

from django.db import connection, transaction


@contextmanager
def taken_back() -> Iterator[None]:
    """Roll back the block's writes at its end, after checking the deferred constraints."""
    with transaction.atomic():
        yield
        connection.check_constraints()
        transaction.set_rollback(True)
