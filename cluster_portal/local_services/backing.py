"""PostgreSQL and Valkey together, for `make run`, the tests and the benchmarks."""

import secrets
import shutil
import socket
from functools import partial
from pathlib import Path
from typing import Self, TextIO

from cluster_portal.local_services.folder import keep_state, lock, read_state
from cluster_portal.local_services.postgres import database_url, is_ready, socket_dir, start_postgres
from cluster_portal.local_services.processes import Child, port_is_free, server_program, stop, wait_until


class BackingServices:
    """PostgreSQL and Valkey on one data folder, as a context manager or by start() and stop().

    After the start ``database_url`` and ``redis_url`` hold what was given or what was started here.
    ``durable=False`` trades safety against a power cut for speed, for tests. Start it from the main thread:
    the servers end with the thread that started them.
    """

    def __init__(self, data_dir: Path, *, database_url: str = "", redis_url: str = "", durable: bool = True) -> None:
        self.data_dir, self.durable = Path(data_dir).absolute(), durable
        self.logs = self.data_dir / "logs"
        self.database_url, self.redis_url = database_url, redis_url
        self.children: list[Child] = []
        self._lock: TextIO | None = None

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *exception: object) -> None:
        self.stop()

    def start(self) -> None:
        """Locks the data and starts what has no URL; raises LocalServiceError with nothing left running."""
        self._lock = lock(self.data_dir)
        try:
            self.logs.mkdir(exist_ok=True)
            if not self.redis_url:
                self._start_valkey()
            if not self.database_url:
                server = start_postgres(self.data_dir, self.logs, durable=self.durable)
                self.children.append(server)
                wait_until(partial(is_ready, self.data_dir), [server], 60, "PostgreSQL")
                self.database_url = database_url(self.data_dir)
        except BaseException:
            self.stop()
            raise

    def stop(self) -> None:
        """Stops what was started, the latest first, and frees the data."""
        while self.children:
            stop([self.children.pop()], 2)
        if self._lock:
            shutil.rmtree(socket_dir(self.data_dir), ignore_errors=True)
            self._lock.close()
            self._lock = None

    def _start_valkey(self) -> None:
        """A broker on a port of 127.0.0.1, that of the last run if it is free, which asks for a password of its own."""
        state, folder = read_state(self.data_dir), self.data_dir / "valkey"
        password, port = state.get("redis_password") or secrets.token_urlsafe(24), state.get("redis_port")
        if not port or not port_is_free(port):
            with socket.create_server(("127.0.0.1", 0)) as free:
                port = free.getsockname()[1]
        keep_state(self.data_dir, redis_password=password, redis_port=port)
        folder.mkdir(exist_ok=True)
        # By standard input, so that the password does not show in the process list.
        settings = (
            f'bind 127.0.0.1\nport {port}\nrequirepass {password}\nsave ""\nappendonly'
            f" {'yes' if self.durable else 'no'}\n"
        )
        valkey = Child("valkey", [str(server_program("valkey-server")), "-"], self.logs, cwd=folder, stdin=settings)
        self.children.append(valkey)
        wait_until(partial(valkey_answers, port, password), [valkey], 30, "Valkey")
        self.redis_url = f"redis://:{password}@127.0.0.1:{port}/0"


def valkey_answers(port: int, password: str) -> bool:
    """Whether our own Valkey answers at the port: it knows the password, and has loaded its data."""
    try:
        with socket.create_connection(("127.0.0.1", port), timeout=2) as connection:
            connection.sendall(f"AUTH {password}\r\nPING\r\nQUIT\r\n".encode())
            return b"+PONG" in b"".join(iter(partial(connection.recv, 1024), b""))
    except OSError:
        return False
