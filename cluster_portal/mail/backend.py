"""An SMTP backend that reports the server's own reason for a failed log-in.

smtplib tries one authentication method after another and reports only the last failure, but many servers explain their
refusal once and then disconnect. `deploy/mail_server.py` does the same for the installer, which runs without Django.
"""

import smtplib
from base64 import b64encode

from django.core.mail.backends import smtp


class _Connection(smtplib.SMTP):
    """An SMTP connection whose `login` raises the server's first error reply instead of its last."""

    _refusal: tuple[int, bytes] | None = None

    def getreply(self) -> tuple[int, bytes]:
        """Return the SMTP server's next reply, and remember the first error reply so that `login` can report it."""
        code, answer = super().getreply()
        if code >= 400 and self._refusal is None:
            self._refusal = (code, answer)
        return code, answer

    def login(self, user: str, password: str, *, initial_response_ok: bool = True) -> tuple[int, bytes]:
        """Log in to the SMTP server. On failure, raise SMTPAuthenticationError with the server's first error reply.

        smtplib would report only the last one, which often lacks the reason. The password is masked in the reply.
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


class _SslConnection(_Connection, smtplib.SMTP_SSL):
    """A `_Connection` over implicit TLS."""


def _without_password(answer: bytes, user: str, password: str) -> bytes:
    """Return the server's reply on one line with the password masked.

    Some servers quote the credentials that they were sent, in plain text or in Base64.
    """
    for secret in (b64encode(f"\0{user}\0{password}".encode()), b64encode(password.encode()), password.encode()):
        answer = answer.replace(secret, b"***")
    return b" ".join(answer.split())


class EmailBackend(smtp.EmailBackend):
    """Django's SMTP backend, with connections that report the server's own reason for a failed log-in."""

    @property
    def connection_class(self) -> type[smtplib.SMTP]:
        """Return the SMTP connection class, plain or TLS, that reports the server's reason for a failed log-in."""
        if self.use_ssl:
            return _SslConnection
        return _Connection
