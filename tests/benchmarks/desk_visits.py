"""Prepare the desk's benchmark: `python -m tests.benchmarks.desk_visits MEMBERS:BALLOTS…`.

Each size gets a copy of its database with a cluster in use. The output is JSON with an object for each size: the
database, the coordinator's session key, and the path and number of queries of every page.
"""

import json
import sys
from uuid import uuid4

import django
from django.conf import settings
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from tests.benchmarks.prepare import copy, use


def main(sizes: list[str]) -> None:
    """Create the databases, and count the queries of the desk's pages in each."""
    django.setup()
    from tests.benchmarks.activity import create_activity, session_key

    clusters = []
    for size in sizes:
        members, ballots = map(int, size.split(":"))
        database = f"desk_{uuid4().hex}"
        copy(f"members_{members}", database)
        use(database)
        coordinator = create_activity(ballots)
        session = session_key(coordinator)
        client = Client(headers={"host": "127.0.0.1"})
        client.cookies[settings.SESSION_COOKIE_NAME] = session
        visited = {name: visit(client, path) for name, path in pages(coordinator)}
        clusters.append({"database": database, "session": session, "pages": visited})
    json.dump(clusters, sys.stdout)


def pages(coordinator) -> list[tuple[str, str]]:
    """Return the name and URL of the start page, the search, every page in the navigation and each kind of overview."""
    from applications.models import Application, Question
    from members.models import Member
    from news.models import Post
    from tests.support.desk_pages import listed_pages

    # This member has an owner, a fee, registrations and answers.
    member = Member.objects.filter(registrations__isnull=False).earliest("pk")
    application = Application.objects.earliest("pk")
    posts = {"a news item": "klasterio-ikurimas", "an event": "renginys-0", "a partner search": "paieska-0"}
    start, housekeeping, *listed = listed_pages(coordinator)
    found = [
        ("start page", start),
        ("start page with housekeeping", housekeeping),
        ("search", f"{reverse('admin:search')}?q=veikla"),
        *((path, path) for path in listed),
        ("a member", reverse("admin:members_member_overview", args=[member.pk])),
        ("an application", reverse("admin:applications_application_overview", args=[application.pk])),
        ("a written vote", reverse("admin:question", args=[Question.objects.get().pk])),
    ]
    for name, slug in posts.items():
        found.append((name, reverse("admin:news_post_overview", args=[Post.objects.get(slug=slug).pk])))
    return found


def visit(client: Client, path: str) -> dict[str, str | int]:
    """Return a page's final path and the number of queries of a second visit. Exit unless the status is 200."""
    # The list of a singleton model redirects to its only record.
    if moved := client.get(path).headers.get("Location"):
        path = moved
        client.get(path)
    with CaptureQueriesContext(connection) as queries:
        response = client.get(path)
    if response.status_code != 200:
        sys.exit(f"{path}: {response.status_code}")
    return {"path": path, "queries": len(queries)}


if __name__ == "__main__":
    main(sys.argv[1:])
