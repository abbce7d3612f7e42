"""Start and stop a local PostgreSQL and Valkey for `make run`, the tests and the benchmarks."""

import secrets
import shutil
import socket
from functools import partial
from pathlib import Path
from typing import Self, TextIO

from cluster_portal.local_services.folder import lock, read_state, update_state
from cluster_portal.local_services.postgres import database_url, is_ready, socket_dir, start_postgres
from cluster_portal.local_services.processes import Child, port_is_free, stop, wait_until
from cluster_portal.local_services.programs import find_server_binary


class BackingServices:
    """A local PostgreSQL and Valkey that share one data folder.

    Use it as a context manager, or call `start` and `stop`. A server whose URL is passed in is not started. After
    `start`, `database_url` and `redis_url` are both set. `durable=False` is faster but loses data in a power cut, so it
    is for tests.

    Start it from the main thread, because the servers are stopped when the thread that started them ends.
    """

    def __init__(self, data_dir: Path, *, database_url: str = "", redis_url: str = "", durable: bool = True) -> None:
        """Configure a local PostgreSQL and Valkey (Redis) with their data in `data_dir`, without starting them yet.

        A server whose URL is passed in is used instead of a local one. `durable=False` is faster but can lose data.
        """
        self.data_dir = Path(data_dir).absolute()
        self.durable = durable
        self.logs = self.data_dir / "logs"
        self.database_url = database_url
        self.redis_url = redis_url
        self.children: list[Child] = []
        self._lock: TextIO | None = None

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *exception: object) -> None:
        self.stop()

    def start(self) -> None:
        """Lock the data folder, and start a local PostgreSQL and Valkey unless the URL of an existing one was given.

        On failure, stop everything that was started and raise LocalServiceError.
        """
        self._lock = lock(self.data_dir)
        try:
            self.logs.mkdir(exist_ok=True)
            if not self.redis_url:
                self._start_valkey()
            if not self.database_url:
                server = start_postgres(self.data_dir, self.logs, durable=self.durable)
                self.children.append(server)
                wait_until(partial(is_ready, self.data_dir), [server], seconds=60, what="PostgreSQL")
                self.database_url = database_url(self.data_dir)
        except BaseException:
            self.stop()
            raise

    def stop(self) -> None:
        """Stop the local PostgreSQL and Valkey servers that `start` started, and unlock the data folder."""
        while self.children:
            stop([self.children.pop()], seconds=2)
        if self._lock:
            shutil.rmtree(socket_dir(self.data_dir), ignore_errors=True)
            self._lock.close()
            self._lock = None

    def _start_valkey(self) -> None:
        """Start a password-protected Valkey on 127.0.0.1, on the same port as last time if that port is free."""
        state = read_state(self.data_dir)
        folder = self.data_dir / "valkey"
        password = state.get("redis_password") or secrets.token_urlsafe(24)
        port = state.get("redis_port")
        if not port or not port_is_free(port):
            with socket.create_server(("127.0.0.1", 0)) as free:
                port = free.getsockname()[1]
        update_state(self.data_dir, redis_password=password, redis_port=port)
        folder.mkdir(exist_ok=True)
        append_only = "yes" if self.durable else "no"
        # The settings go through standard input, so that the password does not appear in the process list.
        settings = f'bind 127.0.0.1\nport {port}\nrequirepass {password}\nsave ""\nappendonly {append_only}\n'
        valkey = Child("valkey", [str(find_server_binary("valkey-server")), "-"], self.logs, cwd=folder, stdin=settings)
        self.children.append(valkey)
        wait_until(partial(_is_valkey_ready, port, password), [valkey], seconds=30, what="Valkey")
        self.redis_url = f"redis://:{password}@127.0.0.1:{port}/0"


def _is_valkey_ready(port: int, password: str) -> bool:
    """Return whether a Valkey on this port accepts the password and has finished loading its data."""
    try:
        with socket.create_connection(("127.0.0.1", port), timeout=2) as connection:
            connection.sendall(f"AUTH {password}\r\nPING\r\nQUIT\r\n".encode())
            return b"+PONG" in b"".join(iter(partial(connection.recv, 1024), b""))
    except OSError:
        return False
