"""A crawler that reads the pages that one visitor can reach or guess, for the tests that look for leaks."""

import re
from collections import Counter
from html import unescape
from itertools import product
from urllib.parse import urlsplit

from django.urls import Resolver404, URLResolver, get_resolver, resolve

# The records with secrets use these primary keys and slugs, whatever their model. Trying each value in each URL pattern
# therefore reaches the pages about them to which no link leads, including pages that are added later.
KEYS = (900_001, 900_002, 900_003)
SLUGS = ("alfa", "beta", "gama")
GUESSES = {"pk": KEYS, "object_id": KEYS, "slug": SLUGS}
# These parts of the portal have many URLs and are about other records, so they are reached only through links.
NOT_GUESSED = re.compile(r"/(prasymai|balsavimai|mano-organizacija)/.|/admin/(?!news/)[^/]+/.")
# These URL names are not visited. The log-in pages belong to allauth, the demo's mailbox shows every email on purpose,
# and the monitoring answers only to localhost. The rest are slow to draw and cannot be searched as text.
NOT_VISITED = re.compile(r"account_|mfa_|demo-mail|healthz|metrics|my-data|user_data|picture$|pdf$")
CLICKS_MAX = 2
# Links lead to at most this many pages of one view.
PAGES_OF_VIEW_MAX = 6

ARGUMENT = re.compile(r"<(?:\w+:)?(\w+)>")
LINK = re.compile(r'(?:href|src)="(/[^"]*)"')


def routes(resolver, before="/"):
    """Yield the route of every URL pattern, such as "/nariai/<slug:slug>/"."""
    for entry in resolver.url_patterns:
        route = before + str(entry.pattern)
        if isinstance(entry, URLResolver):
            yield from routes(entry, route)
        else:
            yield route


def guessed_paths():
    """Yield the path of every URL pattern with every guess. Patterns that need a token cannot be guessed."""
    for route in routes(get_resolver()):
        if NOT_GUESSED.match(route):
            continue
        for values in product(*(GUESSES.get(name, ()) for name in ARGUMENT.findall(route))):
            yield ARGUMENT.sub("{}", route).format(*values)


def view_at(path, with_desk):
    """Return the URL name of the page, or None if it is not visited. English pages have the same views."""
    if path.startswith("/en/") or (path.startswith("/admin/") and not with_desk):
        return None
    try:
        name = resolve(path).view_name
    except Resolver404:
        return None
    return None if NOT_VISITED.search(name) else name


def read(client, url):
    """Return the content of a page. An emailed link, whose token has a colon, is followed to the page that it opens."""
    response = client.get(url, follow=":" in url)
    assert response.status_code != 429, url
    return response.getvalue()


def read_with_queries(client, path, queries):
    """Return `{URL: content}` for the page with the first query, and if it is a search, with the others and without.

    A page that is no search ignores the query, so one request is enough for it.
    """
    first = f"{path}?q={queries[0]}"
    pages = {first: read(client, first)}
    if f'value="{queries[0]}"'.encode() in pages[first] or pages[first].startswith(b'{"count"'):
        for url in (path, *(f"{path}?q={query}" for query in queries[1:])):
            pages[url] = read(client, url)
    return pages


def crawl(client, known_paths, queries, with_desk=False):
    """Return `{URL: content}` for the guessed paths, the `known_paths`, and the pages within `CLICKS_MAX` of them."""
    pages = {}
    paths = [path for path in [*known_paths, *guessed_paths()] if view_at(path, with_desk)]
    seen = set(paths)
    linked_pages = Counter()
    for click in range(CLICKS_MAX + 1):
        new_pages = {}
        for path in paths:
            new_pages |= read_with_queries(client, path, queries)
        pages |= new_pages
        paths = []
        for link in LINK.findall(b"".join(new_pages.values()).decode(errors="ignore")):
            # Filters and sort orders only show the same rows again, so the query of a link is dropped.
            path = urlsplit(unescape(link)).path
            if path in seen:
                continue
            seen.add(path)
            # The desk has hundreds of pages, so only the first click may lead into it.
            view = view_at(path, with_desk and click == 0)
            if view and linked_pages[view] < PAGES_OF_VIEW_MAX:
                linked_pages[view] += 1
                paths.append(path)
    return pages
