"""Whether the portal and its visitor are on the same machine, and what a trial may do only there."""

from urllib.parse import urlsplit

from django.conf import settings
from django.http import HttpRequest

LOCAL_HOSTS = ("localhost", "127.0.0.1", "::1")
# The empty string is the REMOTE_ADDR of a connection through a Unix socket.
LOCAL_IP_ADDRESSES = {"127.0.0.1", "::1", ""}
# A request with one of these headers has come through a proxy, so it is not local even if the proxy is.
PROXY_HEADERS = {
    "HTTP_FORWARDED",
    "HTTP_VIA",
    "HTTP_X_FORWARDED_FOR",
    "HTTP_X_FORWARDED_HOST",
    "HTTP_X_FORWARDED_PROTO",
    "HTTP_X_REAL_IP",
}


def is_local_site() -> bool:
    """Return whether SITE_URL points to localhost, as it does for a developer, a demo or a trial."""
    return urlsplit(settings.SITE_URL).hostname in LOCAL_HOSTS


def is_local_request(request: HttpRequest) -> bool:
    """Return whether the request comes directly from this machine, and not through a proxy."""
    return request.META["REMOTE_ADDR"] in LOCAL_IP_ADDRESSES and PROXY_HEADERS.isdisjoint(request.META)


def is_local_trial() -> bool:
    """Return whether this is a trial that has not been given a public URL."""
    return settings.TRIAL and is_local_site()


def is_trial_without_email() -> bool:
    """Return whether this is a local trial whose emails do not leave, so that nobody else takes part in it."""
    return is_local_trial() and not settings.EMAIL_URL


def has_mailbox() -> bool:
    """Return whether the portal shows its emails at /demo/mail/."""
    return settings.DEMO or is_trial_without_email()


def may_open_mailbox(request: HttpRequest) -> bool:
    """Return whether the visitor may read /demo/mail/. In a trial it holds the log-in codes of real people."""
    if settings.DEMO:
        return True
    # Another website could point its own name at 127.0.0.1, and read the page through the coordinator's browser.
    is_local_host = urlsplit(f"//{request.get_host()}").hostname in LOCAL_HOSTS
    return has_mailbox() and is_local_request(request) and is_local_host
