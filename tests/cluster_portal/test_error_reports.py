"""Tests of what Sentry is told of an error. Sentry patches Django for good, so it runs in a process of its own."""

import json
import os
import subprocess
import sys

import pytest
from django.db import connection

from tests.support.paths import ROOT

PRIVATE = "ona.jonaite@example.org"
SINK = """
import json
import logging
import sys
import sentry_sdk
from django.conf import settings
from django.core.wsgi import get_wsgi_application

settings.MIDDLEWARE = ["allauth.account.middleware.AccountMiddleware"]
settings.DATABASES["default"]["NAME"] = sys.argv[1]
application = get_wsgi_application()
sentry_sdk.get_client().transport.capture_envelope = lambda envelope: print(json.dumps(envelope.get_event()))
private = sys.argv[2]
"""
FAILING_REQUESTS = """
from django.http import HttpResponse
from django.test import RequestFactory
from django.urls import path

def fail(request):
    typed = request.POST["text"]
    raise RuntimeError("The view has failed.")

def handler500(request):
    return HttpResponse(status=500)

handler400 = lambda request, exception: HttpResponse(status=400)
urlpatterns = [path("failing/", fail)]
settings.ROOT_URLCONF = "__main__"
headers = dict.fromkeys(["X-Forwarded-For", "X-Real-IP", "Referer"], private) | {"Cookie": f"draft={private}"}
for text in (private, "x" * settings.DATA_UPLOAD_MAX_MEMORY_SIZE):
    request = RequestFactory().post(f"/failing/?email={private}", {"text": text}, headers=headers, REMOTE_ADDR=private)
    application(request.environ, lambda *response: None)
"""
FAILING_JOBS = """
import subprocess
from django.db import connection
from cluster_portal.base.requests.logs import set_request_id
from cluster_portal.celery import app

@app.task
def convert(text):
    subprocess.run(["true", text])
    try:
        int(text)
    except ValueError as error:
        raise ExceptionGroup(text, [KeyError(text)]) from error

logger = logging.getLogger("members")
set_request_id("request-12")
logger.warning("log-in from %s", private)
logger.error("The email to %s has failed.", private, extra={"to": private})
logging.getLogger("django.security.SuspiciousFileOperation").error(f"Could not derive file name from {private}")
cursor = connection.cursor()
cursor.execute("CREATE TEMPORARY TABLE people (email text CONSTRAINT is_empty CHECK (email = ''))")
for query in ("INSERT INTO people VALUES (%s)", "SELECT %s::integer"):
    try:
        cursor.execute(query, [private])
    except Exception:
        logger.exception("The query has failed.")
convert.apply([private])
raise KeyboardInterrupt
"""


def reports_of(script: str, folder) -> list[dict]:
    """Run the script with an address as its argument, and return the reports, in none of which that address is."""
    file = folder / "failing.py"
    file.write_text(SINK + script)
    environment = {**os.environ, "SENTRY_DSN": "http://key@127.0.0.1:1/1", "PYTHONPATH": str(ROOT)}
    command = [sys.executable, file, connection.settings_dict["NAME"], PRIVATE]
    run = subprocess.run(command, env=environment, cwd=ROOT, capture_output=True, text=True)
    reports = [json.loads(line) for line in run.stdout.splitlines() if '"event_id"' in line]
    assert reports, run.stderr
    assert "jonaite" not in str(reports)
    return reports


def errors_in(report: dict) -> dict[str, str]:
    return {error["type"]: error["value"] for error in report["exception"]["values"]}


def test_a_report_has_the_error_but_not_who_met_it_or_what_they_typed(tmp_path):
    failed, oversized = reports_of(FAILING_REQUESTS, tmp_path)
    assert errors_in(failed) == {"RuntimeError": "The view has failed."}
    assert failed["request"]["url"].endswith("/failing/")
    assert oversized["logger"] == "django.security.RequestDataTooBig"


@pytest.mark.django_db
def test_a_report_quotes_no_value_from_the_log_the_database_a_task_or_the_command_line(tmp_path):
    logged, _refused, violated, mistyped, task, interrupted = reports_of(FAILING_JOBS, tmp_path)
    assert logged["logentry"] == {"message": "The email to %s has failed."}
    assert logged["tags"]["request_id"] == "request-12"
    assert errors_in(violated)["IntegrityError"].endswith('violates check constraint "is_empty"')
    assert errors_in(mistyped)["DataError"].startswith("invalid input syntax for type integer")
    assert errors_in(task).keys() == {"ValueError", "KeyError", "ExceptionGroup"}
    assert "KeyboardInterrupt" in errors_in(interrupted)
