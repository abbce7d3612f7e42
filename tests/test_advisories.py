"""Tests of the check for known vulnerabilities in installed packages."""

import json
from datetime import date

import pytest

from tests import advisories
from tests.advisories import judge, renewed

REPORT = {
    "dependencies": [
        {"name": "Good", "version": "1.0", "vulns": []},
        {"name": "bad_one", "version": "2.0", "vulns": [{"id": "PYSEC-2026-1", "fix_versions": ["2.1"]}]},
        {"name": "lost", "skip_reason": "Dependency not found on PyPI"},
    ]
}
KEPT = renewed(REPORT, date(2026, 12, 1))


def test_a_package_with_a_weakness_is_a_fault_until_another_version_is_installed():
    faults, warnings = judge(KEPT, {"good==1.0", "bad-one==2.0"}, date(2026, 12, 31))
    assert (faults, warnings) == (
        ["bad-one==2.0 has known weaknesses: PYSEC-2026-1. Install a version without them."],
        [],
    )
    assert judge(KEPT, {"good==1.0", "bad-one==2.1"}, date(2026, 12, 31))[0] == []


def test_old_advisories_and_packages_without_any_are_told_and_are_no_fault():
    faults, warnings = judge(KEPT, {"lost==1", "good==1.0"}, date(2027, 1, 1))
    assert faults == []
    assert [words.partition(":")[0].partition(".")[0] for words in warnings] == [
        "The advisories are of 2026-12-01",
        "Advisories were not asked for",
    ]


@pytest.mark.parametrize(("package", "status"), [("good==1.0", 0), ("bad-one==2.0", 1)])
def test_the_linters_end_with_a_fault_for_a_weakness(package, status, tmp_path, monkeypatch):
    (file := tmp_path / "advisories.json").write_text(json.dumps(KEPT))
    monkeypatch.setattr(advisories, "FILE", file)
    monkeypatch.setattr(advisories, "installed", lambda: {package})
    assert advisories.main() == status
