"""What a line of the log looks like, and to which request it belongs."""

import json
import logging
import re
import secrets
from contextvars import ContextVar
from datetime import UTC, datetime

CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028\u2029]")
WELL_FORMED = re.compile(r"[\w.-]{8,64}", re.ASCII)
request_id: ContextVar[str] = ContextVar("request_id", default="-")


def begin_request(given: str | None = None) -> str:
    """What this thread logs from now on is of one request, or of the task that it has caused; returns its id: the one
    that was given, if it is well-formed.
    """
    known = given if given and WELL_FORMED.fullmatch(given) else secrets.token_hex(16)
    request_id.set(known)
    return known


class ShortRefusals(logging.Filter):
    """What a visitor is refused is a line in the log; only a fault of ours comes with its traceback."""

    def filter(self, record: logging.LogRecord) -> bool:
        if getattr(record, "status_code", 500) < 500:
            record.exc_info = None
        return True


class LineFormatter(logging.Formatter):
    """The time in UTC, and a message that is one line: what somebody sent cannot look like an entry of its own."""

    def formatTime(self, record: logging.LogRecord, datefmt: str | None = None) -> str:
        return datetime.fromtimestamp(record.created, UTC).isoformat(timespec="milliseconds")

    def format(self, record: logging.LogRecord) -> str:
        record.request_id = request_id.get()
        return super().format(record)

    def formatMessage(self, record: logging.LogRecord) -> str:
        record.message = CONTROL.sub(lambda found: found[0].encode("unicode_escape").decode(), record.message)
        return super().formatMessage(record)


class JsonFormatter(LineFormatter):
    """The same for programs: one JSON object a line, with the traceback in it."""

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
