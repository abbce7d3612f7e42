"""Masking of the secret tokens of emailed links, so that they reach no log, history table or error report."""

import logging
import re
from typing import Any

# A URL may be nested in another one, with its slashes percent-encoded several times. Users also double slashes.
SLASH = "(?:/|%(?:25)*2F)"
TOKEN = re.compile(
    rf"({SLASH}(?:nuoroda|link|leave|prenumerata|subscribe|confirm-email|reset{SLASH}key|atsaukti-pakeitima|stop-change|"
    rf"atkurti-prisijungima|reset-second-factor|kvietimas|invitation|patvirtinti-duomenis|confirm-data){SLASH}+)"
    rf"(?:(?!{SLASH})[^?&#\s\"'<>])+",
    re.IGNORECASE,
)


def mask_link_tokens(text: str) -> str:
    """Return the text with the token of every emailed link in it replaced by "***"."""
    return TOKEN.sub(r"\1***", text)


class TokenFilter(logging.Filter):
    """A logging filter that masks tokens in messages and tracebacks."""

    def filter(self, record: logging.LogRecord) -> bool:
        """Mask the secret tokens of emailed links in the log record's message and traceback. No record is dropped."""
        record.msg = mask_link_tokens(record.getMessage())
        record.args = None
        if record.exc_info and not record.exc_text:
            record.exc_text = mask_link_tokens(logging.Formatter().formatException(record.exc_info))
        return True


def mask_sentry_event(event: Any, _hint: Any = None) -> Any:
    """Return a Sentry event with the secret tokens of emailed links masked. This is the `before_send` hook."""
    if isinstance(event, str):
        return mask_link_tokens(event)
    if isinstance(event, dict):
        return {name: mask_sentry_event(value) for name, value in event.items()}
    if isinstance(event, list | tuple):
        return [mask_sentry_event(value) for value in event]
    return event
