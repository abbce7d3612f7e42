"""Check the installed packages for known vulnerabilities: `python -m tests.advisories`, part of `make lint`.

CI cannot reach a vulnerability service, so `tests/advisories.json` stores the advisories for the package versions that
we install. `make audit` refreshes the file on a machine that can reach one. A listed advisory fails the check. An old
file or a missing package only causes a warning, so that the check never fails just because time has passed.
"""

import json
import sys
from datetime import date, timedelta
from importlib.metadata import distributions
from pathlib import Path
from typing import Any

from packaging.utils import canonicalize_name

FILE = Path(__file__).with_suffix(".json")
AGE_MAX = timedelta(days=30)


def installed() -> set[str]:
    """Return the installed packages as "package==version" strings."""
    return {f"{canonicalize_name(each.metadata['Name'])}=={each.version}" for each in distributions()}


def judge(kept: dict[str, Any], packages: set[str], today: date) -> tuple[list[str], list[str]]:
    """Return the error messages and the warnings for `packages`, given the stored advisories `kept`."""
    advisories = kept["packages"]
    faults = [
        f"{package} has known weaknesses: {', '.join(advisories[package])}. Install a version without them."
        for package in sorted(packages)
        if advisories.get(package)
    ]
    warnings = []
    if today - date.fromisoformat(kept["as_of"]) > AGE_MAX:
        warnings.append(f"The advisories are of {kept['as_of']}. Run `make audit` where it reaches PyPI’s, and commit.")
    if unknown := packages - advisories.keys():
        warnings.append(f"Advisories were not asked for: {', '.join(sorted(unknown))}.")
    return faults, warnings


def renewed(report: dict[str, Any], today: date) -> dict[str, Any]:
    """Convert a pip-audit report to the stored format, leaving out packages that the service does not know."""
    found = {
        f"{canonicalize_name(each['name'])}=={each['version']}": [one["id"] for one in each["vulns"]]
        for each in report["dependencies"]
        if "vulns" in each
    }
    return {"as_of": str(today), "packages": dict(sorted(found.items()))}


def main(report: str = "") -> int:
    if report:
        kept = renewed(json.loads(Path(report).read_text()), date.today())
        if not kept["packages"]:
            print("No service that knows advisories was reached; the old ones stay.", file=sys.stderr)
            return 1
        FILE.write_text(json.dumps(kept, indent=1) + "\n")
    faults, warnings = judge(json.loads(FILE.read_text()), installed(), date.today())
    for words in [*faults, *(f"Warning: {words}" for words in warnings)]:
        print(words, file=sys.stderr)
    return 1 if faults or (report and warnings) else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
