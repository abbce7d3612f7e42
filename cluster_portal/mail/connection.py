"""SMTP connections that log in with a password or a token, and report the server's own reason for a refusal.

The installer uses this module too, before Django has any settings.
"""

import smtplib
import ssl
from base64 import b64encode
from ipaddress import ip_address

from cluster_portal.mail.oauth import LOOPBACK, TokenRefused

CERTIFICATE_ADVICE = (
    "have the mail server’s certificate corrected; a private authority’s own certificate needs the extension keyUsage,"
    " and must be added with “update-ca-certificates”"
)


class MailConnection(smtplib.SMTP):
    """An SMTP connection whose log-in errors have the server's first error reply, without the credentials."""

    _host: str
    _refusal: tuple[int, bytes] | None = None

    def getreply(self) -> tuple[int, bytes]:
        """Return the SMTP server's next reply, and remember the first error reply so that `login` can report it."""
        code, answer = super().getreply()
        if code >= 400 and self._refusal is None:
            self._refusal = (code, answer)
        return code, answer

    def login(self, user: str, password: str, *, initial_response_ok: bool = True) -> tuple[int, bytes]:
        """Log in with a password. On failure, raise SMTPAuthenticationError with the server's first error reply.

        smtplib tries one authentication method after another and reports only the last failure, but many servers
        explain their refusal once and then disconnect.
        """
        self.ehlo_or_helo_if_needed()
        self._refusal = None
        try:
            return super().login(user, password, initial_response_ok=initial_response_ok)
        except OSError:
            if self._refusal is None:
                raise
            code, answer = self._refusal
            answer = _mask_secrets_in_reply(answer, f"\0{user}\0{password}", password)
            raise smtplib.SMTPAuthenticationError(code, answer) from None

    def login_with_token(self, mailbox: str, token: str) -> None:
        """Log in with XOAUTH2. Raise TokenRefused if the server refuses for good, or else another SMTPException."""
        if not isinstance(self.sock, ssl.SSLSocket) and self._host not in LOOPBACK:
            raise smtplib.SMTPNotSupportedError("A token is not sent over an unencrypted connection.")
        self.ehlo_or_helo_if_needed()
        if "XOAUTH2" not in self.esmtp_features.get("auth", "").upper().split():
            raise smtplib.SMTPNotSupportedError("The server offers no log-in with a token (XOAUTH2).")
        credentials = f"user={mailbox}\x01auth=Bearer {token}\x01\x01"
        code, answer = self.docmd("AUTH", f"XOAUTH2 {b64encode(credentials.encode()).decode()}")
        if code == 334:
            # This challenge announces a refusal. The server sends its error reply after an empty line.
            code, answer = self.docmd("")
        if code == 235:
            return
        answer = _mask_secrets_in_reply(answer, credentials, token)
        if code >= 500:
            raise TokenRefused(code, answer.decode(errors="replace"))
        raise smtplib.SMTPResponseException(code, answer)


class SslMailConnection(MailConnection, smtplib.SMTP_SSL):
    """A `MailConnection` that uses TLS from the start."""


def ehlo_hostname(host: str) -> str:
    """Return the portal's host as EHLO needs it: a domain in ASCII, or an IP address in brackets (RFC 5321, 4.1.3)."""
    try:
        address = ip_address(host)
    except ValueError:
        return host.rstrip(".").encode("idna").decode()
    if address.version == 6:
        return f"[IPv6:{address}]"
    return f"[{address}]"


def _mask_secrets_in_reply(answer: bytes, *secrets: str) -> bytes:
    """Return the server's reply on one line and without the secrets, which some servers quote as text or in Base64."""
    for secret in secrets:
        answer = answer.replace(b64encode(secret.encode()), b"***").replace(secret.encode(), b"***")
    return b" ".join(answer.split())
