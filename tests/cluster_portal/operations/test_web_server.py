"""Tests of the portal's gunicorn configuration: metrics and logs."""

import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from django.db import connection, transaction

from cluster_portal.local_services.folder import ROOT
from tests.support.processes import eventually, web_server

THREADS = 2 * 4


def waiting() -> int:
    """Return the number of statements waiting for a table lock in this database, ignoring other tests' databases."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT count(DISTINCT pid) FROM pg_locks JOIN pg_database ON pg_database.oid = database"
            " WHERE NOT granted AND datname = current_database()"
        )
        return cursor.fetchone()[0]


@pytest.mark.django_db(transaction=True)
def test_all_processes_are_counted_and_logged_as_one(tmp_path):
    log = tmp_path / "web.log"
    environment: Any = {
        "LOG_FORMAT": "json",
        "TRUSTED_PROXY_COUNT": "1",
        "STATEMENT_TIMEOUT": "0",
        "TMPDIR": str(tmp_path),
    }
    with ThreadPoolExecutor(100) as visitors, web_server(log, **environment) as visit:
        with transaction.atomic(), connection.cursor() as cursor:
            cursor.execute("LOCK TABLE members_member")
            slow: list[Any] = []

            def all_are_busy() -> bool:
                """Send another slow request and return whether all threads are busy.

                It is not predictable which process accepts a request.
                """
                slow.append(visitors.submit(visit, "/nariai/?q=metalas"))
                return waiting() == THREADS

            eventually(all_are_busy)
        assert {visitor.result()[0] for visitor in slow} == {200}
        assert visit("/healthz", Host="10.0.0.7")[0] == 200

        figures = visit("/metrics")[1].decode()
        requests = 'django_http_requests_latency_seconds_by_view_method_count{method="GET",view="members:list"}'
        assert f"{requests} {len(slow)}.0" in figures

        visit("/nera-1/", **{"X-Request-ID": "of-the-proxy.1", "X-Forwarded-For": "10.9.9.9, 203.0.113.7"})
        visit("/nera-2/", **{"X-Request-ID": 'no id" INFO'})
    assert list(tmp_path.glob("portal-metrics-*")) == []
    lines = [json.loads(line) for line in log.read_text().splitlines()]  # gunicorn's own log lines are JSON too.
    first, second = ([line for line in lines if path in line["message"]] for path in ("/nera-1/", "/nera-2/"))
    assert {(line["logger"], line["request_id"]) for line in first} == {
        ("django.request", "of-the-proxy.1"),
        ("gunicorn.access", "of-the-proxy.1"),
    }
    assert first[-1]["message"].startswith('203.0.113.7 "GET /nera-1/ HTTP/1.1" 404 ')
    [request_id] = {line["request_id"] for line in second}
    assert len(request_id) == 32


def test_a_wrong_variable_stops_the_server_with_one_sentence():
    command = [sys.executable, "-m", "gunicorn", "cluster_portal.wsgi", "--config", "cluster_portal/gunicorn.conf.py"]
    ended = subprocess.run(command, cwd=ROOT, env={**os.environ, "MAIL_RATE": "-5"}, capture_output=True, text=True)
    sentence = "The portal does not start: MAIL_RATE must be a whole number (see .env.example).\n"
    assert (ended.returncode, ended.stdout, ended.stderr) == (1, "", sentence)
