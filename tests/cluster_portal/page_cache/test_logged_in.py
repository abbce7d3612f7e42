"""Tests that pages made of cached parts are what each visitor would get without the cache."""

import re
from collections import Counter

import pytest
from django.db import connection
from django.test import Client

from cluster_portal.identity.models import Identity
from cluster_portal.page_cache import generation
from members.models import Member, Representative
from news.models import Post
from tests.support import factories
from tests.support.applications import questions
from tests.support.clients import browser_of

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.usefixtures("keeping")]

PUBLIC_PATHS = [
    "/",
    "/en/",
    "/nariai/",
    "/en/members/?sort=joined",
    "/nariai/alfa/",
    "/en/members/alfa/",
    "/renginiai/",
    "/projektai/",
]
CSRF_TOKEN = re.compile(r"\b[a-zA-Z0-9]{64}\b")


def editor_of(member: Member) -> Client:
    """Log in as a new editor of the member, who is listed in the contacts."""
    user = factories.person(in_contacts=True)
    Representative.objects.create(member=member, user=user, role=Representative.Role.EDITOR)
    return browser_of(user)


def text(client: Client, path: str) -> str:
    """Return the page's HTML without its CSRF tokens, which differ on every visit."""
    response = client.get(path)
    assert response.status_code == 200, path
    return CSRF_TOKEN.sub("", response.content.decode())


def statements(client: Client, path: str) -> Counter[str]:
    """Count the SQL statements of a visit, without their parameters."""
    seen: Counter[str] = Counter()

    def count(execute, sql, *rest):
        seen[sql] += 1
        return execute(sql, *rest)

    with connection.execute_wrapper(count):
        text(client, path)
    return seen


@pytest.fixture
def alfa():
    """Create a member with a possible partner and a members-only post."""
    alfa = factories.member("Alfa", offers=["LED"], municipality_id="LT-25", takes_messages=True)
    factories.member("Beta", seeks=["LED"])
    Post.objects.create(slug="a", title_lt="Paslaptis", body_lt="A", status="published", members_only=True, member=alfa)
    return alfa


def test_nobody_gets_a_part_that_was_cached_for_another_role_or_language(alfa, coordinator, settings):
    factories.call(members_only=True)
    factories.project()
    factories.project("paslaptis", [alfa], members_only=True)
    visitors = {
        "editor": editor_of(alfa),
        "other member": editor_of(Member.objects.get(name="Beta")),
        "outsider": browser_of(factories.person()),
        "coordinator": browser_of(coordinator),
        "stranger": Client(),
    }

    def pages() -> dict[tuple[str, str], str]:
        return {(who, path): text(client, path) for who, client in visitors.items() for path in PUBLIC_PATHS}

    cached = pages()
    settings.PAGE_CACHE = False
    assert cached == pages()
    assert {who for (who, _path), html in cached.items() if "Paslaptis" in html} == {
        "editor",
        "other member",
        "coordinator",
    }


def test_a_change_of_the_content_or_of_a_role_shows_at_once(alfa):
    client = editor_of(alfa)
    assert ["Paslaptis" in text(client, path) for path in ("/", "/nariai/alfa/")] == [True, True]
    Representative.objects.all().delete()
    assert ["Paslaptis" in text(client, path) for path in ("/", "/nariai/alfa/")] == [False, False]
    assert "Omega" not in text(client, "/nariai/")
    Member.objects.filter(name="Beta").update(name="Omega")
    assert ["Omega" in text(client, path) for path in ("/", "/nariai/", "/nariai/alfa/")] == [True] * 3


def test_made_up_urls_add_no_parts_to_the_cache(alfa):
    client = editor_of(alfa)
    patterns = ("/nariai/?q={}", "/nariai/?page={}", "/nariai/?offers={}", "/nariai/{}/", "/naujienos/{}/", "/{}/")
    sizes = []
    for number in (1, 2):
        for pattern in patterns:
            client.get(pattern.format(number))
        sizes.append(len(generation.latest.entries))
    assert sizes[0] == sizes[1]


def test_parts_read_only_tables_that_are_watched(alfa, coordinator):
    """The statements that a second visit saves are those of the parts. Add any page with a new part to this test."""
    factories.event(places=5)
    factories.call()
    factories.project(members=[alfa])
    Identity.objects.update(totals_year=2025)
    member = editor_of(alfa)
    question = questions.opened(coordinator)
    paths = [
        "/",
        "/nariai/",
        "/nariai/alfa/",
        "/nariai/?q=led",
        "/paieska/?q=led",
        "/nariams/",
        "/renginiai/",
        "/naujienos/a/",
        "/projektai/",
        "/balsavimai/",
        question.get_absolute_url(),
    ]
    visits = [(member, path) for path in paths] + [(browser_of(coordinator), "/admin/")]
    saved: Counter[str] = Counter()
    for client, path in visits:
        # The first visit of a session may write to it.
        text(client, path)
        generation.latest.reset(None)
        saved += statements(client, path) - statements(client, path)
    read_tables = set(re.findall(r'(?:FROM|JOIN) "(\w+)"', " ".join(saved)))
    with connection.cursor() as cursor:
        cursor.execute("SELECT tgrelid::regclass::text FROM pg_trigger WHERE tgname LIKE 'public_changed%'")
        watched = {table for (table,) in cursor}
    assert read_tables - watched == set()
    assert read_tables >= {"identity_identity", "members_member", "members_memberphoto", "news_post"}
