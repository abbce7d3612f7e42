"""Recognise SQL statements that write or lock."""

import re

# This matches a writing or locking keyword at the start or after a bracket (as in WITH), and SELECTs that lock rows.
WRITES = re.compile(
    r"(^|\()\s*(INSERT|UPDATE|DELETE|MERGE|COPY|LOCK|TRUNCATE|CREATE|ALTER|DROP)\b|\bFOR (NO KEY )?UPDATE\b|\bFOR (KEY"
    r" )?SHARE\b",
    re.IGNORECASE,
)


def writing(statements: list[str]) -> list[str]:
    """Return the statements that write or lock."""
    return [sql for sql in statements if WRITES.search(sql)]
