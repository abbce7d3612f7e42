"""The tokens of links in emails are keys, so nothing that is kept of a request holds them: no log, history or error
report.
"""

import logging
import re
from typing import Any

# The address as it is, and as part of another one, in which its slashes may be encoded several times; people also
# double them
SLASH = "(?:/|%(?:25)*2F)"
TOKEN = re.compile(
    rf"({SLASH}(?:nuoroda|link|leave|prenumerata|subscribe|confirm-email|reset{SLASH}key|atsaukti-pakeitima|stop-change|"
    rf"atkurti-prisijungima|reset-second-factor|kvietimas|invitation|patvirtinti-duomenis|confirm-data){SLASH}+)"
    rf"(?:(?!{SLASH})[^?&#\s\"'<>])+",
    re.IGNORECASE,
)


def masked(text: str) -> str:
    """The text with "***" in place of every token that an address in it holds."""
    return TOKEN.sub(r"\1***", text)


class TokenFilter(logging.Filter):
    """Masks what a handler writes, tracebacks included."""

    def filter(self, record: logging.LogRecord) -> bool:
        record.msg, record.args = masked(record.getMessage()), None
        if record.exc_info and not record.exc_text:
            record.exc_text = masked(logging.Formatter().formatException(record.exc_info))
        return True


def masked_event(event: Any, _hint: Any = None) -> Any:
    """An error report for Sentry (its `before_send`), all the texts in it masked."""
    if isinstance(event, str):
        return masked(event)
    if isinstance(event, dict):
        return {name: masked_event(value) for name, value in event.items()}
    if isinstance(event, list | tuple):
        return [masked_event(value) for value in event]
    return event
