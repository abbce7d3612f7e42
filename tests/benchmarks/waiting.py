"""Benchmark of what people wait for, compared with the previous release, which has its own packages and databases."""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from statistics import median
from uuid import uuid4

from cluster_portal.local_services.folder import ROOT
from tests.benchmarks import actions, load
from tests.benchmarks.actions import Stopwatch
from tests.benchmarks.bench import PORTAL, Bench, Server, Target
from tests.benchmarks.figures import Figure
from tests.released import COMMITS, PREVIOUS_VERSION
from tests.support.processes import eventually, free_port
from tests.support.supervisor import TIMEOUT, children_of, environment, read_until_ready

MEMBERS = ("small", "usual")
DEMO_ROUNDS_MAX = 3
VISITS = 300
MEMORY = "the demo's memory"
# As a guard against slowing down, these figures may be at most this share of the previous release's.
GUARDED = (
    "the first start",
    "a log-in",
    "opening a written vote",
    "an import's longest SQL statement",
    "an upload of six photographs",
    "sending notices",
    "asking for figures",
)
# These pages are opened among the usual number of members. Each has its path and its goal.
PAGES = {
    "the desk's start page": ("/admin/", 0.6),
    "the desk's log": ("/admin/log/", 0.8),
    "a search that fills a page of cards": ("/nariai/?q=suvirinimas", 0.75),
}
PAGE_REQUESTS = 15
GOALS = dict.fromkeys(GUARDED, 1.15) | {MEMORY: 0.92} | {name: goal for name, (_path, goal) in PAGES.items()}


def measure(bench: Bench) -> Iterator[Figure]:
    rounds = bench.effort.rounds
    with running_previous_release(bench) as previous:
        yield from compare(measure_demo, bench, previous, min(rounds, DEMO_ROUNDS_MAX))
        yield from compare(measure_actions, bench, previous, rounds)
        yield from compare(measure_pages, bench, previous, rounds)


def compare(
    measure_once: Callable[[Bench], dict[str, float]], bench: Bench, previous: Bench | None, rounds: int
) -> Iterator[Figure]:
    """Yield the medians of the rounds, in which the two versions take turns."""
    ours = []
    theirs = []
    for _round in range(rounds):
        if previous:
            theirs.append(measure_once(previous))
        ours.append(measure_once(bench))
    for name in ours[0]:
        value = median(one[name] for one in ours)
        unit = "MB" if name == MEMORY else "ms"
        if theirs:
            reference = median(one[name] for one in theirs)
            yield Figure(name, value, unit, f"version {PREVIOUS_VERSION}", reference, ratio_at_most=GOALS.get(name))
        else:
            yield Figure(name, value, unit)


@contextmanager
def running_previous_release(bench: Bench) -> Iterator[Bench | None]:
    """Yield None in a copy that lacks the release's commit, such as a shallow clone or an unpacked archive."""
    commit = COMMITS[PREVIOUS_VERSION]
    if not has_commit(commit):
        bench.note(f"this copy lacks the commit of version {PREVIOUS_VERSION}, so nothing is compared with it")
        yield None
        return
    checkout = install_commit(commit, bench.folder / "previous")
    shutil.copy(actions.__file__, checkout / "tests/benchmarks")
    with Bench(bench.effort, root=checkout, python=str(checkout / ".venv/bin/python")) as previous:
        previous.prepare([bench.effort.small, bench.effort.usual])
        yield previous


def has_commit(commit: str) -> bool:
    if not shutil.which("git") or not (ROOT / ".git").exists():
        return False
    return subprocess.run(["git", "cat-file", "-e", commit], cwd=ROOT, capture_output=True).returncode == 0


def install_commit(commit: str, folder: Path) -> Path:
    subprocess.run(["git", "clone", "--quiet", "--no-checkout", ROOT, folder], check=True)
    subprocess.run(["git", "checkout", "--quiet", commit], cwd=folder, check=True)
    install = [
        "make",
        "--silent",
        "VENV=.venv",
        f"PYTHON={os.path.realpath(sys.executable)}",
        ".venv/dev.stamp",
        "catalogue",
    ]
    subprocess.run(install, cwd=folder, check=True)
    return folder


def measure_actions(bench: Bench) -> dict[str, float]:
    printed = bench.run("tests.benchmarks.actions", str(bench.effort.small), str(bench.effort.usual))
    return json.loads(printed.splitlines()[-1])


def measure_pages(bench: Bench) -> dict[str, float]:
    server, session = serve_cluster_in_use(bench)
    times = {}
    for name, (path, _goal) in PAGES.items():
        # Most searches are made by buyers, who have no account.
        target = Target(server, [path], session if path.startswith("/admin/") else "")
        times[name] = bench.ask(target, 1, PAGE_REQUESTS).p50
    return times


@cache
def serve_cluster_in_use(bench: Bench) -> tuple[Server, str]:
    """Return the web server, which stays for all rounds, and the coordinator's session key."""
    printed = bench.run("tests.benchmarks.desk_visits", f"{bench.effort.usual}:{bench.effort.ballots}")
    [cluster] = json.loads(printed.splitlines()[-1])
    return bench.serve(PORTAL, cluster["database"], workers=1), cluster["session"]


def measure_demo(bench: Bench) -> dict[str, float]:
    """Start a new demo twice. Its memory is read once the worker is ready and the website has had visits."""
    data_dir = bench.folder / uuid4().hex
    port = free_port()
    stopwatch = Stopwatch()
    with starting_demo(bench, data_dir, port) as demo:
        with stopwatch.timing("the first start"):
            wait_for_start(demo)
        eventually(lambda: " ready." in (data_dir / "logs/worker.log").read_text())
        load.run(port, ["/", "/nariai/", "/naujienos/"], 1, count=VISITS, seconds=TIMEOUT)
        memory = memory_of_tree(demo.pid)
    with starting_demo(bench, data_dir, port) as demo, stopwatch.timing("a later start"):
        wait_for_start(demo)
    return {**stopwatch.times, MEMORY: memory}


@contextmanager
def starting_demo(bench: Bench, data_dir: Path, port: int) -> Iterator[subprocess.Popen[str]]:
    """Run what `make run` does after installing the packages, until the block ends."""
    command = [bench.python, "-m", "cluster_portal.local_services", "run"]
    variables = environment(data_dir, PORT=str(port))
    demo = subprocess.Popen(command, cwd=bench.root, env=variables, stdout=subprocess.PIPE, text=True)
    try:
        yield demo
    finally:
        demo.terminate()
        demo.communicate(timeout=TIMEOUT)


def wait_for_start(demo: subprocess.Popen[str]) -> None:
    if not any(line.startswith("Portal ready") for line in read_until_ready(demo)):
        sys.exit("The demo did not start.")


def memory_of_tree(pid: int) -> float:
    """Return the proportional set size in MB of a process and its descendants, which counts shared pages once."""
    try:
        summary = Path(f"/proc/{pid}/smaps_rollup").read_text()
        children = children_of(pid)
    except FileNotFoundError, ProcessLookupError:
        return 0  # A database connection has just ended.
    return int(summary.split("Pss:")[1].split()[0]) / 1024 + sum(map(memory_of_tree, children))
