"""Tests of the health checks and metrics for load balancers, Prometheus and administrators."""

import json
import re
from datetime import timedelta

import pytest
from django.db import connection
from django.db.models.functions import Now
from prometheus_client import REGISTRY

from applications.models import Ballot
from cluster_portal import __version__
from cluster_portal.local_services.folder import ROOT
from cluster_portal.operations import heartbeats
from cluster_portal.operations.models import Heartbeat
from cluster_portal.page_cache import generation
from tests.support import factories
from tests.support.processes import free_port
from tests.support.restorable_portal import on_server

pytestmark = pytest.mark.django_db
TOKEN = "a-token-of-the-tests"


@pytest.fixture
def at_work():
    """Record fresh heartbeats for Celery beat and the worker."""
    heartbeats._next.clear()
    for process in heartbeats.PROCESSES:
        heartbeats.record_heartbeat(process)


def test_load_balancers_name_any_host_and_need_no_redis(client, settings):
    settings.REDIS_URL = f"redis://127.0.0.1:{free_port()}"
    settings.SECURE_SSL_REDIRECT = True
    answer = client.get("/healthz", headers={"Host": "10.0.0.7:8000"})
    assert (answer.status_code, answer.json()) == (200, {"status": "ok"})


@pytest.mark.parametrize("path", ["/healthz/full", "/metrics"])
@pytest.mark.parametrize(
    ("address", "headers", "is_answered"),
    [
        ("127.0.0.1", {}, True),
        ("127.0.0.1", {"X-Forwarded-For": "127.0.0.1"}, False),  # A local nginx is proxying someone else's request.
        ("127.0.0.1", {"X-Forwarded-Proto": "https"}, False),
        ("203.0.113.7", {}, False),
        ("203.0.113.7", {"Authorization": "Bearer another-token-of-the-tests"}, False),
        ("203.0.113.7", {"Authorization": "Bearer "}, False),
        ("203.0.113.7", {"Authorization": f"Bearer {TOKEN}", "X-Forwarded-For": "203.0.113.7"}, True),
    ],
)
def test_more_is_told_on_the_machine_itself_and_for_the_token(
    client, settings, at_work, path, address, headers, is_answered
):
    settings.HEALTH_TOKEN = TOKEN
    assert client.get(path, headers=headers, REMOTE_ADDR=address).status_code == (200 if is_answered else 403)
    settings.HEALTH_TOKEN = ""
    answer = client.get(path, headers=headers, REMOTE_ADDR=address)
    assert answer.status_code == (200 if is_answered and "Authorization" not in headers else 403)
    assert answer["Cache-Control"] == "no-store"


@pytest.mark.parametrize("process", heartbeats.PROCESSES)
def test_it_is_named_which_process_stands_still(client, at_work, process):
    answer = client.get("/healthz/full")
    assert (answer.status_code, answer.json()["version"], answer.json()["release"]) == (200, __version__, ROOT.name)
    Heartbeat.objects.filter(process=process).update(seen_at=Now() - timedelta(minutes=3))
    answer = client.get("/healthz/full")
    faults = {name: check["found"] for name, check in answer.json()["checks"].items() if check["state"] == "fault"}
    assert (answer.status_code, faults) == (503, {process: "stands still: last seen 3 min ago"})


@pytest.mark.django_db(transaction=True)
def test_a_process_whose_connection_was_cut_is_seen_again_at_its_next_turn(at_work):
    """This happens after a restore, when the new database has no heartbeat of the process."""
    Heartbeat.objects.all().delete()
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_backend_pid()")
        on_server(f"SELECT pg_terminate_backend({cursor.fetchone()[0]})")
    heartbeats._next.clear()
    heartbeats.record_heartbeat("worker")
    assert Heartbeat.objects.get().process == "worker"


def test_a_ballot_that_nobody_closes_is_told(client, at_work, coordinator, founders, monkeypatch):
    factories.voting(factories.person(), coordinator)
    assert client.get("/healthz/full").json()["checks"]["ballots"]["state"] == "ok"
    # A negative grace period makes the ballot overdue.
    monkeypatch.setattr("applications.tasks.BALLOT_OVERDUE_AFTER", -timedelta(days=365))
    assert client.get("/healthz/full").json()["checks"]["ballots"]["state"] == "fault"
    assert "portal_ballots_overdue 1.0" in client.get("/metrics").content.decode()
    assert Ballot.objects.get().closed_at is None


def test_the_alerts_read_figures_that_are_there(client, at_work):
    client.get("/nera-tokio/")
    figures = client.get("/metrics").content.decode()
    there = set(re.findall(r"^(\w+)", figures, re.M))
    rules = (ROOT / "deploy/prometheus-alerts.yml").read_text()
    named = set(re.findall(r"\b(?:portal|django)_\w+", rules))
    assert len(named) > 5
    assert named - there == set()


@pytest.mark.django_db(transaction=True)
def test_a_kept_page_is_counted_like_any_other(client, settings):
    settings.PAGE_CACHE = True
    generation.latest.expire()

    def counted() -> tuple[float, float, float]:
        requests = REGISTRY.get_sample_value(
            "django_http_requests_latency_seconds_by_view_method_count", {"view": "members:list", "method": "GET"}
        )
        kept = [REGISTRY.get_sample_value("portal_public_pages_total", {"kept": kept}) for kept in ("yes", "no")]
        return requests or 0, kept[0] or 0, kept[1] or 0

    before = counted()
    for _visit in range(3):
        assert client.get("/nariai/").status_code == 200
    assert [after - was for after, was in zip(counted(), before, strict=True)] == [3, 2, 1]


def test_strangers_make_no_new_series(client):
    """Arbitrary HTTP methods must not become metric labels, because each label would stay in memory."""
    client.generic("ANYTHING-1", "/")
    client.generic("ANYTHING-2", "/")
    assert "ANYTHING" not in client.get("/metrics").content.decode()
    assert (
        json.dumps(
            REGISTRY.get_sample_value(
                "django_http_responses_total_by_status_view_method_total",
                {"status": "405", "view": "none", "method": "other"},
            )
        )
        != "null"
    )
