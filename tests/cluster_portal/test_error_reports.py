"""Tests of what Sentry is told of an error. Sentry patches Django for good, so it runs in a process of its own."""

import os
import subprocess
import sys

from tests.support.paths import ROOT

FAILING_REQUEST = """
import logging
import sys
import sentry_sdk
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.test import RequestFactory
from django.urls import path

def fail(request):
    typed = request.POST["text"]
    raise RuntimeError("The view has failed.")

def handler500(request):
    return HttpResponse(status=500)

urlpatterns = [path("failing/", fail)]
settings.ROOT_URLCONF = "__main__"
settings.MIDDLEWARE = ["allauth.account.middleware.AccountMiddleware"]
sentry_sdk.get_client().transport.capture_envelope = lambda envelope: print(envelope.serialize())
private = sys.stdin.read()
headers = dict.fromkeys(["X-Forwarded-For", "X-Real-IP", "Referer"], private) | {"Cookie": f"draft={private}"}
request = RequestFactory().post(f"/failing/?q={private}", {"text": private}, headers=headers, REMOTE_ADDR=private)
get_wsgi_application()(request.environ, lambda *response: None)
logging.getLogger("members").warning("log-in from %s", private)
logging.getLogger("members").error("A task has failed.")
"""


def test_a_report_has_the_error_but_not_who_met_it_or_what_they_typed():
    private = "192.0.2.77"
    environment = {**os.environ, "SENTRY_DSN": "http://key@127.0.0.1:1/1"}
    command = [sys.executable, "-c", FAILING_REQUEST]
    run = subprocess.run(command, input=private, env=environment, cwd=ROOT, capture_output=True, text=True)
    reports = [line for line in run.stdout.splitlines() if '"event_id"' in line]
    assert run.returncode == 0, run.stderr
    assert "The view has failed." in reports[0]
    assert "/failing/" in reports[0]
    assert "A task has failed." in reports[-1]
    assert private not in "".join(reports)
