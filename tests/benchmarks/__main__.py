"""Run the benchmarks, print the figures and write bench.json.

Usage: `make bench`, or `python -m tests.benchmarks [--quick] [suite …]`.
"""

import argparse
import signal
import sys
from concurrent.futures import ThreadPoolExecutor
from importlib import import_module
from pathlib import Path
from types import ModuleType

from cluster_portal.local_services.folder import ROOT
from tests.benchmarks.bench import QUICK, Bench, Effort
from tests.benchmarks.figures import Figure, table, write

SUITES = (
    "waiting",
    "directory",
    "logged_in",
    "visit",
    "mail",
    "accounts",
    "exports",
    "catalogue",
    "desk",
    "questions",
    "growth",
    "statement",
    "backups",
)
WHEN_ASKED = ("soak",)  # These run only when named, as `make soak` does.


def prepare_suites(bench: Bench, suites: list[ModuleType]) -> None:
    """Create the suites' own records, two suites at a time. That is safe, because nothing is being timed yet."""
    # The last suite takes as long as all others together, so it begins first.
    preparing = [suite for suite in reversed(suites) if hasattr(suite, "prepare")]
    with ThreadPoolExecutor(2) as at_once:
        results = {suite.__name__: at_once.submit(suite.prepare, bench) for suite in preparing}
    bench.prepared = {name: result.result() for name, result in results.items()}


def main(arguments: list[str]) -> None:
    """Run the named suites, or all default ones. A missed goal is marked but does not fail the run."""
    parser = argparse.ArgumentParser(prog="make bench", description="Measures the portal against its goals.")
    parser.add_argument(
        "suites",
        nargs="*",
        metavar="suite",
        help=f"of {', '.join(SUITES)}, which are all run by default; and {WHEN_ASKED[0]}",
    )
    parser.add_argument("--quick", action="store_true", help="try that everything runs; the figures mean nothing")
    parser.add_argument("--output", type=Path, default=ROOT / "bench.json", help="the file to write (bench.json)")
    chosen = parser.parse_args(arguments)
    if unknown := set(chosen.suites) - {*SUITES, *WHEN_ASKED}:
        parser.error(f"there is no suite {', '.join(sorted(unknown))}")
    suites = [import_module(f"tests.benchmarks.{name}") for name in chosen.suites or SUITES]
    effort = QUICK if chosen.quick else Effort()
    # Exit normally on SIGTERM, so that the services are stopped and the temporary folder is removed.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("Stopped."))
    figures: list[Figure] = []
    try:
        with Bench(effort) as bench:
            bench.note("making the databases")
            bench.prepare(sorted({getattr(effort, name) for suite in suites for name in suite.MEMBERS}))
            bench.note("making the suites' records")
            prepare_suites(bench, suites)
            for suite in suites:
                for figure in suite.measure(bench):
                    bench.note(figure.name)
                    figures.append(figure)
                bench.stop_servers()
    finally:  # Report what was measured even if a later suite failed.
        if figures:
            print(table(figures))
            write(figures, chosen.output)


if __name__ == "__main__":
    main(sys.argv[1:])
