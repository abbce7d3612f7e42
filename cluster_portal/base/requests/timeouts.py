"""Client-side PostgreSQL timeouts, so that a hung database does not block the web server's few threads.

A frozen server accepts connections and never closes them, and a Unix socket has no TCP timeout. The portal therefore
does the waiting itself, in psycopg2's wait callback. After a short silence, it opens a second connection to check
whether the server still responds.
"""

import os
import socket
from select import POLLIN, POLLOUT, poll
from time import monotonic
from typing import Any

from psycopg2 import OperationalError
from psycopg2.extensions import POLL_OK, POLL_READ

# The seconds without a response after which the server is probed.
PROBE_AFTER_SECONDS = 1.5
# The seconds to wait for each response on a new connection. A busy server must first start a process for it.
CONNECT_TIMEOUT_SECONDS = 2.5
# This is libpq's CONNECTION_OK.
CONNECTED = 0
# The protocol's SSLRequest, the only message that both PostgreSQL and PgBouncer answer before authentication.
SSL_REQUEST = bytes([0, 0, 0, 8, 4, 210, 22, 47])


class Timeouts:
    """A psycopg2 wait callback that detects an unresponsive server and cancels slow statements.

    Once the server has been found unresponsive, one new connection at a time tries it again and the others fail
    immediately.

    A statement is cancelled after `seconds`, or never if that is 0. The client does this because a pooler such as
    PgBouncer does not accept `statement_timeout`.
    """

    def __init__(self, seconds: float) -> None:
        """Create a psycopg2 wait callback that cancels statements after `seconds`, or never if that is 0."""
        self.seconds = seconds
        self.given_up_until = 0.0

    def __call__(self, connection: Any) -> None:
        """Wait until the psycopg2 connection's current operation completes, and cancel it after `self.seconds`.

        Raises OperationalError if the server does not respond. psycopg2 then closes the connection.
        """
        begun = monotonic()
        is_cancelled = False
        is_new = connection.info.status != CONNECTED
        if is_new and self.given_up_until:
            if begun < self.given_up_until:
                raise OperationalError("PostgreSQL did not answer a moment ago")
            self.given_up_until = begun + 2 * PROBE_AFTER_SECONDS
        timeout = CONNECT_TIMEOUT_SECONDS if is_new else PROBE_AFTER_SECONDS
        while (state := connection.poll()) != POLL_OK:
            poller = poll()
            poller.register(connection.fileno(), POLLIN if state == POLL_READ else POLLOUT)
            if not poller.poll(1000 * timeout):
                if is_cancelled:
                    raise OperationalError("the connection to PostgreSQL is lost")
                if is_new or not _is_database_responding(connection):
                    self.given_up_until = monotonic() + 2 * PROBE_AFTER_SECONDS
                    raise OperationalError("PostgreSQL does not answer")
            if self.seconds and not is_cancelled and monotonic() - begun > self.seconds:
                connection.cancel()
                is_cancelled = True
        self.given_up_until = 0.0


def _is_database_responding(connection: Any) -> bool:
    """Return whether the server behind this psycopg2 connection answers on a new socket."""
    with socket.socket(fileno=os.dup(connection.fileno())) as existing, socket.socket(existing.family) as probe:
        probe.settimeout(CONNECT_TIMEOUT_SECONDS)
        try:
            probe.connect(existing.getpeername())
            probe.sendall(SSL_REQUEST)
            return bool(probe.recv(1))
        except OSError:
            return False
