"""Benchmark of the pages that a logged-in member opens, and of searches, compared with minimal Django views.

None of these pages is cached whole. Run as a program, this module creates the database and prints a member's session
key: `python -m tests.benchmarks.logged_in MEMBERS`.
"""

import sys
from collections.abc import Iterator
from urllib.parse import urlencode

import django

from tests.benchmarks.bench import PORTAL, REFERENCE, Bench, Target
from tests.benchmarks.directory import DIRECTORY, some_slugs
from tests.benchmarks.figures import Figure
from tests.benchmarks.prepare import copy, use

MEMBERS = ("usual",)
DATABASE = "logged_in"
# These words are searched for in turn: a name, offers in both languages, and a town.
WORDS = ("aedilis", "suvirinimas", "metalo apdirbimas", "Kaunas", "laser cutting", "pakuotės")
SEARCHES = {
    "search in the directory": [f"{DIRECTORY}?{urlencode({'q': word})}" for word in WORDS],
    "search of the site": [f"/paieska/?{urlencode({'q': word})}" for word in WORDS],
}
# Each entry is (name, paths that are requested in turn, lowest allowed share of the ListView's rate).
PAGES = (
    ("directory", [DIRECTORY], 0.45),
    ("home", ["/"], 0.2),
    ("a news item", ["/naujienos/klasterio-ikurimas/"], 0.2),
    ("an event", ["/naujienos/renginys-0/"], 0.2),
    ("members' start page", ["/nariams/"], 0.2),
)


def prepare(bench: Bench) -> str:
    """Create a cluster in use, and return the session key of a member's main representative."""
    return bench.run("tests.benchmarks.logged_in", str(bench.effort.usual)).splitlines()[-1]


def measure(bench: Bench) -> Iterator[Figure]:
    """Yield the requests per second of each page, with the page cache on as in production."""
    session = bench.prepared[__name__]
    portal = bench.serve(PORTAL, DATABASE)
    reference = bench.serve(REFERENCE, DATABASE)
    plain_list = Target(reference, ["/"])
    for name, paths, share in PAGES:
        ours = Target(portal, paths, session)
        yield from bench.rates(f"{name}, logged in", ours, "minimal ListView", plain_list, at_least=share)

    slugs = some_slugs(bench, DATABASE)
    member = Target(portal, [f"{DIRECTORY}{slug}/" for slug in slugs], session)
    plain_member = Target(reference, [f"/{slug}/" for slug in slugs])
    yield from bench.rates("member's page, logged in", member, "minimal DetailView", plain_member, at_least=0.15)

    # Most searches are made by buyers, who have no account.
    for name, paths in SEARCHES.items():
        yield from bench.rates(name, Target(portal, paths), "minimal ListView", plain_list, at_least=0.2)


def create_records(members: int) -> str:
    """Create the database with a cluster in use, and return the session key of a member's main representative."""
    from members.models import Representative
    from tests.benchmarks.activity import create_activity, session_key

    copy(f"members_{members}", DATABASE)
    use(DATABASE)
    create_activity(ballots=1)
    # The start page looks for partners only if the member has offers and needs.
    owners = Representative.objects.filter(role="owner").exclude(member__offers=[]).exclude(member__seeks=[])
    return session_key(owners.earliest("pk").user)


if __name__ == "__main__":
    django.setup()
    print(create_records(int(sys.argv[1])))
