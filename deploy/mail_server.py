"""SMTP connections that report a refused log-in with the server's own reason.

`cluster_portal/mail/backend.py` does the same for the portal and explains why. The code is repeated here because the
installer runs without Django.
"""

import smtplib
from base64 import b64encode


class Connection(smtplib.SMTP):
    """An SMTP connection whose `login` raises the server's first refusal, even if the server then hangs up."""

    _refusal: tuple[int, bytes] | None = None

    def getreply(self) -> tuple[int, bytes]:
        """Read the SMTP server's next reply, and remember the first error reply so that `login` can report it."""
        code, answer = super().getreply()
        if code >= 400 and self._refusal is None:
            self._refusal = (code, answer)
        return code, answer

    def login(self, user: str, password: str, *, initial_response_ok: bool = True) -> tuple[int, bytes]:
        """Log in to the SMTP server. If it refuses, raise SMTPAuthenticationError with its first error reply.

        The password is masked in that reply.
        """
        self.ehlo_or_helo_if_needed()
        self._refusal = None
        try:
            return super().login(user, password, initial_response_ok=initial_response_ok)
        except OSError:
            if self._refusal is None:
                raise
            code, answer = self._refusal
            raise smtplib.SMTPAuthenticationError(code, _without_password(answer, user, password)) from None


class SslConnection(Connection, smtplib.SMTP_SSL):
    """A `Connection` that uses TLS from the start."""


def _without_password(answer: bytes, user: str, password: str) -> bytes:
    """Mask the password in a server's reply. Some servers quote it, in plain text or in Base64."""
    for secret in (b64encode(f"\0{user}\0{password}".encode()), b64encode(password.encode()), password.encode()):
        answer = answer.replace(secret, b"***")
    return b" ".join(answer.split())
