"""Stand-ins for Microsoft 365 on the loopback interface: a token server, and a mail server that accepts its tokens."""

import json
import ssl
import threading
from base64 import b64decode
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import parse_qsl

from aiosmtpd.smtp import AuthResult

from tests.support.mail.sink import Sink
from tests.support.processes import MailServer

MAILBOX = "portal@example.org"
SECRET = "Sl8Q~apt+as/2027"
TOKEN = "eyJ0eXAi.zetonas"


def http(status: int, body: object, header: str = "Content-Type: application/json") -> bytes:
    """Return an HTTP response. A body that is not bytes is sent as JSON."""
    if not isinstance(body, bytes):
        body = json.dumps(body).encode()
    return f"HTTP/1.1 {status} X\r\n{header}\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body


class Microsoft(Sink):
    """The state of both servers. Unless a test sets `token_answer` or `at_log_in`, they let the portal in."""

    def __init__(self) -> None:
        super().__init__()
        self.token_url = ""
        self.smtp_port = 0
        self.requests: list[dict[str, str]] = []
        self.token_answer: bytes | None = None
        self.answers_without_end = False
        self.lifetime = 3599
        self.valid_tokens: list[str] = []
        self.at_log_in = ""
        self.challenges = False

    def issue(self, form: dict[str, str]) -> bytes:
        self.requests.append(form)
        if self.token_answer is not None:
            return self.token_answer
        self.valid_tokens.append(f"{TOKEN}{len(self.requests)}")
        return http(200, {"token_type": "Bearer", "expires_in": self.lifetime, "access_token": self.valid_tokens[-1]})

    async def auth_XOAUTH2(self, server, arguments):
        credentials = b64decode(arguments[1]).decode()
        valid = [f"user={MAILBOX}\x01auth=Bearer {token}\x01\x01" for token in self.valid_tokens]
        if credentials in valid and not self.at_log_in:
            return AuthResult(success=True)
        if self.challenges:
            assert await server.challenge_auth('{"status":"401"}') == b""
        refusal = self.at_log_in or "535 5.7.3 Authentication unsuccessful"
        return AuthResult(success=False, handled=False, message=f"{refusal} {arguments[1]} {credentials!r}")


@contextmanager
def microsoft_servers(tls: ssl.SSLContext | None = None) -> Iterator[Microsoft]:
    """Run both servers inside the block. With `tls`, they use HTTPS and STARTTLS."""
    microsoft = Microsoft()

    class TokenHandler(BaseHTTPRequestHandler):
        def do_POST(self):
            form = dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
            with suppress(OSError):
                self.wfile.write(microsoft.issue(form))
                while microsoft.answers_without_end:
                    self.wfile.write(b"HTTP/1.1 100 Continue\r\n\r\n")

    with HTTPServer(("127.0.0.1", 0), TokenHandler) as token_server:
        microsoft.token_url = f"http://127.0.0.1:{token_server.server_port}/token"
        if tls:
            token_server.socket = tls.wrap_socket(token_server.socket, server_side=True)
            microsoft.token_url = f"https://localhost:{token_server.server_port}/token"
        threading.Thread(target=token_server.serve_forever, args=[0.01]).start()
        mail_server = MailServer(microsoft)
        mail_server.SMTP_kwargs |= {"auth_require_tls": bool(tls), "tls_context": tls}
        mail_server.start()
        microsoft.smtp_port = mail_server.port
        try:
            yield microsoft
        finally:
            microsoft.answers_without_end = False
            mail_server.stop(no_assert=True)
            token_server.shutdown()
