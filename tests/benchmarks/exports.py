"""What everybody else notices while eight visitors download the directory over and over."""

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
MEMORY = 150  # MB that the workers together may grow by: their buffers, and what Python keeps for the next time


def measure(bench: Bench) -> Iterator[Figure]:
    """A bystander's pages beside the downloads, and the memory that these leave behind."""
    size, seconds = bench.effort.usual, 2 if bench.effort.quick else 20
    server = bench.serve("cluster_portal.wsgi", f"members_{size}", workers=3, threads=4)  # as in the Procfile
    bystander = Target(server, PAGES)
    for _warm_up in range(2):
        download_for(server.port, 0, 0)
        bench.ask(bystander, 8, 60)
    alone, before = bench.ask(bystander, 1, 200).p95, sum(memory(server.child).values())
    with ProcessPoolExecutor(AT_ONCE) as visitors:
        files = [visitors.submit(download_for, server.port, number, seconds) for number in range(AT_ONCE)]
        sleep(seconds / 10)
        latencies: list[float] = []
        while not any(file.done() for file in files):
            latencies += bench.ask(bystander, 1, 20).latencies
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
    """Download one file after the other for so long, the first in any case; how many came whole. Told to
    wait, it does.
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
            sleep(0.5)  # sooner than the answer asks for
