"""The SMTP backend, which logs in with the password in EMAIL_URL or, for Microsoft 365, with a token."""

import smtplib
import time
from dataclasses import dataclass
from functools import cache
from typing import cast
from urllib.parse import urlsplit

from django.conf import settings
from django.core.mail import mailers
from django.core.mail.backends import smtp

from cluster_portal.mail.connection import MailConnection, SslMailConnection, ehlo_hostname
from cluster_portal.mail.oauth import AccessToken, OAuthClient, TokenError, TokenRefused

# Every new email starts a delivery run, even during an outage. To spare the token server, a process does not ask it
# again for this long after a failure. The shortest pause of an outage is longer (see `outages.py`).
TOKEN_RETRY_SECONDS = 10.0


@dataclass
class TokenCache:
    """A process's latest token and its latest failure to log in. A token is never stored anywhere else."""

    token: AccessToken | None = None
    failure: str = ""
    rests_until: float = 0.0


@cache
def token_cache(client: OAuthClient) -> TokenCache:
    """Return this process's cache for the client's token."""
    return TokenCache()


def oauth_client() -> OAuthClient | None:
    """Return the application that the settings describe, or None if the portal logs in with a password."""
    if not settings.EMAIL_OAUTH_CLIENT_ID:
        return None
    return OAuthClient(
        tenant=settings.EMAIL_OAUTH_TENANT,
        client_id=settings.EMAIL_OAUTH_CLIENT_ID,
        secret=settings.EMAIL_OAUTH_CLIENT_SECRET,
        url=settings.EMAIL_OAUTH_TOKEN_URL,
    )


class _SiteConnection(MailConnection):
    """A connection that greets with the host of SITE_URL. Django uses the machine's name, which relays may refuse."""

    def ehlo_or_helo_if_needed(self) -> None:
        """Greet the server unless that is done. smtplib calls this before STARTTLS, a log-in and an email."""
        self.local_hostname = ehlo_hostname(urlsplit(settings.SITE_URL).hostname or "localhost")
        super().ehlo_or_helo_if_needed()


class _SslSiteConnection(_SiteConnection, SslMailConnection):
    """A `_SiteConnection` that uses TLS from the start."""


class EmailBackend(smtp.EmailBackend):
    """Django's SMTP backend, with XOAUTH2 and with the server's own reason for a failed log-in."""

    @property
    def connection_class(self) -> type[smtplib.SMTP]:
        if self.use_ssl:
            return _SslSiteConnection
        return _SiteConnection

    def open(self) -> bool | None:
        """Connect and log in unless the connection is open, and return whether it was opened."""
        client = oauth_client()
        if client is None or self.connection:
            return super().open()
        # Django would log in with a password that was left in EMAIL_URL.
        self.password = ""
        try:
            self._open_with_oauth(client)
        except OSError:
            if not self.fail_silently:
                raise
            return None
        return True

    def _open_with_oauth(self, client: OAuthClient) -> None:
        """Log in with the cached token, or with a new one if that is about to expire or the server refuses it."""
        cached = token_cache(client)
        if time.monotonic() < cached.rests_until:
            raise TokenError(cached.failure)
        if cached.token and time.monotonic() < cached.token.usable_until:
            try:
                self._open_with_token(cached.token)
                return
            except TokenRefused as refusal:
                # The token may have been revoked, or issued before the application got its permission.
                if refusal.code != 535:
                    raise
        try:
            cached.token = client.fetch_token()
            self._open_with_token(cached.token)
        except TokenError as error:
            cached.failure = str(error)
            cached.rests_until = time.monotonic() + TOKEN_RETRY_SECONDS
            raise

    def _open_with_token(self, token: AccessToken) -> None:
        """Connect and log in with the token. On failure, leave no connection open."""
        if not super().open():
            raise smtplib.SMTPServerDisconnected("not connected")
        connection = cast(MailConnection, self.connection)
        try:
            connection.login_with_token(self.username, token.value)
        except OSError:
            connection.close()
            self.connection = None
            raise


def create_mailer() -> EmailBackend:
    """Return a new backend for the server in EMAIL_URL. It is not connected yet."""
    return cast(EmailBackend, mailers.default)
