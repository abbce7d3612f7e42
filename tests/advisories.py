"""Whether anything installed has a known weakness: `python -m tests.advisories`, part of `make lint`.

`tests/advisories.json` has the advisories for each package in the version that we install, for CI reaches no service
that knows them. It is renewed by `make audit`, where one is reached. What it lists fails; that it is old, or lacks a
package, is said and does not: nothing turns red by the mere passing of time.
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
    """What is installed, as "package==version"."""
    return {f"{canonicalize_name(each.metadata['Name'])}=={each.version}" for each in distributions()}


def judge(kept: dict[str, Any], packages: set[str], today: date) -> tuple[list[str], list[str]]:
    """Faults and warnings, in words, about these packages."""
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
    """What is kept of pip-audit's report. A package that the service does not know is left out."""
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
