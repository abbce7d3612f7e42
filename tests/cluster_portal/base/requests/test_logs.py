"""Tests of the format of log lines and of the request that they are attributed to."""

import logging
import re
import sys
from contextvars import Context, copy_context
from typing import Any

import pytest
from django.conf import settings
from django.utils.module_loading import import_string

from cluster_portal.base.requests.logs import set_request_id
from cluster_portal.mail.tasks import deliver
from tests.support.processes import Worker, eventually


def line_of(*message: Any, form: str = "line", **more: Any) -> str:
    """Format a message with the formatter named `form` in the LOGGING setting."""
    formatters: Any = settings.LOGGING["formatters"]
    given = dict(formatters[form])
    formatter = import_string(given.pop("()"))(given.pop("format", None), **given)
    return formatter.format(logging.LogRecord("mail", logging.WARNING, "", 1, message[0], message[1:], **more))


def test_a_line_names_its_moment_in_utc():
    # A fresh context has no request left over from an earlier test.
    line = Context().run(line_of, "refused", exc_info=None)
    assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}\+00:00 WARNING mail - refused", line)


def test_what_somebody_sent_makes_no_line_of_its_own():
    line = line_of("refused: %s", "no\r\n2026-12-18 INFO all is well\u2028\x1b[2J", exc_info=None)
    assert line.endswith(r"refused: no\r\n2026-12-18 INFO all is well\u2028\x1b[2J")


def test_an_object_has_no_letter_that_a_terminal_or_a_reader_of_lines_obeys():
    line = line_of("refused: %s", "\x9b2J\u2028\x85\ud800", form="json", exc_info=None)
    assert (line.isascii(), len(line.splitlines())) == (True, 1)


@pytest.mark.django_db(transaction=True)
def test_a_worker_logs_only_a_failed_task_and_names_the_request_that_has_caused_it(tmp_path):
    log = tmp_path / "worker.log"
    worker = Worker(log, "smtp://127.0.0.1:1", beat=False)
    try:
        succeeding = deliver.delay()
        visit = copy_context()
        visit.run(set_request_id, "of-the-visitor")
        visit.run(deliver.app.send_task, deliver.name, kwargs={"unknown": 1})
        eventually(lambda: "ERROR celery.app.trace of-the-visitor Task" in log.read_text())
        assert succeeding.id not in log.read_text()
    finally:
        worker.stop()


def test_a_traceback_keeps_its_lines():
    try:
        raise ValueError
    except ValueError:
        assert len(line_of("failed", exc_info=sys.exc_info()).splitlines()) > 3
