"""Fetches the token with which the portal logs in to Microsoft 365 (OAuth 2.0 client credentials, RFC 6749, 4.4).

The token is kept only in memory, so that no backup holds one.
"""

import json
import re
import smtplib
import socket
import ssl
import threading
import time
from contextlib import closing, suppress
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from urllib.parse import quote_plus, urlencode, urlsplit

MICROSOFT_URL = "https://login.microsoftonline.com/{tenant}/oauth2/v2.0/token"
SCOPE = "https://outlook.office365.com/.default"
# Only these hosts get a secret or a token without encryption.
LOOPBACK = ("localhost", "127.0.0.1")
# Connecting to each of the token server's IP addresses may take this long, and so may the whole answer.
TIMEOUT_SECONDS = 10.0
MAX_ANSWER_BYTES = 64 * 1024
MAX_ERROR_LENGTH = 400
# A token is used for this share of its lifetime, which at Microsoft is about an hour.
USED_SHARE_OF_LIFETIME = 0.9
DEFAULT_LIFETIME_SECONDS = 600
# The errors' texts begin with these words, by which `microsoft_errors.py` recognises them.
NOT_ISSUED = "No token from"
REFUSED = "The token was refused"


class TokenError(smtplib.SMTPException):
    """No token was issued, or the mail server refused it. The text contains neither the secret nor a token."""


class TokenRefused(TokenError):
    """The mail server refused a token with the SMTP status `code`."""

    def __init__(self, code: int, answer: str) -> None:
        self.code = code
        super().__init__(f"{REFUSED}: {code} {answer}")


@dataclass(frozen=True)
class AccessToken:
    """A bearer token, and the `time.monotonic()` until which it may be used."""

    value: str = field(repr=False)
    usable_until: float


@dataclass(frozen=True)
class OAuthClient:
    """The application as which the portal is registered at the token server. An empty `url` means Microsoft's."""

    tenant: str
    client_id: str
    secret: str = field(repr=False)
    url: str

    @property
    def token_url(self) -> str:
        return self.url or MICROSOFT_URL.format(tenant=self.tenant)

    def fetch_token(self) -> AccessToken:
        """Request a new token. Raise TokenError if the token server is out of reach, refuses or answers nonsense."""
        form = {
            "grant_type": "client_credentials",
            "client_id": self.client_id,
            "client_secret": self.secret,
            "scope": SCOPE,
        }
        asked_at = time.monotonic()
        try:
            status, body = _post(self.token_url, form)
        except (OSError, HTTPException, ValueError) as error:
            raise self._redacted_error(str(error)) from None
        answer = _parse_json_object(body)
        if status != 200:
            description = answer.get("error_description") or answer.get("error") or ""
            raise self._redacted_error(f"HTTP {status} {description}")
        token = answer.get("access_token")
        if not isinstance(token, str) or not re.fullmatch(r"[!-~]+", token):
            raise self._redacted_error("its answer contains none")
        lifetime = DEFAULT_LIFETIME_SECONDS
        if match := re.fullmatch(r"[0-9]{1,9}", str(answer.get("expires_in"))):
            lifetime = int(match[0])
        return AccessToken(token, asked_at + USED_SHARE_OF_LIFETIME * lifetime)

    def _redacted_error(self, reason: str) -> TokenError:
        """Return an error with the reason on one short line, and without the secret, which a server might quote."""
        for secret in (quote_plus(self.secret), self.secret):
            reason = reason.replace(secret, "***")
        # Microsoft appends identifiers that only its own support can use.
        words = reason.partition("Trace ID:")[0].split()
        line = " ".join(word for word in words if word.isprintable())
        return TokenError(f"{NOT_ISSUED} {urlsplit(self.token_url).netloc}: {line[:MAX_ERROR_LENGTH]}")


def _post(url: str, form: dict[str, str]) -> tuple[int, bytes]:
    """Post the form, and return the answer's status and body. A redirect is returned, and never followed."""
    parts = urlsplit(url)
    connection: HTTPConnection
    if parts.scheme == "https":
        connection = HTTPSConnection(parts.netloc, timeout=TIMEOUT_SECONDS, context=ssl.create_default_context())
    elif parts.hostname in LOOPBACK:
        connection = HTTPConnection(parts.netloc, timeout=TIMEOUT_SECONDS)
    else:
        raise ValueError("the secret is not sent over an unencrypted connection")
    with closing(connection):
        connection.request("POST", parts.path, urlencode(form), {"Content-Type": "application/x-www-form-urlencoded"})
        return _read_http_response(connection)


def _read_http_response(connection: HTTPConnection) -> tuple[int, bytes]:
    """Return the answer's status and body. Raise TimeoutError if it is too slow, and ValueError if it is too long."""
    # The socket's time-out applies to each read, so it would not stop a server that sends byte after byte.
    deadline = time.monotonic() + TIMEOUT_SECONDS
    timer = threading.Timer(TIMEOUT_SECONDS, _hang_up, [connection.sock])
    timer.start()
    try:
        with connection.getresponse() as response:
            body = response.read(MAX_ANSWER_BYTES + 1)
    finally:
        timer.cancel()
        if time.monotonic() >= deadline:
            raise TimeoutError(f"no answer within {TIMEOUT_SECONDS:g} s")
    if len(body) > MAX_ANSWER_BYTES:
        raise ValueError("its answer is too long")
    return response.status, body


def _hang_up(sock: socket.socket) -> None:
    """End the connection, so that a read which is waiting for it returns."""
    with suppress(OSError):
        sock.shutdown(socket.SHUT_RDWR)


def _parse_json_object(body: bytes) -> dict[str, object]:
    with suppress(ValueError, RecursionError):
        parsed = json.loads(body)
        if isinstance(parsed, dict):
            return parsed
    return {}
