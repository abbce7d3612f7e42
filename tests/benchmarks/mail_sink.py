"""An SMTP server that accepts everything: `python -m tests.benchmarks.mail_sink PORT FILE`.

It appends one byte to FILE for each connection (c) and each email (m).
"""

import asyncio
import os
import sys

from aiosmtpd.smtp import SMTP


class CountingSink:
    """An SMTP handler that counts emails and discards them."""

    def __init__(self, file: int) -> None:
        self.file = file

    async def handle_DATA(self, server: SMTP, session: object, envelope: object) -> str:
        os.write(self.file, b"m")
        return "250 OK"


async def serve(port: int, file: int) -> None:
    """Accept emails until the process is killed."""

    def connection() -> SMTP:
        os.write(file, b"c")
        return SMTP(CountingSink(file), hostname="localhost")

    server = await asyncio.get_running_loop().create_server(connection, "127.0.0.1", port)
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(serve(int(sys.argv[1]), os.open(sys.argv[2], os.O_WRONLY | os.O_APPEND | os.O_CREAT)))
