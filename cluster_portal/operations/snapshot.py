"""The snapshot of the released migrations, from which an empty demo, trial or test database starts.

Loading it takes a second, and running those migrations takes half a minute. `make snapshot` writes it.
"""

import gzip
from pathlib import Path

from django.db import connection, transaction

SNAPSHOT = Path(__file__).with_name("snapshot.sql.gz")


def read_snapshot() -> str:
    """Return the snapshot as an SQL script."""
    return gzip.decompress(SNAPSHOT.read_bytes()).decode()


@transaction.atomic
def load_snapshot_if_empty() -> None:
    """Load the snapshot into a database without tables. Newer migrations remain to be applied."""
    if connection.introspection.table_names():
        return
    with connection.cursor() as cursor:
        cursor.execute(read_snapshot())
