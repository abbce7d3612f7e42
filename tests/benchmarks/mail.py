"""Benchmark of email: delivery speed, SMTP connections, the cost of queueing and worker memory."""

import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from cluster_portal.base.required import require_not_none
from cluster_portal.local_services.folder import ROOT
from cluster_portal.local_services.processes import Child, port_is_free, stop, wait_until
from tests.benchmarks.bench import Bench, Effort, memory
from tests.benchmarks.figures import Figure
from tests.support.processes import free_port

MEMBERS = ("small",)
WORKERS = 2
# A round that takes seconds varies little, so a few are enough.
LONG_ROUNDS = 3


def measure(bench: Bench) -> Iterator[Figure]:
    """Yield the delivery rate, connection count, memory growth and queueing times."""
    with Mailroom(bench) as room:
        yield from delivering(room, bench.effort)
        # Workers that deliver would take the processor from the queueing.
        room.stop_servers()
        yield from queueing(room, bench.effort)


def delivering(room: Mailroom, effort: Effort) -> Iterator[Figure]:
    """Yield the delivery rate and the connection count, and how a worker's memory has grown over all those emails."""
    mails, many = effort.delivered
    before = room.memory()
    rounds = [(room.reference(mails), room.deliver(mails)) for _round in range(min(effort.rounds, LONG_ROUNDS))]
    yield Figure(
        f"{mails:,} announcements by two workers",
        median(mails / seconds for _reference, (seconds, _connections) in rounds),
        "mails/s",
        "Django's send_messages over one connection",
        median(mails / seconds for seconds, _ours in rounds),
        ratio_at_least=0.6,
    )
    connections = max(connections for _reference, (_seconds, connections) in rounds)
    yield Figure(f"connections for {mails:,} mails", connections, "connections", at_most=max(mails / 50, 2 * WORKERS))
    if (rest := many - mails * len(rounds)) > 0:
        room.deliver(rest)
    yield Figure(
        f"a worker's memory after {many:,} mails more", room.memory(), "MB", "before them", before, ratio_at_most=1.1
    )


def queueing(room: Mailroom, effort: Effort) -> Iterator[Figure]:
    """Yield the time that it takes to queue an email, for each number of recipients."""
    for recipients in effort.queued:
        rounds = effort.rounds
        if recipients > 1_000:
            rounds = min(rounds, LONG_ROUNDS)
        measured = [(room.work("queue", recipients), room.work("bulk_create", recipients)) for _round in range(rounds)]
        yield Figure(
            f"queueing {recipients:,} mails in a request",
            median(ours for ours, _theirs in measured),
            "ms",
            "Django's bulk_create of as many rows",
            median(theirs for _ours, theirs in measured),
            ratio_at_most=2 if recipients == 1_000 else None,
        )


class Mailroom:
    """A context manager that runs two Celery workers as in the Procfile, an SMTP server and `mail_work`."""

    def __init__(self, bench: Bench) -> None:
        self.bench, self.port = bench, free_port()
        self.counts = Path(bench.folder, "mail-sink")
        self.environment = bench.environment(f"members_{bench.effort.small}", EMAIL_URL=f"smtp://127.0.0.1:{self.port}")
        self.children: list[Child] = []

    def __enter__(self) -> Mailroom:
        self.django = subprocess.Popen(
            [sys.executable, "-m", "tests.benchmarks.mail_work"],
            cwd=ROOT,
            env=self.environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        self.start("mail-sink", "tests.benchmarks.mail_sink", str(self.port), str(self.counts))
        wait_until(lambda: not port_is_free(self.port), self.children, 120, "the mail server")
        for number in range(WORKERS):
            name = f"worker-{number}"
            # These options match the Procfile.
            options = ["--concurrency", "2", "--hostname", f"{name}@%h", "--loglevel", "INFO"]
            self.start(name, "celery", "-A", "cluster_portal", "worker", *options)
        workers = self.children[1:]
        wait_until(
            lambda: all(" ready." in worker.log.read_text(errors="replace") for worker in workers),
            self.children,
            120,
            "the workers",
        )
        # Warm up, so that each process has loaded its code and opened its connections.
        self.deliver(WORKERS * (2 if self.bench.effort.quick else 200))
        return self

    def __exit__(self, *exception: object) -> None:
        self.stop_servers()
        self.django.kill()
        self.django.communicate()

    def stop_servers(self) -> None:
        """Stop the workers and the SMTP server."""
        stop(self.children, 15)
        self.children.clear()

    def start(self, name: str, module: str, *arguments: str) -> None:
        command = [sys.executable, "-m", module, *arguments]
        self.children.append(Child(name, command, self.bench.services.logs, env=self.environment))

    def work(self, does: str, count: int) -> float:
        """Give `mail_work` the action `does` and return the number that it prints. Exit if it fails."""
        print(does, count, file=self.django.stdin, flush=True)
        answer = require_not_none(self.django.stdout).readline()
        if not answer:
            sys.exit(f"The mail could not be measured ({does}).")
        return float(answer)

    def reference(self, count: int) -> float:
        """Return the seconds that Django's `send_messages` takes for `count` emails."""
        return self.work("reference", count)

    def deliver(self, count: int) -> tuple[float, int]:
        """Return the seconds and the number of SMTP connections that the workers need for `count` emails."""
        before = self.counts.read_bytes().count(b"c") if self.counts.exists() else 0
        seconds = self.work("deliver", count)
        return seconds, self.counts.read_bytes().count(b"c") - before

    def memory(self) -> float:
        """Return the resident memory in MB of the largest worker child process."""
        return max(
            size for worker in self.children[1:] for pid, size in memory(worker).items() if pid != worker.process.pid
        )
