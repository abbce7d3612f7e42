"""Tests that each new migration declares whether the previous release still works after it."""

from importlib import import_module
from pathlib import Path

import pytest
from django.db import models
from django.db.migrations import AddField, CreateModel, DeleteModel, RemoveField, RenameField, RenameModel
from django.db.migrations.operations.base import Operation

from tests.released import surface


def breaks_old_code(operation: Operation) -> bool:
    """Return whether the operation is certain to break code written for the previous schema."""
    if isinstance(operation, AddField):
        field = operation.field
        return not (field.null or field.has_db_default() or field.generated or field.many_to_many)
    return isinstance(operation, RemoveField | RenameField | DeleteModel | RenameModel)


def test_a_new_migration_says_whether_the_version_before_works_on_it():
    released = surface.released()
    for name in (line.split()[0] for line in surface.migrations() if f"migration {line}" not in released):
        if name.endswith(".py"):
            migration = import_module(name.removesuffix(".py").replace("/", ".")).Migration
            assert hasattr(migration, "old_code_works"), f"{name}: True, or False to pause the portal for the upgrade"
            # The previous release does not know the tables that this migration creates.
            created = {one.name_lower for one in migration.operations if isinstance(one, CreateModel)}
            on_old_tables = [one for one in migration.operations if getattr(one, "model_name", "") not in created]
            breaking = [operation.describe() for operation in on_old_tables if breaks_old_code(operation)]
            assert not (migration.old_code_works and breaking), name


def test_sql_loads_the_trigram_library_before_it_fixes_one_of_its_settings():
    # Otherwise the role that migrates, which is no superuser, is refused unless its session happens to have used it.
    scripts = [path.read_text() for path in Path(__file__).parent.parent.glob("members/sql/*.sql")]
    beginnings = [script.partition("SET pg_trgm.")[0] for script in scripts if "SET pg_trgm." in script]
    assert {"SELECT public.similarity(" in beginning for beginning in beginnings} == {True}


@pytest.mark.parametrize(
    ("operation", "breaks"),
    [
        (AddField("member", "motto", models.TextField()), True),
        (AddField("member", "motto", models.TextField(default="")), True),
        (AddField("member", "motto", models.TextField(db_default="")), False),
        (AddField("member", "friends", models.ManyToManyField("self")), False),
        (RemoveField("member", "slug"), True),
        (RenameModel("Member", "Organisation"), True),
    ],
)
def test_the_version_before_fails_on_columns_that_it_cannot_fill_or_find(operation, breaks):
    assert breaks_old_code(operation) == breaks
