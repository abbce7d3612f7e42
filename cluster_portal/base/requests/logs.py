"""Log formatters and filters, and the request ID that every log line includes."""

import json
import logging
import re
import secrets
from contextvars import ContextVar
from datetime import UTC, datetime

CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028\u2029]")
WELL_FORMED = re.compile(r"[\w.-]{8,64}", re.ASCII)
request_id: ContextVar[str] = ContextVar("request_id", default="-")


def set_request_id(given: str | None = None) -> str:
    """Set and return the request ID for the following log lines of this thread.

    `given` is used if it is well-formed, which lets a task log under the ID of the request that caused it. Otherwise a
    random ID is generated.
    """
    if not given or not WELL_FORMED.fullmatch(given):
        given = secrets.token_hex(16)
    request_id.set(given)
    return given


class ShortRefusals(logging.Filter):
    """Remove the traceback from log records with a status code below 500. Only server errors need one."""

    def filter(self, record: logging.LogRecord) -> bool:
        if getattr(record, "status_code", 500) < 500:
            record.exc_info = None
        return True


class LineFormatter(logging.Formatter):
    """A formatter that uses UTC and escapes control characters, so that user input cannot forge a log entry."""

    def formatTime(self, record: logging.LogRecord, datefmt: str | None = None) -> str:
        """Return the record's time in UTC, in ISO format with milliseconds. `datefmt` is ignored."""
        return datetime.fromtimestamp(record.created, UTC).isoformat(timespec="milliseconds")

    def format(self, record: logging.LogRecord) -> str:
        record.request_id = request_id.get()
        return super().format(record)

    def formatMessage(self, record: logging.LogRecord) -> str:
        """Escape the control characters in the log message, so that user input cannot forge a log line."""
        record.message = CONTROL.sub(lambda found: found[0].encode("unicode_escape").decode(), record.message)
        return super().formatMessage(record)


class JsonFormatter(LineFormatter):
    """A formatter that writes one JSON object per line, including any traceback."""

    def format(self, record: logging.LogRecord) -> str:
        entry = {
            "time": self.formatTime(record),
            "level": record.levelname,
            "logger": record.name,
            "request_id": request_id.get(),
            "message": record.getMessage(),
        }
        if record.exc_info or record.exc_text:
            entry["traceback"] = record.exc_text or self.formatException(record.exc_info or (None, None, None))
        return json.dumps(entry)
