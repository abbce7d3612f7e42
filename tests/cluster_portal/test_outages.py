"""Tests that users get a clear response when a service is down, full or hanging, and that the portal recovers."""

from concurrent.futures import ThreadPoolExecutor

import psycopg2
import pytest
from django.db import OperationalError, connection, transaction
from psycopg2.extensions import set_wait_callback
from psycopg2.extras import wait_select

from cluster_portal.base.requests.timeouts import Timeouts
from cluster_portal.local_services.postgres import RUNTIME_ROLE
from cluster_portal.mail.models import OutgoingMail
from tests.support import factories
from tests.support.broker import REFUSALS, Broker
from tests.support.database_proxy import SOCKET, Relay
from tests.support.factories import PASSWORD
from tests.support.processes import as_the_portal, broker_at, database_url, eventually, web_server

KEPT, MADE = "/", "/nariai/?q=metalas"  # KEPT is served from the page cache. MADE always needs the database.


@pytest.mark.django_db(transaction=True)
def test_a_silent_or_overfull_database_is_told_at_once_and_kept_pages_are_shown(tmp_path):
    factories.member("Alfa")
    with (
        as_the_portal(),
        Relay(tmp_path, database_url()) as relay,
        web_server(tmp_path / "web.log", processes=1, DATABASE_URL=relay.url) as visit,
        ThreadPoolExecutor(12) as visitors,
    ):

        def all_visit(path: str) -> set[int]:
            """Send more concurrent requests than the server has threads, and return the status codes."""
            return {status for status, _page in visitors.map(visit, [path] * 12)}

        assert all_visit(KEPT) == all_visit(MADE) == {200}
        relay.hang()
        answers = all_visit(MADE), visit("/healthz")[0], all_visit(KEPT)
        relay.go_on()
        assert answers == ({503}, 503, {200})
        eventually(lambda: all_visit(MADE) == {200})

        with connection.cursor() as cursor:
            cursor.execute(f'ALTER DATABASE "{connection.settings_dict["NAME"]}" CONNECTION LIMIT 0')
            try:
                cursor.execute(
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND"
                    " usename = %s",
                    [RUNTIME_ROLE],
                )
                status, page = visit(MADE)
                assert (status, "Portalas trumpam neveikia" in page.decode()) == (503, True)
                assert all_visit(KEPT) == {200}
            finally:
                cursor.execute(f'ALTER DATABASE "{connection.settings_dict["NAME"]}" CONNECTION LIMIT -1')
        eventually(lambda: all_visit(MADE) == {200})


@pytest.fixture
def quick_to_ask(monkeypatch):
    """Check whether PostgreSQL is alive after only a tenth of a second without a response."""
    monkeypatch.setattr("cluster_portal.base.requests.timeouts.PROBE_AFTER_SECONDS", 0.1)
    monkeypatch.setattr("cluster_portal.base.requests.timeouts.CONNECT_TIMEOUT_SECONDS", 60)


@pytest.mark.django_db
def test_a_connection_that_was_lost_without_a_word_is_given_up(tmp_path, quick_to_ask):
    with Relay(tmp_path, database_url()) as lost:
        # Connecting has no time limit, because it may be slow on a busy machine.
        set_wait_callback(wait_select)
        try:
            cursor = psycopg2.connect(lost.url).cursor()
            set_wait_callback(Timeouts(seconds=0.2))
            lost.hang()
            (tmp_path / SOCKET).unlink()
            with Relay(tmp_path, database_url()), pytest.raises(psycopg2.OperationalError, match="is lost"):
                cursor.execute("SELECT 1")
        finally:
            set_wait_callback(None)


def execute_within(seconds, cursor, statement):
    set_wait_callback(Timeouts(seconds))
    try:
        cursor.execute(statement)
    finally:
        set_wait_callback(None)


@pytest.mark.django_db
def test_a_slow_statement_is_cancelled_and_its_connection_stays(quick_to_ask, monkeypatch):
    with connection.cursor() as cursor:
        execute_within(0, cursor, "SELECT pg_sleep(0.5)")  # Zero means no time-out.
        # The server has this long to confirm the cancellation.
        monkeypatch.setattr("cluster_portal.base.requests.timeouts.PROBE_AFTER_SECONDS", 3)
        with pytest.raises(OperationalError, match="canceling statement"), transaction.atomic():
            execute_within(0.2, cursor, "SELECT pg_sleep(60)")
        cursor.execute("SELECT 1")
        assert cursor.fetchone() == (1,)


@pytest.mark.django_db
@pytest.mark.parametrize("why", REFUSALS)
def test_pages_log_in_and_buttons_answer_while_redis_refuses_to_write(
    why, client, applicant, tmp_path, django_capture_on_commit_callbacks
):
    factories.member("Alfa", slug="alfa")
    draft = factories.application(applicant)
    with Broker(tmp_path) as broker, broker_at(broker.url), broker.refusing(why):
        for path in (KEPT, MADE, "/nariai/alfa/share.png"):
            assert client.get(path).status_code == 200
        assert client.post("/paskyra/login/", {"login": applicant.email, "password": PASSWORD}).status_code == 302
        with django_capture_on_commit_callbacks(execute=True) as wake_ups:
            assert client.post(f"/prasymai/{draft.pk}/review/", {"consent": "on"}).url == f"/prasymai/{draft.pk}/"
        assert wake_ups
    assert OutgoingMail.objects.get(to=applicant.email).status == "queued"
