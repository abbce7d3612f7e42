"""Test that the previous release can show an import that this one has stored, as it must after a rollback."""

import ast
import subprocess
from dataclasses import fields

import pytest

from members.import_export.corrections import CellToCheck
from members.import_export.outcome import Outcome
from tests.released import COMMITS, PREVIOUS_VERSION
from tests.support.paths import ROOT


@pytest.mark.parametrize("stored", [Outcome, CellToCheck])
def test_the_previous_release_knows_every_key_of_a_stored_import(stored):
    file = stored.__module__.replace(".", "/") + ".py"
    try:
        source = subprocess.check_output(["git", "show", f"{COMMITS[PREVIOUS_VERSION]}:{file}"], cwd=ROOT)
    except subprocess.CalledProcessError, FileNotFoundError:
        pytest.skip("this copy lacks the previous release's commit")
    (previous,) = (node for node in ast.parse(source).body if getattr(node, "name", "") == stored.__name__)
    known = {ast.unparse(line.target) for line in previous.body if isinstance(line, ast.AnnAssign)}
    assert {field.name for field in fields(stored)} - known == set()
