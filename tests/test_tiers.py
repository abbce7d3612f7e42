"""Tests that the two tiers together run every test once."""

import subprocess
import sys

from tests.tiers import QUICK, TESTS


def collect(*options: str) -> list[str]:
    command = [sys.executable, "-m", "pytest", "--collect-only", "-q", "-o", "testpaths=tests/members/fees", *options]
    output = subprocess.run(command, cwd=TESTS.parent, capture_output=True, text=True, check=True).stdout
    return [line for line in output.splitlines() if "::" in line]


def test_every_listed_file_and_folder_exists():
    assert [path for path in QUICK if not path.exists()] == []


def test_each_test_is_in_exactly_one_tier():
    quick = collect("--tier", "quick")
    assert {name.partition("::")[0] for name in quick} >= {"tests/members/fees/test_ledger.py"}
    assert sorted(quick + collect("--tier", "slow")) == sorted(collect())
