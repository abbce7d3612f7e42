"""Benchmark of the desk with many members and ballots, compared with a minimal Django view."""

import json
from collections.abc import Iterator
from statistics import median

from tests.benchmarks.bench import PORTAL, REFERENCE, Bench, Target
from tests.benchmarks.figures import Figure

MEMBERS = ("founded", "usual")
FEW_BALLOTS = 2
MOST_QUERIES = 30
# A page may take this many times as long as the minimal ListView.
MOST_TIMES = 15
# Each round requests the desk's page this often. The ListView is quicker, and so is requested more often.
REQUESTS, REFERENCE_REQUESTS = 2, 8


def prepare(bench: Bench) -> str:
    """Create a small and a large cluster in use, and return the JSON that `desk_visits` prints about them."""
    effort = bench.effort
    sizes = [f"{effort.founded}:{FEW_BALLOTS}", f"{effort.usual}:{effort.ballots}"]
    return bench.run("tests.benchmarks.desk_visits", *sizes).splitlines()[-1]


def measure(bench: Bench) -> Iterator[Figure]:
    """Yield the query counts and response times of the desk's pages. Query counts must not grow with the data."""
    few, many = json.loads(bench.prepared[__name__])

    growing = [name for name, page in many["pages"].items() if page["queries"] > few["pages"][name]["queries"]]
    for name in growing:
        bench.note(f"{name} has more queries in the larger cluster")
    yield Figure("desk, pages with more SQL queries where there is more", len(growing), "pages", at_most=0)

    # One coordinator opens one page at a time, so one process is enough.
    portal = bench.serve(PORTAL, many["database"], workers=1)
    plain_list = Target(bench.serve(REFERENCE, many["database"], workers=1), ["/"])
    bench.ask(plain_list, 1, bench.effort.warm_up)
    for name, page in many["pages"].items():
        ours, theirs = times(bench, Target(portal, [page["path"]], many["session"]), plain_list)
        # A report sums up a whole year and is opened rarely, so it has no goal.
        if "/reports/" in page["path"]:
            yield Figure(f"desk, {name}", ours, "ms", "minimal ListView", theirs)
            continue
        yield Figure(f"desk, {name}", ours, "ms", "minimal ListView", theirs, ratio_at_most=MOST_TIMES)
        yield Figure(f"desk, {name}, SQL queries", page["queries"], "queries", at_most=MOST_QUERIES)


def times(bench: Bench, page: Target, reference: Target) -> tuple[float, float]:
    """Return the median milliseconds of a page and of the reference, which are requested in alternating rounds."""
    bench.ask(page, 1, 1)  # The first request compiles the page's templates.
    ours: list[float] = []
    theirs: list[float] = []
    for _round in range(bench.effort.rounds):
        ours += bench.ask(page, 1, REQUESTS).latencies
        theirs += bench.ask(reference, 1, REFERENCE_REQUESTS).latencies
    return median(ours) * 1000, median(theirs) * 1000
