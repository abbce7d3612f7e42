"""Benchmark of whether response times reveal which email addresses have an account."""

import json
from collections.abc import Iterator

from tests.benchmarks.bench import Bench
from tests.benchmarks.figures import Figure

MEMBERS = ("small",)


def measure(bench: Bench) -> Iterator[Figure]:
    """Yield each form's response time for a known email address, compared with an unknown one."""
    rounds = str(2 * bench.effort.rounds)
    printed = bench.run("tests.benchmarks.account_forms", rounds, database=f"members_{bench.effort.small}")
    for name, (known, unknown) in json.loads(printed.splitlines()[-1]).items():
        # The tolerance allows for small differences: writing a new account takes a few milliseconds of the half second.
        yield Figure(
            f"{name}, an address with an account",
            known,
            "ms",
            "one without",
            unknown,
            ratio_at_least=0.9,
            ratio_at_most=1.1,
        )
