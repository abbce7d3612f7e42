"""Benchmark of the directory, member pages and search.

They are compared with minimal Django views, a WSGI hello-world and smaller directories.
"""

import json
from collections.abc import Iterator
from contextlib import closing
from urllib.parse import urlencode

import psycopg2

from tests.benchmarks.bench import HELLO, PORTAL, REFERENCE, Bench, Target, in_words
from tests.benchmarks.figures import Figure

MEMBERS = ("founded", "small", "usual")
DIRECTORY = "/nariai/"
SAMPLE = 20  # This many member pages are requested in turn.
TYPOS = ("aedylis", "edilis")  # The search corrects both to "aedilis".

# Each entry is (name, search words, highest allowed ratio of the median time to that in a small directory). Every
# search has results in a directory of any size.
SEARCHES = (
    ("a word that matches few", ("aedilis", "prezicika", "proftools"), 2),
    ("a word that matches most", ("veikla", "pavyzdinė", "organizacija"), 3),
    ("a word with a typo", TYPOS, 10),
)

# The queries of these (name, path) pages are counted at every directory size.
PAGES = (
    ("directory page", DIRECTORY),
    ("member page", f"{DIRECTORY}aedilis/"),
    ("home", "/"),
    ("search", f"{DIRECTORY}?q=aedilis"),
)


def measure(bench: Bench) -> Iterator[Figure]:
    """Yield the query counts, throughput and scaling of the public directory."""
    yield from queries(bench)
    yield from throughput(bench)
    yield from growth(bench)


def queries(bench: Bench) -> Iterator[Figure]:
    """Yield the query counts, writes and cookies of uncached pages at each directory size."""
    effort = bench.effort
    sizes = (effort.founded, effort.small, effort.usual)
    paths, databases = [path for _, path in PAGES], [f"members_{size}" for size in sizes]
    answer = bench.run("tests.benchmarks.queries", " ".join(paths), " ".join(databases), keeping=False)
    seen = json.loads(answer)
    among = f"fewest at {', '.join(f'{size:,}' for size in sizes)} members"
    for name, path in PAGES:
        counts = [visit["queries"] for visit in seen if visit["path"] == path]
        yield Figure(f"{name}, most SQL queries", max(counts), "queries", among, min(counts), at_most=9)
    for name, what in (("writes", "statements"), ("cookies", "cookies")):
        yield Figure(f"{name} of these pages", sum(len(visit[name]) for visit in seen), what, at_most=0)


def throughput(bench: Bench) -> Iterator[Figure]:
    """Yield the requests per second for a directory of the usual size, with and without the page cache."""
    size = bench.effort.usual
    database = f"members_{size}"
    fresh, kept = bench.serve(PORTAL, database, keeping=False), bench.serve(PORTAL, database)
    django, hello = bench.serve(REFERENCE, database), bench.serve(HELLO)
    slugs = some_slugs(bench, database)
    directory = Target(fresh, [DIRECTORY])
    member = Target(fresh, [f"{DIRECTORY}{slug}/" for slug in slugs])
    plain_list, plain_member = Target(django, ["/"]), Target(django, [f"/{slug}/" for slug in slugs])
    yield from bench.rates("directory, cache off", directory, "minimal ListView", plain_list, at_least=0.15)
    yield from bench.rates("member's page, cache off", member, "minimal DetailView", plain_member, at_least=0.1)
    whole = Target(kept, [DIRECTORY])
    yield from bench.rates("directory, cached whole", whole, "WSGI hello-world", Target(hello, ["/"]), at_least=0.55)
    bench.stop_servers()


def growth(bench: Bench) -> Iterator[Figure]:
    """Yield the median response times in a directory of the usual size, compared with a small one.

    No response comes from the full-page cache, which skips searches and URLs with unknown parameters.
    """
    small, large = bench.effort.small, bench.effort.usual
    few, many = bench.serve(PORTAL, f"members_{small}"), bench.serve(PORTAL, f"members_{large}")
    asked = [("directory page", [f"{DIRECTORY}?kept=no"], 1.5)]
    asked += [
        (f"search for {name}", [f"{DIRECTORY}?{urlencode({'q': word})}" for word in words], times)
        for name, words, times in SEARCHES
    ]
    for name, paths, times in asked:
        for connections, mine, other in bench.compare(Target(many, paths), Target(few, paths)):
            name_here = f"{name}, p50, {large:,} members, {in_words(connections)}"
            yield Figure(name_here, mine.ms, "ms", f"the same, {small:,} members", other.ms, ratio_at_most=times)
    bench.stop_servers()


def some_slugs(bench: Bench, database: str) -> list[str]:
    """Return the slugs of example members, which have data for everything that their page shows."""
    with closing(psycopg2.connect(bench.database_url(database))) as connection, connection.cursor() as cursor:
        cursor.execute("SELECT slug FROM members_member WHERE is_example ORDER BY number LIMIT %s", [SAMPLE])
        return [slug for (slug,) in cursor.fetchall()]
