"""Create the benchmark databases: `python -m tests.benchmarks.prepare SIZE…`.

Run it against an empty database, which is migrated, filled by `seed_cluster` and then only copied. Each
`members_<SIZE>` copy has that many public members. It is vacuumed and analysed, so that PostgreSQL does no maintenance
during measurements.
"""

import sys

import django
from django.core.management import call_command
from django.db import connection

from cluster_portal.operations.snapshot import load_snapshot_if_empty


def main(sizes: list[int]) -> None:
    """Create the databases in order of size, each from a copy of the previous one."""
    django.setup()
    load_snapshot_if_empty()
    call_command("migrate", verbosity=0)
    call_command("seed_cluster")
    original = database = connection.settings_dict["NAME"]
    for size in sorted(sizes):
        copy(database, f"members_{size}")
        database = f"members_{size}"
        use(database)
        grow(size)
    use(original)


def grow(size: int) -> None:
    """Add members to the current database until it has `size` public members."""
    from members.models import Member

    founded = Member.objects.filter(is_example=False).count()
    if size > founded:
        call_command("make_members", size - founded)
    found = Member.objects.public().count()
    if found != size:
        sys.exit(f"{found} public members where {size} were wanted.")
    with connection.cursor() as cursor:
        cursor.execute("VACUUM (FREEZE, ANALYZE)")


def copy(source: str, target: str) -> None:
    """Copy a database. Nobody may be connected to `source`."""
    use("postgres")
    with connection.cursor() as cursor:
        cursor.execute(f'CREATE DATABASE "{target}" TEMPLATE "{source}"')


def use(database: str) -> None:
    """Switch Django's connection to another database on the same server."""
    connection.close()
    connection.settings_dict["NAME"] = database


if __name__ == "__main__":
    main([int(size) for size in sys.argv[1:]])
