"""Benchmark of the desk with many members and ballots, compared with a newly founded cluster."""

import json
from collections.abc import Iterator

from tests.benchmarks.bench import Bench
from tests.benchmarks.figures import Figure

MEMBERS = ("founded", "usual")
FEW_BALLOTS = 2
MOST_QUERIES, MOST_MILLISECONDS = 70, 150
RECORDS = ("a member", "an application")  # These pages show one record rather than a list.


def measure(bench: Bench) -> Iterator[Figure]:
    """Yield the query counts and response times of the desk's pages.

    Query counts must not grow with the data. Only the lists and the start page have a time limit.
    """
    effort = bench.effort
    sizes = [f"{effort.founded}:{FEW_BALLOTS}", f"{effort.usual}:{effort.ballots}"]
    printed = bench.run("tests.benchmarks.desk_visits", str(effort.rounds), *sizes)
    visits = json.loads(printed.splitlines()[-1])
    few, many = (
        {seen["page"]: seen for seen in visits if seen["members"] == size} for size in (effort.founded, effort.usual)
    )
    lists = [page for page in many if page not in RECORDS and "/reports/" not in page]
    most = max(seen["queries"] for page, seen in many.items() if page in lists)
    growing = [page for page, seen in many.items() if seen["queries"] > few[page]["queries"]]
    yield Figure("desk, most SQL queries of its lists", most, "queries", at_most=MOST_QUERIES)
    yield Figure("desk, pages with more SQL queries where there is more", len(growing), "pages", at_most=0)
    for page, seen in many.items():
        yield Figure(
            f"desk, {page}, {effort.usual:,} members",
            seen["milliseconds"],
            "ms",
            f"at {effort.founded} members",
            few[page]["milliseconds"],
            at_most=MOST_MILLISECONDS if page in lists else None,
        )
