"""How long the web server waits for PostgreSQL: its few threads are not there to hang with a server that hangs.

A machine that has stopped takes connections and closes none, and by a Unix socket no time-out of TCP ends the waiting.
So each wait is ours (psycopg2's wait callback): whoever has heard nothing for a moment asks, as a newcomer, whether
anybody is there.
"""

import os
import socket
from select import POLLIN, POLLOUT, poll
from time import monotonic
from typing import Any

from psycopg2 import OperationalError
from psycopg2.extensions import POLL_OK, POLL_READ

SILENCE = 1.5  # seconds
GREETING = 2.5  # seconds for each answer to somebody new, whom a busy server first makes a process for
CONNECTED = 0  # libpq's CONNECTION_OK
# "Do you speak TLS?", the one question that PostgreSQL and PgBouncer answer before they know who asks (protocol:
# SSLRequest)
SSL_REQUEST = bytes([0, 0, 0, 8, 4, 210, 22, 47])


class Timeouts:
    """Waits for answers. Once the server was found silent, one connection at a time tries it again, and all others fail
    at once.

    A statement that takes more than `seconds` is cancelled (0: never). The client does it, as a pooler such as
    PgBouncer takes no `statement_timeout`.
    """

    def __init__(self, seconds: float) -> None:
        self.seconds = seconds
        self.given_up_until = 0.0

    def __call__(self, connection: Any) -> None:
        """Raises OperationalError where the server says nothing; psycopg2 closes the connection then."""
        begun, is_cancelled = monotonic(), False
        is_new = connection.info.status != CONNECTED
        if is_new and self.given_up_until:
            if begun < self.given_up_until:
                raise OperationalError("PostgreSQL did not answer a moment ago")
            self.given_up_until = begun + 2 * SILENCE
        while (state := connection.poll()) != POLL_OK:
            hears = poll()
            hears.register(connection.fileno(), POLLIN if state == POLL_READ else POLLOUT)
            if not hears.poll(1000 * (GREETING if is_new else SILENCE)):
                if is_cancelled:
                    raise OperationalError("the connection to PostgreSQL is lost")
                if is_new or not is_there(connection):
                    self.given_up_until = monotonic() + 2 * SILENCE
                    raise OperationalError("PostgreSQL does not answer")
            if self.seconds and not is_cancelled and monotonic() - begun > self.seconds:
                connection.cancel()
                is_cancelled = True
        self.given_up_until = 0.0


def is_there(connection: Any) -> bool:
    """Whether the server of this connection answers somebody new."""
    with socket.socket(fileno=os.dup(connection.fileno())) as ours, socket.socket(ours.family) as newcomer:
        newcomer.settimeout(GREETING)
        try:
            newcomer.connect(ours.getpeername())
            newcomer.sendall(SSL_REQUEST)
            return bool(newcomer.recv(1))
        except OSError:
            return False
