"""Keeps the secret tokens of emailed links out of logs and history tables, and personal data out of error reports."""

import logging
import re
from typing import TYPE_CHECKING, Any

from cluster_portal.base.requests.logs import request_id

if TYPE_CHECKING:
    from sentry_sdk.types import Event, Hint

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
        # An error report takes the message without its values.
        vars(record).setdefault("template", record.msg)
        record.msg = mask_link_tokens(record.getMessage())
        record.args = None
        if record.exc_info and not record.exc_text:
            record.exc_text = mask_link_tokens(logging.Formatter().formatException(record.exc_info))
        return True


def clean_error_report(event: Event, hint: Hint) -> Event:
    """Return a Sentry event without the values that the code worked on. This is the `before_send` hook.

    The request's ID leads to the whole message in the server's log.
    """
    event.pop("extra", None)
    event.pop("breadcrumbs", None)
    event.setdefault("tags", {})["request_id"] = request_id.get()
    if record := hint.get("log_record"):
        template = getattr(record, "template", record.msg)
        # Django writes what it has refused into the template itself.
        if record.name.startswith("django.security") or not isinstance(template, str):
            template = record.name
        event["logentry"] = {"message": template}
    for error in event.get("exception", {}).get("values", []):
        message = error.get("value", "").partition("\n")[0]
        if error.get("module") != "django.db.utils":
            # Any message may quote a value, unless it stands word for word in the source that the report shows.
            if message not in str(error.get("stacktrace")):
                message = ""
        elif error["type"] != "IntegrityError":
            # A violation's first line quotes only the constraint, but that of another database error may quote a value.
            message = message.partition('"')[0]
        error["value"] = message
    return mask_sentry_event(event)


def mask_sentry_event(event: Any) -> Any:
    """Return a Sentry event with the secret tokens of emailed links masked."""
    if isinstance(event, str):
        return mask_link_tokens(event)
    if isinstance(event, dict):
        return {name: mask_sentry_event(value) for name, value in event.items()}
    if isinstance(event, list | tuple):
        return [mask_sentry_event(value) for value in event]
    return event
