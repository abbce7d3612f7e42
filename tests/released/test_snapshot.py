"""Tests of the snapshot's file. `test_database_set_up.py` compares it with the real migrations."""

import re

from django.db.migrations.loader import MigrationLoader

from cluster_portal.operations.snapshot import read_snapshot
from tests.released import surface


def released_migrations() -> set[tuple[str, str]]:
    """Return the app label and name of our released migrations and of all migrations of libraries."""
    files = {line.split()[1] for line in surface.released() if line.startswith("migration ")}
    released = set()
    for key, migration in MigrationLoader(None).graph.nodes.items():
        module = migration.__module__
        if module.split(".")[0] not in surface.OURS or f"{module.replace('.', '/')}.py" in files:
            released.add(key)
    return released


def test_the_snapshot_has_every_released_migration_and_no_unknown_one():
    recorded = re.findall(r"^INSERT INTO public\.django_migrations .*?'(\w+)', '(\w+)'", read_snapshot(), re.M)
    assert released_migrations() <= set(recorded) <= set(MigrationLoader(None).graph.nodes), "Run `make snapshot`."


def test_the_snapshot_has_only_rows_that_are_the_same_for_every_portal():
    tables = re.findall(r"^INSERT INTO public\.(\w+) (?!DEFAULT VALUES)", read_snapshot(), re.M)
    assert set(tables) == {"django_content_type", "django_migrations", "members_county", "members_municipality"}
