"""Tests of migrating while the previous release is still serving requests."""

import io

import pytest
from django.core.management import CommandError, call_command
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.recorder import MigrationRecorder


def test_only_what_the_old_code_can_live_with_is_migrated_beside_it(db, monkeypatch):
    call_command("migrate", "--while-serving", "--plan", stdout=io.StringIO())
    loader = MigrationLoader(connection)
    app, name = next(
        key
        for key, node in loader.graph.node_map.items()
        # No other migration depends on it.
        if not node.children and not hasattr(loader.disk_migrations[key], "old_code_works")
    )
    MigrationRecorder(connection).record_unapplied(app, name)
    with pytest.raises(CommandError, match=rf"cannot serve beside {app}\.{name}") as refusal:
        call_command("migrate", "--while-serving")
    assert refusal.value.returncode == 3
    migration = type(MigrationLoader(connection).get_migration(app, name))
    monkeypatch.setattr(migration, "old_code_works", True, raising=False)
    plan = io.StringIO()
    call_command("migrate", "--while-serving", "--plan", stdout=plan)
    assert f"{app}.{name}" in plan.getvalue()
