"""What the tests have logged, all processes that they started included, and whether a link from an email could be taken
from there.
"""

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

from cluster_portal.base.requests.masking import masked

ADDRESS = re.compile(r"https?://[^\s\"'<>]+")
WORD = re.compile(r"[\w.:=-]+")
emailed: set[str] = set()  # the tokens of all links in this process's emails


def remember(text: str) -> None:
    """Note the tokens of the links in an email. The addresses of the portal tell them, not the patterns
    that mask them.
    """
    for address in ADDRESS.findall(text):
        emailed.update(tokens_in(urlsplit(address).path))


@cache  # each text is looked at when it is written and when it is read, and most links are in many
def tokens_in(path: str) -> frozenset[str]:
    """The tokens in a path of the portal."""
    from cluster_portal.base.requests.middleware import SECRETS  # Django is there by now

    with translation.override("en" if path.startswith("/en/") else "lt"):
        try:
            parts = resolve(path).kwargs
        except Resolver404:
            return frozenset()
    return frozenset(str(value) for name, value in parts.items() if name in SECRETS)


def remember_content(instance: Any, **_signal: Any) -> None:
    """The same for each text of the outbox that is written or read."""
    remember(vars(instance).get("text", ""))


def write_to(log: Path) -> None:
    """Let this process log into a file as a server does: by the same handler, with its filters."""
    configuration: Any = settings.LOGGING
    configuration["handlers"]["console"]["stream"] = log.open("a")
    dictConfig(configuration)


def leaks(folders: Iterable[Path], tokens: set[str]) -> Iterator[str]:
    """Every line of a log with one of the tokens, or with an address whose token is not masked."""
    for log in sorted({log for folder in folders for log in folder.rglob("*.log")}):
        for number, line in enumerate(log.read_text(errors="replace").splitlines(), 1):
            words = {word.strip(".:=-") for word in WORD.findall(unquote(unquote(line)))}
            if masked(line) != line or not tokens.isdisjoint(words):
                yield f"{log}:{number}: {line[:300]}"
