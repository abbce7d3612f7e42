"""Count the queries of pages: `python -m tests.benchmarks.queries PATHS DATABASES`.

Both arguments are space-separated lists. The output is JSON with the number of queries, the writing statements and the
cookies of a second visit, for every path and database.
"""

import json
import sys

import django
from django.conf import settings
from django.db import connection
from django.test import Client

from tests.benchmarks.prepare import use
from tests.support.sql_statements import writing


def main(paths: list[str], databases: list[str]) -> None:
    """Visit every page twice on every database. The first visit only warms the in-process caches."""
    django.setup()
    settings.PAGE_CACHE = False  # The page cache would hide queries.
    seen = []
    for database in databases:
        use(database)
        for path in paths:
            visit(path)
            statements, cookies = visit(path)
            queries, writes = len(statements), writing(statements)
            seen.append({"path": path, "database": database, "queries": queries, "writes": writes, "cookies": cookies})
    json.dump(seen, sys.stdout)


def visit(path: str) -> tuple[list[str], list[str]]:
    """Request the path anonymously and return its SQL and the cookies that it sets. Exit unless the status is 200."""
    statements: list[str] = []

    def note(execute, sql, params, many, context):
        statements.append(sql)
        return execute(sql, params, many, context)

    with connection.execute_wrapper(note):
        response = Client().get(path, headers={"host": "127.0.0.1"})
        if response.streaming:
            b"".join(response)
    if response.status_code != 200:
        sys.exit(f"{path}: {response.status_code}")
    return statements, list(response.cookies)


if __name__ == "__main__":
    main(sys.argv[1].split(), sys.argv[2].split())
