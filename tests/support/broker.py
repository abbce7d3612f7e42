"""A private Valkey server that a test can kill and restart."""

import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest
import redis

from cluster_portal.local_services.programs import find_server_binary
from tests.support.processes import eventually, free_port

REFUSALS = ("out of memory", "read-only", "full disk")


class Broker:
    """A context manager that runs Valkey on a free port. `stop` kills it, and `start` restarts it empty."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.port = free_port()
        self.url = f"redis://127.0.0.1:{self.port}/0"

    def __enter__(self) -> Broker:
        self.start()
        return self

    def __exit__(self, *exception: object) -> None:
        self.stop()

    def start(self) -> None:
        binary = find_server_binary("valkey-server")
        self.process = subprocess.Popen(
            [binary, "--port", str(self.port), "--bind", "127.0.0.1", "--save", "", "--dir", str(self.folder)],
            stdout=subprocess.DEVNULL,
            stderr=sys.stderr,
        )
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            # Valkey accepts connections before it is ready to answer commands.
            with suppress(redis.ConnectionError), redis.from_url(self.url) as client:
                client.ping()
                return
            time.sleep(0.05)
        raise TimeoutError("the broker did not start")

    @contextmanager
    def refusing(self, why: str) -> Iterator[None]:
        """Make the server reject writes, but not reads, inside the block. `why` is one of `REFUSALS`."""
        snapshot = self.folder / "dump.rdb"
        with redis.from_url(self.url) as client:
            if why == "out of memory":
                client.config_set("maxmemory", 1)
            elif why == "read-only":
                client.replicaof("127.0.0.1", "1")
            else:
                snapshot.mkdir()  # A directory with the snapshot's name makes saving fail.
                client.config_set("save", "3600 1")
                client.bgsave()
                eventually(lambda: client.info("persistence")["rdb_last_bgsave_status"] == "err")
            try:
                yield
            finally:
                client.config_set("maxmemory", 0)
                client.replicaof("NO", "ONE")
                client.config_set("save", "")
                if snapshot.exists():
                    snapshot.rmdir()

    def waiting(self) -> int:
        """Return the number of tasks in the queue."""
        with redis.from_url(self.url) as client:
            return client.llen("portal")

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()


@contextmanager
def waits_for_broker() -> Iterator[list[float]]:
    """Collect the seconds of each time-out and each pause before a retry that this process spends on the broker.

    These are the configured times and not measured ones, so they are the same on a busy machine.
    """
    waits: list[float] = []
    read_response = redis.Connection.read_response

    def read_or_record(connection, *args, **kwargs):
        assert connection.socket_timeout, "A hung broker would be waited for without end."
        try:
            return read_response(connection, *args, **kwargs)
        except redis.TimeoutError:
            waits.append(connection.socket_timeout)
            raise

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(redis.Connection, "read_response", read_or_record)
        patch.setattr("redis.retry.sleep", waits.append)
        patch.setattr("kombu.utils.functional.sleep", waits.append)
        yield waits
