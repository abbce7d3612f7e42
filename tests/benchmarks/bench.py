"""Infrastructure for the suites: private PostgreSQL and Valkey servers, databases and production web servers."""

import os
import secrets
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from math import inf
from pathlib import Path
from statistics import median
from time import monotonic
from urllib.parse import urlsplit, urlunsplit

from cluster_portal.local_services.backing import BackingServices
from cluster_portal.local_services.folder import ROOT
from cluster_portal.local_services.processes import Child, port_is_free, stop, wait_until
from tests.benchmarks import load
from tests.benchmarks.figures import Figure
from tests.support.processes import free_port

# These are the WSGI applications that the suites serve.
PORTAL, REFERENCE, HELLO = "cluster_portal.wsgi", "tests.benchmarks.reference", "tests.benchmarks.hello"
CONNECTIONS = (1, 16)
WARM_UP_SECONDS = 1
PAGE_SIZE = 24  # This must match the directory's page size. The reference project uses it.


@dataclass(frozen=True)
class Effort:
    """The scale of a run: directory sizes, the number and limits of request rounds, and numbers of emails."""

    founded: int = 6  # `seed_cluster` creates this many members.
    small: int = 30
    usual: int = 300  # The largest real clusters have this many members.
    ballots: int = 20  # This many ballots are open at the desk.
    large: int = 20_000
    rounds: int = 5
    count: int = 2_000
    seconds: float = 0.3
    warm_up: int = 60
    processes: int = 2  # Each web server has this many processes.
    delivered: tuple[int, int] = (1_000, 5_000)  # The first count measures speed, and the second memory.
    queued: tuple[int, ...] = (10, 1_000, 5_000)
    files: int = 1_000  # Each uploaded file has 1 MB.
    entries: int = 5_000  # A year's bank statement has this many entries.
    soak: int = 600  # The soak test lasts this many seconds.
    quick: bool = False


QUICK = Effort(
    small=25,
    usual=50,
    ballots=3,
    large=80,
    rounds=1,
    count=4,
    warm_up=2,
    processes=1,
    delivered=(60, 120),
    queued=(10,),
    files=2,
    entries=100,
    soak=1,
    quick=True,
)


@dataclass(frozen=True)
class Server:
    """A web server that listens on the loopback interface."""

    port: int
    child: Child


@dataclass(frozen=True)
class Target:
    """One side of a comparison: a server and the paths that are requested from it in turn."""

    server: Server
    paths: Sequence[str]
    session: str = ""  # The requests are made by the user with this session key, or else anonymously.


@dataclass(frozen=True)
class Speed:
    """The requests per second and the median response time of one side of a comparison."""

    rate: float
    ms: float


def median_speed(rounds: Sequence[load.Round]) -> Speed:
    return Speed(rate=median(one.rate for one in rounds), ms=median(one.p50 for one in rounds))


def in_words(connections: int) -> str:
    return f"{connections} connection{'s' if connections > 1 else ''}"


def memory(child: Child) -> dict[int, float]:
    """Return the resident memory in MB of a process and of its direct children, by process ID."""
    first = child.process.pid
    started = Path(f"/proc/{first}/task/{first}/children").read_text().split()
    status = {pid: Path(f"/proc/{pid}/status").read_text() for pid in (first, *map(int, started))}
    return {pid: int(text.split("VmRSS:")[1].split()[0]) / 1024 for pid, text in status.items()}


class Bench:
    """A context manager that runs the services of one benchmark run."""

    def __init__(self, effort: Effort, root: Path = ROOT, python: str = sys.executable) -> None:
        """`root` and `python` belong to the checkout that is measured."""
        self.root = root
        self.python = python
        self.effort = effort
        self.folder = Path(tempfile.mkdtemp(prefix="portal-bench-"))
        self.services = BackingServices(self.folder / "services", durable=not effort.quick)
        self.secret_key = secrets.token_urlsafe(48)
        self.servers: list[Server] = []
        self.prepared: dict[str, str] = {}
        self.began = monotonic()

    def __enter__(self) -> Bench:
        (self.folder / "data" / "static").mkdir(parents=True)
        self.services.start()
        return self

    def __exit__(self, *exception: object) -> None:
        self.stop_servers()
        self.services.stop()
        shutil.rmtree(self.folder, ignore_errors=True)

    def note(self, text: str) -> None:
        """Print a progress message with the elapsed time."""
        print(f"[{monotonic() - self.began:4.0f} s] {text}", file=sys.stderr, flush=True)

    def prepare(self, sizes: Sequence[int]) -> None:
        """Create the `members_<size>` databases and, except in a quick run, collect the static files."""
        commands = [["tests.benchmarks.prepare", *(str(size) for size in sizes)]]
        if not self.effort.quick:
            commands.append(["django", "collectstatic", "--no-input", "--verbosity", "0"])
        with ThreadPoolExecutor() as at_once:
            list(at_once.map(lambda command: self.run(*command), commands))

    def database_url(self, database: str = "") -> str:
        """Return the URL of the named database, or by default of the one that has only the `seed_cluster` data."""
        parts = urlsplit(self.services.database_url)
        return urlunsplit(parts._replace(path=f"/{database}")) if database else self.services.database_url

    def environment(self, database: str = "", *, keeping: bool = True, **more: str) -> dict[str, str]:
        """Return the environment of a production portal on this database. `keeping` enables the page cache."""
        return {
            **os.environ,
            "DJANGO_SETTINGS_MODULE": "tests.benchmarks.settings" if self.effort.quick else "cluster_portal.settings",
            "PAGE_CACHE": "1" if keeping else "0",
            "DEBUG": "0",
            "DEMO": "0",
            "SECRET_KEY": self.secret_key,
            "ALLOWED_HOSTS": "127.0.0.1",
            "SITE_URL": "http://127.0.0.1:8000",
            "DATABASE_URL": self.database_url(database),
            "REDIS_URL": self.services.redis_url,
            "DATA_DIR": str(self.folder / "data"),
            **more,
        }

    def run(self, module: str, *arguments: str, database: str = "", keeping: bool = True) -> str:
        """Run `python -m module …` in the portal's environment and return its output. Exit if it fails."""
        ended = subprocess.run(
            [self.python, "-m", module, *arguments],
            cwd=self.root,
            env=self.environment(database, keeping=keeping),
            capture_output=True,
            text=True,
        )
        if ended.returncode:
            sys.exit(f"{module} {' '.join(arguments)} failed:\n{ended.stderr[-3000:]}")
        return ended.stdout

    def serve(
        self,
        application: str,
        database: str = "",
        *,
        keeping: bool = True,
        workers: int = 0,
        threads: int = 1,
        **more: str,
    ) -> Server:
        """Start gunicorn for the WSGI application. It is stopped after the suite.

        It uses sync workers unless `threads` is above 1. The other options are those of the Procfile.
        """
        port = free_port()
        environment = self.environment(database, keeping=keeping, SITE_URL=f"http://127.0.0.1:{port}", **more)
        options = ["--no-control-socket", "--bind", f"127.0.0.1:{port}", "--access-logfile", "-", "--preload"]
        options += ["--workers", str(workers or self.effort.processes), "--threads", str(threads)]
        command = [self.python, "-m", "gunicorn", application, *options]
        child = Child(f"web-{port}", command, self.services.logs, env=environment, cwd=self.root)
        server = Server(port, child)
        self.servers.append(server)
        wait_until(lambda: not port_is_free(port), [child], 120, application)
        return server

    def stop_servers(self) -> None:
        """Stop the web servers that the suite has started."""
        stop([server.child for server in self.servers], 5)
        self.servers.clear()

    def ask(self, target: Target, connections: int, count: int, seconds: float = inf) -> load.Round:
        """Run one round of at most `count` requests. On a bad response, exit with the end of the server's log."""
        try:
            return load.run(
                target.server.port, target.paths, connections, count=count, seconds=seconds, session=target.session
            )
        except (load.WrongAnswer, OSError) as error:
            last_lines = target.server.child.log.read_text(errors="replace").splitlines()[-25:]
            sys.exit("\n  ".join([f"A page could not be measured: {error}", *last_lines]))

    def compare(self, ours: Target, theirs: Target) -> Iterator[tuple[int, Speed, Speed]]:
        """Yield (connections, our speed, their speed), for 1 and for 16 connections.

        The two sides take turns, and each round receives its last response before the next one starts.
        """
        for side in (ours, theirs):  # Warm up all workers of both servers.
            self.ask(side, 8, self.effort.warm_up * len(side.paths), seconds=WARM_UP_SECONDS)
        for connections in CONNECTIONS:
            rounds = [
                [self.ask(side, connections, self.effort.count, self.effort.seconds) for side in (ours, theirs)]
                for _ in range(self.effort.rounds)
            ]
            mine, other = (median_speed(of_one_side) for of_one_side in zip(*rounds, strict=True))
            yield connections, mine, other

    def rates(self, name: str, ours: Target, reference: str, theirs: Target, at_least: float) -> Iterator[Figure]:
        """Yield our requests per second beside the reference's, with the goal of reaching this share of them."""
        for connections, mine, other in self.compare(ours, theirs):
            yield Figure(
                f"{name}, {in_words(connections)}",
                mine.rate,
                "requests/s",
                reference,
                other.rate,
                ratio_at_least=at_least,
                ms=mine.ms,
                reference_ms=other.ms,
            )
