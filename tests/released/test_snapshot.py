"""Tests of the snapshot's file. `test_database_set_up.py` compares it with the real migrations."""

import re

from cluster_portal.operations.snapshot import read_snapshot
from tests.released.snapshot import released_migrations


def test_the_snapshot_has_exactly_the_released_migrations():
    recorded = re.findall(r"^INSERT INTO public\.django_migrations .*?'(\w+)', '(\w+)'", read_snapshot(), re.M)
    assert set(recorded) == released_migrations(), "Run `make snapshot`."


def test_the_snapshot_has_only_rows_that_are_the_same_for_every_portal():
    tables = re.findall(r"^INSERT INTO public\.(\w+) (?!DEFAULT VALUES)", read_snapshot(), re.M)
    assert set(tables) == {"django_content_type", "django_migrations", "members_county", "members_municipality"}
