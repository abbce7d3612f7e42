"""Benchmark of how other visitors are affected while eight clients repeatedly download the directory."""

from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing
from http.client import HTTPConnection
from time import monotonic, sleep

from tests.benchmarks import load
from tests.benchmarks.bench import Bench, Target, memory
from tests.benchmarks.figures import Figure

MEMBERS = ("usual",)
AT_ONCE = 8
FILES = ("/nariai/export.csv", "/nariai/export.json")
PAGES = ("/", "/nariai/", "/nariai/aedilis/", "/nariai/?q=aedilis")
MEMORY = 80  # The workers together may grow by this many MB, for buffers and memory that Python keeps for reuse.


def measure(bench: Bench) -> Iterator[Figure]:
    """Yield another visitor's response times during the downloads, and the server's memory growth."""
    size, seconds = bench.effort.usual, 2 if bench.effort.quick else 10
    # These values match the Procfile.
    server = bench.serve("cluster_portal.wsgi", f"members_{size}", workers=3, threads=4)
    bystander = Target(server, PAGES)
    for _warm_up in range(2):
        download_for(server.port, 0, 0)
        bench.ask(bystander, 8, 60)
    alone, before = bench.ask(bystander, 1, 100).p95, sum(memory(server.child).values())
    with ProcessPoolExecutor(AT_ONCE) as visitors:
        files = [visitors.submit(download_for, server.port, number, seconds) for number in range(AT_ONCE)]
        sleep(seconds / 10)
        latencies: list[float] = []
        while not any(file.done() for file in files):
            latencies += bench.ask(bystander, 1, 20, bench.effort.seconds).latencies
            sleep(0.05)
        finished = sum(file.result() for file in files)
    crowded = load.Round(latencies, seconds).p95
    exports = f"{AT_ONCE} exports of {size:,} members"
    yield Figure(f"a page during {exports}, p95", crowded, "ms", "without them", alone, at_most=500)
    yield Figure("such exports finished in a second", finished / seconds, "files")
    yield Figure(
        f"the web server's growth by {exports}", sum(memory(server.child).values()) - before, "MB", at_most=MEMORY
    )


def download_for(port: int, number: int, seconds: float) -> int:
    """Download an export repeatedly for `seconds`, at least once, and return the number of successes.

    After a refusal, pause briefly before trying again.
    """
    until, finished = monotonic() + seconds, 0
    while True:
        with closing(HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
            connection.request("GET", FILES[number % 2])
            answer = connection.getresponse()
            answer.read()
        finished += answer.status == 200
        if monotonic() >= until:
            return finished
        if answer.status != 200:
            sleep(0.5)  # This is shorter than the wait that the response asks for.
