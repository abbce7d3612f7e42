"""A load generator that opens a new loopback connection for each request, as sync gunicorn workers require.

It uses one thread with a selector, so that it takes little CPU away from the workers that it measures.
"""

import selectors
import socket
import time
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass
from itertools import cycle
from statistics import median

ANSWER_WITHIN = 60  # A response that takes more seconds than this counts as a failure.


class WrongAnswer(Exception):
    """A server did not return a complete response with status 200."""


@dataclass(frozen=True)
class Round:
    """The timings of one round in seconds: the latency of each request, and the total until the last response."""

    latencies: Sequence[float]
    seconds: float

    @property
    def rate(self) -> float:
        """Return the requests per second."""
        return len(self.latencies) / self.seconds

    @property
    def p50(self) -> float:
        """Return the median latency in milliseconds."""
        return median(self.latencies) * 1000

    @property
    def p95(self) -> float:
        """Return the 95th percentile of the latency in milliseconds."""
        return sorted(self.latencies)[int(len(self.latencies) * 0.95)] * 1000


def run(port: int, paths: Sequence[str], connections: int, *, count: int, seconds: float, session: str = "") -> Round:
    """Request `paths` in turn over concurrent connections, and return the timings once all have responded.

    No new request starts after `count` requests, or after `seconds` once every path has been requested equally often.
    With a session key, the requests are made by a logged-in user. Raise WrongAnswer on a bad response.
    """
    waiting = cycle([(path, request(port, path, session)) for path in paths])
    latencies: list[float] = []
    with closing(selectors.DefaultSelector()) as selector:
        begun = time.perf_counter()

        def ask() -> None:
            path, head = next(waiting)
            at = time.perf_counter()
            connection = socket.create_connection(("127.0.0.1", port), ANSWER_WITHIN)
            connection.sendall(head)
            connection.setblocking(False)
            selector.register(connection, selectors.EVENT_READ, (connection, at, path, []))

        asked = 0
        while asked < min(connections, count):
            ask()
            asked += 1
        while selector.get_map():
            ready = selector.select(ANSWER_WITHIN)
            if not ready:
                raise WrongAnswer(f"no answer within {ANSWER_WITHIN} s")
            for key, _events in ready:
                connection, at, path, parts = key.data
                if part := connection.recv(1 << 18):
                    parts.append(part)
                    continue
                now = time.perf_counter()
                selector.unregister(connection)
                connection.close()
                check(path, b"".join(parts))
                latencies.append(now - at)
                # Paths differ in cost, so a round that left out the last ones would measure another mix.
                if asked < count and (now - begun < seconds or asked % len(paths)):
                    ask()
                    asked += 1
        return Round(latencies, time.perf_counter() - begun)


def request(port: int, path: str, session: str) -> bytes:
    """Return a raw GET request without compression. It has a cookie only if a session key is given."""
    lines = [f"GET {path} HTTP/1.1", f"Host: 127.0.0.1:{port}", "Connection: close"]
    if session:
        lines.append(f"Cookie: sessionid={session}")
    return "\r\n".join([*lines, "", ""]).encode()


def check(path: str, answer: bytes) -> None:
    """Raise WrongAnswer unless the response is complete and has status 200."""
    head, _, body = answer.partition(b"\r\n\r\n")
    status, *lines = head.lower().split(b"\r\n")
    lengths = [int(line[15:]) for line in lines if line.startswith(b"content-length:")]
    if status[9:12] != b"200" or lengths != [len(body)]:
        raise WrongAnswer(f"{path}: {status.decode(errors='replace') or 'no answer'}, {len(body)} of {lengths} bytes")
