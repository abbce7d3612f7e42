"""Benchmark of what people wait for, compared with an earlier commit that has its own packages and databases."""

import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import median
from uuid import uuid4

from cluster_portal.local_services.folder import ROOT
from tests.benchmarks import load
from tests.benchmarks.actions import Stopwatch
from tests.benchmarks.bench import Bench
from tests.benchmarks.figures import Figure
from tests.support.processes import eventually, free_port
from tests.support.supervisor import TIMEOUT, children_of, environment, read_until_ready

MEMBERS = ("small", "usual")
BASELINE = "631a68a9"
DEMO_ROUNDS_MAX = 3
VISITS = 300
MEMORY = "the demo's memory"
# These figures may be at most this share of the baseline's.
GOALS = {
    "the first start": 0.9,
    MEMORY: 0.9,
    "a log-in": 0.7,
    "opening a written vote": 0.7,
    "an import's longest SQL statement": 0.3,
}


def measure(bench: Bench) -> Iterator[Figure]:
    effort = bench.effort
    checkout = install_baseline(bench.folder / "baseline")
    with Bench(effort, root=checkout, python=str(checkout / ".venv/bin/python")) as baseline:
        baseline.prepare([effort.small, effort.usual])
        yield from compare(measure_demo, bench, baseline, min(effort.rounds, DEMO_ROUNDS_MAX))
        yield from compare(measure_actions, bench, baseline, effort.rounds)


def compare(
    measure_once: Callable[[Bench], dict[str, float]], bench: Bench, baseline: Bench, rounds: int
) -> Iterator[Figure]:
    """Yield the medians of the rounds, in which the two versions take turns."""
    ours = []
    theirs = []
    for _round in range(rounds):
        theirs.append(measure_once(baseline))
        ours.append(measure_once(bench))
    for name in theirs[0]:
        value = median(one[name] for one in ours)
        reference = median(one[name] for one in theirs)
        unit = "MB" if name == MEMORY else "ms"
        yield Figure(name, value, unit, f"commit {BASELINE}", reference, ratio_at_most=GOALS.get(name))


def install_baseline(folder: Path) -> Path:
    subprocess.run(["git", "clone", "--quiet", "--no-checkout", ROOT, folder], check=True)
    subprocess.run(["git", "checkout", "--quiet", BASELINE], cwd=folder, check=True)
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
    except (FileNotFoundError, ProcessLookupError):
        return 0  # A database connection has just ended.
    return int(summary.split("Pss:")[1].split()[0]) / 1024 + sum(map(memory_of_tree, children))
