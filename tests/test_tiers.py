"""Tests that the tiers together run every test once."""

import subprocess
import sys

from tests.tiers import QUICK, TESTS


def collect(*options: str) -> list[str]:
    sample = "testpaths=tests/members/figures"
    command = [sys.executable, "-m", "pytest", "--collect-only", "-q", "-o", sample, *options]
    output = subprocess.run(command, cwd=TESTS.parent, capture_output=True, text=True, check=True).stdout
    return [line for line in output.splitlines() if "::" in line]


def test_every_listed_file_and_folder_exists():
    assert [path for path in QUICK if not path.exists()] == []


def test_each_test_is_in_exactly_one_tier():
    quick = collect("--tier", "quick")
    assert {name.partition("::")[0] for name in quick} >= {"tests/members/figures/test_totals.py"}
    lint = collect("--tier", "lint")
    assert sorted(lint + quick + collect("--tier", "slow")) == sorted(collect())
