"""A proxy process between the portal and PostgreSQL. Pausing it simulates a database that hangs."""

import asyncio
import os
import signal
import subprocess
import sys
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

SOCKET = ".s.PGSQL.5432"


class Relay:
    """A context manager that runs the proxy on a Unix socket in `folder`. Connect to it through `self.url`."""

    def __init__(self, folder: Path, url: str) -> None:
        self.folder = folder
        self.target = url
        self.url = urlsplit(url)._replace(netloc=f"{urlsplit(url).username}@", query=f"host={folder}").geturl()

    def __enter__(self) -> Relay:
        # This is imported late so that the proxy process does not load everything that `tests.support.processes` needs.
        from tests.support.processes import eventually

        command = [sys.executable, "-m", "tests.support.database_proxy", str(self.folder / SOCKET), self.target]
        self.process = subprocess.Popen(command)
        eventually((self.folder / SOCKET).exists)
        return self

    def __exit__(self, *exception: object) -> None:
        self.process.kill()
        self.process.wait()

    def hang(self) -> None:
        os.kill(self.process.pid, signal.SIGSTOP)

    def go_on(self) -> None:
        os.kill(self.process.pid, signal.SIGCONT)


async def serve(path: str, url: str) -> None:
    """Forward traffic in both directions between the socket at `path` and the database at `url`."""
    target = urlsplit(url)
    folder = parse_qs(target.query).get("host")

    async def pass_on(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while some := await reader.read(65536):
                writer.write(some)
                await writer.drain()
        finally:
            writer.close()

    async def meet(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        if folder:
            there = await asyncio.open_unix_connection(f"{folder[0]}/{SOCKET}")
        else:
            there = await asyncio.open_connection(target.hostname, target.port or 5432)
        await asyncio.gather(pass_on(reader, there[1]), pass_on(there[0], writer), return_exceptions=True)

    async with await asyncio.start_unix_server(meet, path) as server:
        await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(serve(*sys.argv[1:]))
