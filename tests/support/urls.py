"""The portal's URL patterns with example paths, and the pages that the page cache stores."""

import re
from collections.abc import Iterator
from functools import cache
from typing import NamedTuple

from django.apps import apps
from django.urls import Resolver404, URLPattern, URLResolver, resolve
from django.utils.translation import get_language

YEAR = 2025

EXAMPLES = {
    "kind": "found",
    "language": "lt",
    "template": "applications/emails/please_vote",
    "app_label": "members",
    "url": "nera",
    "slug": "narys",
    "key": "a",
    "uidb36": "1",
    "year": str(YEAR),
}
# The model of the record in a URL below /admin/fees/, by the word that follows. Without such a word it is a fee.
FEE_RECORDS = {
    "notices": "paymentnotice",
    "payments": "payment",
    "members": "member",
    "questions": "unansweredentry",
    "credits": "bankentry",
}

CACHED_PAGES = [
    "/",
    "/en/",
    "/apie/",
    "/en/about/",
    "/kaip-prisijungti/",
    "/en/how-to-join/",
    "/nariai/",
    "/en/members/",
    "/nariai/?sort=joined",
    "/nariai/?kind=company&kind=other",
    "/nariai/?offers=LED&q=",
    "/nariai/?view=map",
    "/en/members/?view=matches",
    "/nariai/?page=7",
    "/nariai/alfa/",
    "/en/members/alfa/",
    "/naujienos/",
    "/en/news/",
    "/naujienos/pirma/",
    "/en/news/pirma/",
    "/naujienos/atom.xml",
    "/en/news/atom.xml",
    "/sitemap.xml",
    "/api/v1/members",
    "/api/v1/members?lang=en&kind=company",
    "/api/v1/members/alfa",
    "/api/v1/news",
    "/api/v1/openapi.json",
    "/atviri-duomenys/",
    "/en/open-data/",
    "/itraukti/",
    "/en/embed/",
    "/itraukti/siena/",
    "/en/embed/wall/?founders=1",
    "/asmens-duomenys/",
    "/en/personal-data/",
]


class Address(NamedTuple):
    """A URL pattern with its namespaced name and an example path."""

    name: str
    pattern: URLPattern
    path: str


def addresses(resolver: URLResolver, names: tuple[str, ...] = (), before: str = "/") -> Iterator[Address]:
    """Yield every URL pattern under `resolver`, recursively."""
    for entry in resolver.url_patterns:
        route = before + str(entry.pattern).removeprefix("^").removesuffix("$")
        if isinstance(entry, URLResolver):
            yield from addresses(entry, (*names, entry.namespace) if entry.namespace else names, route)
        elif isinstance(entry, URLPattern):
            path = re.sub(r"<(?:\w+:)?(\w+)>|\(\?P<(\w+)>[^)]*\)", example, route)
            yield Address(":".join([*names, entry.name or ""]), entry, path)


def example(argument: re.Match[str]) -> str:
    """Return an example value for a URL argument. For a desk record, use the model's first primary key."""
    name = argument[1] or argument[2]
    if name not in ("pk", "object_id"):
        return EXAMPLES.get(name, "1")
    _empty, _admin, app, model, *_rest = argument.string.split("/")
    if app == "fees":
        app, model = "members", FEE_RECORDS.get(model, "fee")
    if app == "questions":
        app, model = "applications", "question"
    if app == "colleagues":
        app, model = "members", "user"
    if "/post/proposal/" in argument.string:
        model = "proposal"
    record = apps.get_model(app, model)._default_manager.order_by("pk").last() if _admin == "admin" else None
    return str(record.pk) if record else "1"


def name_of(path: str) -> str:
    """Return the URL name that the path resolves to in the active language, or "" if it does not resolve."""
    return _name_in(get_language(), path)


@cache  # The links of the menus are on every page.
def _name_in(_language: str, path: str) -> str:
    try:
        return resolve(path).view_name
    except Resolver404:
        return ""
