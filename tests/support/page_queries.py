"""The SQL statements that pages run."""

from django.db import connection
from django.test.utils import CaptureQueriesContext

from tests.support.sql_statements import writing


def statements(client, address: str) -> list[str]:
    """Return the SQL statements that a GET of `address` runs."""
    with CaptureQueriesContext(connection) as captured:
        response = client.get(address)
        if response.streaming:
            list(response.streaming_content)
    assert response.status_code in (200, 302, 404, 410)
    return [query["sql"] for query in captured]


def writes(client, addresses: list[str]) -> dict[str, list[str]]:
    """Return the writing or locking statements by URL, leaving out URLs that have none."""
    found = {address: writing(statements(client, address)) for address in addresses}
    return {address: sql for address, sql in found.items() if sql}
