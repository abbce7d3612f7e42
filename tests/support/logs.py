"""Check that no log of the tests, or of the processes they start, contains a token from an emailed link."""

import re
from collections.abc import Iterable, Iterator
from functools import cache
from logging.config import dictConfig
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

from django.conf import settings
from django.urls import Resolver404, resolve
from django.utils import translation

from cluster_portal.base.requests.masking import mask_link_tokens

ADDRESS = re.compile(r"https?://[^\s\"'<>]+")
WORD = re.compile(r"[\w.:=-]+")
emailed: set[str] = set()  # This collects the tokens of all links in this process's emails.


def remember(text: str) -> None:
    """Add the tokens of the links in an email's text to `emailed`.

    The tokens are found through the URLconf, so that the check does not depend on the patterns that mask them.
    """
    for address in ADDRESS.findall(text):
        emailed.update(tokens_in(urlsplit(address).path))


@cache  # Each email is scanned when it is written and when it is read, and most links occur in many emails.
def tokens_in(path: str) -> frozenset[str]:
    """Return the secret URL arguments in a path of the portal."""
    from cluster_portal.base.requests.middleware import SECRETS  # This import needs Django to be set up.

    with translation.override("en" if path.startswith("/en/") else "lt"):
        try:
            parts = resolve(path).kwargs
        except Resolver404:
            return frozenset()
    return frozenset(str(value) for name, value in parts.items() if name in SECRETS)


def remember_content(instance: Any, **_signal: Any) -> None:
    """Remember the tokens of an outbox email whenever its content is created or loaded (`post_init`)."""
    remember(vars(instance).get("text", ""))


def write_to(log: Path) -> None:
    """Send this process's log to the file `log`, through the same handler and filters as on a server."""
    configuration: Any = settings.LOGGING
    configuration["handlers"]["console"]["stream"] = log.open("a")
    dictConfig(configuration)


def leaks(folders: Iterable[Path], tokens: set[str]) -> Iterator[str]:
    """Yield each log line that contains one of `tokens` or a URL with an unmasked token."""
    for log in sorted({log for folder in folders for log in folder.rglob("*.log")}):
        for number, line in enumerate(log.read_text(errors="replace").splitlines(), 1):
            words = {word.strip(".:=-") for word in WORD.findall(unquote(unquote(line)))}
            if mask_link_tokens(line) != line or not tokens.isdisjoint(words):
                yield f"{log}:{number}: {line[:300]}"
