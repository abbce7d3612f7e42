"""The client's IP address behind reverse proxies."""

from collections.abc import Mapping

from django.conf import settings


def read_client_ip(environ: Mapping[str, str]) -> str:
    """Return the client's IP address as the outermost trusted proxy saw it."""
    proxy_count = settings.ALLAUTH_TRUSTED_PROXY_COUNT
    if proxy_count <= 0:
        return environ["REMOTE_ADDR"]
    forwarded_for = environ.get("HTTP_X_FORWARDED_FOR", "").split(",")
    if len(forwarded_for) < proxy_count:
        # The request passed fewer proxies, so the client may have written any entry but the nearest proxy's.
        proxy_count = 1
    return forwarded_for[-proxy_count].strip() or environ["REMOTE_ADDR"]
