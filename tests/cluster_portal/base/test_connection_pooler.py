"""Tests that the portal works behind a pooler like PgBouncer, where each transaction may get another session."""

import pytest
from django.db import connection

from cluster_portal.base.requests.sessions import end_sessions
from tests.support import factories
from tests.support.members.import_export import download
from tests.support.urls import CACHED_PAGES

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def pooled():
    """Simulate PgBouncer by dropping cursors and prepared statements after each query outside a transaction.

    The real program is not available on every machine.
    """

    def in_a_session_of_its_own(execute, sql, params, many, context):
        outcome = execute(sql, params, many, context)
        if not connection.in_atomic_block:
            with connection.connection.cursor() as cursor:
                cursor.execute("CLOSE ALL; DEALLOCATE ALL")
        return outcome

    with connection.execute_wrapper(in_a_session_of_its_own):
        yield


@pytest.mark.usefixtures("pooled")
def test_all_works_behind_a_pooler(client, coordinator):
    alfa = factories.member("Alfa $1 100 %", slug="alfa")
    for path in [*CACHED_PAGES, "/nariai/export.csv", "/nariai/export.json"]:
        answer = client.get(path)
        assert (path, answer.status_code) == (path, 404 if "pirma" in path else 200)
        if "export" in path:
            assert alfa.name in b"".join(answer).decode()
            assert int(answer["Content-Length"]) > 100  # Content-Length lets a client detect a truncated download.
    client.force_login(coordinator)
    assert [len(download(client, what=what, ending="csv")) > 50 for what in ("members", "people")] == [True, True]
    end_sessions(coordinator)
    assert client.get("/admin/").status_code == 302
