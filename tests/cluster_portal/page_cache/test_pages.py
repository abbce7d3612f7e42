"""Tests that a cached page is identical to a freshly rendered one and is served only to the right visitors."""

import gzip
from contextlib import suppress
from datetime import timedelta
from typing import Any

import brotli
import psycopg2
import pytest
from django.db import connection, transaction
from django.http import HttpResponse
from django.test import Client, RequestFactory
from django.test.utils import CaptureQueriesContext
from django.urls import get_resolver
from django.utils import timezone
from psycopg2.extensions import set_wait_callback

from applications.models import DecisionRule
from applications.workflow import admission
from cluster_portal import wsgi
from cluster_portal.identity.current import identity
from cluster_portal.identity.models import Identity
from cluster_portal.page_cache import generation, pages
from members.models import Area, Member, Municipality, Tag
from news.models import Post
from tests.support import factories
from tests.support.processes import broker_at, database_url, free_port
from tests.support.urls import CACHED_PAGES, addresses

set_wait_callback(None)  # Importing `wsgi` set the web server's database time-out, which the tests do not want.

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.usefixtures("keeping")]


@pytest.fixture
def alfa():
    """Create a member that has content for every public page, and a post by it."""
    tags = {"offers": ["LED"], "seeks": ["plienas"]}
    alfa = factories.member("Alfa", municipality_id="LT-25", summary_lt="Pirma santrauka", **tags)
    alfa.areas.set(Area.objects.all()[:2])
    factories.member("Beta", offers=["plienas"], municipality_id="LT-15")
    Post.objects.create(slug="pirma", title_lt="Pirma", body_lt="Tekstas", status="published", member=alfa)
    return alfa


def text(path: str, **headers: str) -> str:
    """Return the HTML that an anonymous visitor gets at `path`."""
    response = Client(headers=headers).get(path)
    assert response.status_code == 200, path
    return response.content.decode()


def is_kept(path: str, client: Client | None = None) -> bool:
    """Return whether a GET (anonymous by default) is served from the cache, querying only the generation."""
    with CaptureQueriesContext(connection) as queries:
        assert (client or Client()).get(path).status_code == 200
    return all("public_mark" in query["sql"] for query in queries)


def let_a_second_pass() -> None:
    """Make the generation that this process has read one second older."""
    generation.latest.valid_until -= 1


def kept() -> int:
    """Return the number of whole pages in this process's cache."""
    return sum(key[1] in ("GET", "HEAD") for key in generation.latest.entries)


def test_a_kept_page_is_the_page_as_it_would_be_made_now(alfa, settings):
    kept = [[text(path) for path in CACHED_PAGES] for _round in range(3)]
    settings.PAGE_CACHE = False
    fresh = [text(path) for path in CACHED_PAGES]
    assert kept == [fresh] * 3
    settings.PAGE_CACHE = True
    assert [path for path in CACHED_PAGES if not is_kept(path)] == []


def test_a_page_of_an_error_never_shows_a_name_that_was_not_committed(client):
    text("/")
    with suppress(ZeroDivisionError), transaction.atomic():
        Identity.objects.update(name_lt="Upės klasteris")
        assert identity().name_lt == "Upės klasteris"
        raise ZeroDivisionError
    text("/")
    assert "Gamybos inovacijų slėnio klasteris" in client.get("/nera-tokio/").content.decode()


# Each entry has a change, the pages that show it, and the text expected there afterwards.
CHANGES = {
    "a member's summary": (
        lambda: Member.objects.filter(slug="alfa").update(summary_lt="Antra santrauka", offers=[]),
        ["/nariai/", "/en/members/", "/nariai/alfa/", "/en/members/alfa/", "/api/v1/members", "/api/v1/members/alfa"],
        "Antra santrauka",
    ),
    "a member's name": (
        lambda: Member.objects.filter(slug="beta").update(name="Omega"),
        ["/", "/nariai/", "/en/members/?view=matches", "/nariai/alfa/", "/api/v1/members?lang=en", "/itraukti/siena/"],
        "Omega",
    ),
    "an area": (
        lambda: Area.objects.update(name_lt="Kita sritis", name_en="Another area"),
        ["/apie/", "/nariai/alfa/"],
        "Kita sritis",
    ),
    "a municipality": (
        lambda: Municipality.objects.filter(pk="LT-25").update(name_lt="Kitur", name_en="Elsewhere"),
        ["/nariai/", "/nariai/?view=map", "/nariai/alfa/", "/api/v1/members"],
        "Kitur",
    ),
    "a tag": (
        lambda: Tag.objects.get(name_lt="LED").rename("Lempos", "lights"),
        ["/nariai/", "/nariai/?view=matches", "/nariai/alfa/", "/api/v1/members"],
        "Lempos",
    ),
    "a post": (
        lambda: Post.objects.update(title_lt="Antras pavadinimas"),
        [
            "/",
            "/en/",
            "/nariai/alfa/",
            "/naujienos/",
            "/en/news/",
            "/naujienos/pirma/",
            "/naujienos/atom.xml",
            "/en/news/atom.xml",
            "/api/v1/news",
        ],
        "Antras pavadinimas",
    ),
    "the decision rule": (
        lambda: DecisionRule.objects.create(voting_days=23),
        ["/apie/", "/kaip-prisijungti/"],
        "23 dienos",
    ),
    "the licence": (
        lambda: Identity.objects.update(licence="zero"),
        ["/atviri-duomenys/", "/en/open-data/", "/api/v1/openapi.json"],
        "CC0 1.0",
    ),
}


@pytest.mark.parametrize(("change", "paths", "words"), CHANGES.values(), ids=CHANGES)
def test_a_change_is_seen_within_a_second_wherever_it_shows(change, paths, words, alfa):
    for _round in range(2):
        assert [path for path in paths if words in text(path)] == []
    change()
    let_a_second_pass()
    for _round in range(2):
        assert [path for path in paths if words not in text(path)] == []


def test_an_admission_is_seen_in_both_languages_in_lists_feeds_api_and_counters(alfa, founders, coordinator, applicant):
    approved = factories.approved(applicant, coordinator, founders, name="Naujoka")
    listing = [
        "/",
        "/en/",
        "/nariai/",
        "/en/members/",
        "/naujienos/",
        "/en/news/",
        "/naujienos/atom.xml",
        "/en/news/atom.xml",
        "/api/v1/members",
        "/api/v1/news",
    ]
    counted = {"/nariai/": "7 nariai", "/api/v1/members": '"count": 7'}
    for _round in range(2):
        assert [path for path in listing if "Naujoka" in text(path)] == []
        assert [path for path, words in counted.items() if words not in text(path)] == []
        assert "/nariai/naujoka/" not in text("/sitemap.xml")
    admission.admit(approved, coordinator)
    let_a_second_pass()
    assert [path for path in listing if "Naujoka" not in text(path)] == []
    assert [path for path, words in counted.items() if words.replace("7", "8") not in text(path)] == []
    assert "/nariai/naujoka/" in text("/sitemap.xml")


def test_a_member_that_leaves_is_gone_from_its_page_and_from_the_list(alfa):
    assert "Alfa" in text("/nariai/alfa/") + text("/nariai/")
    Member.objects.filter(slug="alfa").update(status="suspended")
    let_a_second_pass()
    assert [Client().get(path).status_code for path in ("/nariai/alfa/", "/api/v1/members/alfa")] == [410, 404]
    assert "Alfa" not in text("/nariai/")


def test_a_planned_post_appears_by_itself(alfa, clock):
    # The clock is faked, because on a busy machine the post could become due before the first request.
    due = timezone.now() + timedelta(hours=1)
    Post.objects.create(slug="planas", title_lt="Planas", body_lt="Planas", status="published", published_at=due)
    clock.set_to(due - timedelta(milliseconds=1))
    let_a_second_pass()
    paths = ["/", "/naujienos/", "/en/news/", "/naujienos/atom.xml", "/api/v1/news", "/sitemap.xml"]
    for _round in range(2):
        assert [path for path in paths if "planas" in text(path)] == []
    clock.set_to(due)
    let_a_second_pass()
    assert [path for path in paths if "planas" not in text(path)] == []


@pytest.mark.parametrize("when", ["before the page is made", "after the page is made"])
def test_a_page_made_before_a_commit_is_not_given_after_it(when, alfa, rf):
    """Another connection commits while a page is being rendered, and the page is then cached."""
    other = psycopg2.connect(database_url())

    def commit() -> None:
        with other, other.cursor() as cursor:
            cursor.execute("UPDATE members_member SET summary_lt = 'Kitaip' WHERE slug = 'alfa'")

    def site(request):
        if when.startswith("before"):
            commit()
        response = HttpResponse(Member.objects.get(slug="alfa").summary_lt)
        if when.startswith("after"):
            commit()
        request.resolver_match = get_resolver().resolve("/nariai/alfa/")
        return response

    pages.PageCacheMiddleware(site)(rf.get("/nariai/alfa/"))
    other.close()
    let_a_second_pass()
    given: Any = pages.PageCacheMiddleware(lambda request: HttpResponse("made again"))(rf.get("/nariai/alfa/"))
    assert given.content in (b"Kitaip", b"made again")


def test_without_redis_every_page_is_there_and_every_change_seen(alfa):
    Member.objects.update(offers=[])
    with broker_at(f"redis://127.0.0.1:{free_port()}/0"):
        assert "Pirma santrauka" in text("/nariai/alfa/")
        assert "Pirma santrauka" in text("/nariai/?kind=company")
        Member.objects.filter(slug="alfa").update(summary_lt="Antra santrauka")
        let_a_second_pass()
        assert "Antra santrauka" in text("/nariai/alfa/")
        assert "Antra santrauka" in text("/nariai/?kind=company")


def test_where_the_generation_is_not_known_the_page_is_made(alfa, caplog):
    assert text("/nariai/alfa/") == text("/nariai/alfa/")
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE public_mark RENAME TO public_mark_away")
    try:
        generation.latest.expire()
        assert not is_kept("/nariai/alfa/")
    finally:
        with connection.cursor() as cursor:
            cursor.execute("ALTER TABLE public_mark_away RENAME TO public_mark")
    assert "nothing is kept" in caplog.text


def test_who_is_logged_in_neither_gets_nor_fills_the_kept_pages(alfa, client):
    person = factories.person(first_name="Vardenė", last_name="Pavardenė")
    client.force_login(person)
    for path in ("/nariai/", "/nariai/alfa/", "/"):
        assert "Vardenė" in client.get(path).content.decode()
    assert kept() == 0
    for path in ("/nariai/", "/nariai/alfa/", "/"):
        assert "Vardenė" not in text(path)
        assert "Vardenė" in client.get(path).content.decode()


def test_who_has_changed_something_sees_it_at_once(alfa, client):
    client.force_login(factories.person())
    for summary in ("Antra", "Trečia", "Ketvirta"):
        Member.objects.filter(slug="alfa").update(summary_lt=summary)
        assert summary in client.get("/nariai/alfa/").content.decode()


@pytest.mark.parametrize("cookie", ["sessionid", "csrftoken", "messages", "django_language"])
def test_a_cookie_of_ours_keeps_the_visitor_out(cookie, alfa):
    text("/nariai/")
    client = Client()
    client.cookies[cookie] = "x"
    assert "ETag" not in client.get("/nariai/")
    assert kept() == 1


def test_a_foreign_cookie_changes_nothing(alfa):
    text("/nariai/")
    client = Client()
    client.cookies["_pk_id"] = "x"
    assert is_kept("/nariai/", client)


@pytest.mark.parametrize(
    "path",
    [
        "/nariai/?utm_source=x",
        "/nariai/?kind=company&x=1",
        "/nariai/?q=alfa",
        "/nariai/?offers=" + "a" * 600,
        "/paieska/?q=alfa",
        "/naujienos/?page=1&q=%00",
        "/paskyra/login/",
        "/naujienos/prenumerata/",
        "/healthz",
    ],
)
def test_what_is_not_named_is_not_kept(path, alfa):
    for _round in range(2):
        Client().get(path)
    assert kept() == 0


def test_parameters_of_one_visitor_are_not_in_another_ones_page(alfa):
    assert "utm_source=pikta" in text("/nariai/?utm_source=pikta")
    assert "pikta" not in text("/nariai/")


def test_the_public_pages_are_these_and_no_others():
    named = {
        name: set(pattern.callback.public_parameters)
        for name, pattern, _path in addresses(get_resolver())
        if hasattr(pattern.callback, "public_parameters") and not name.startswith("api-")
    }
    filters = {
        "q",
        "sort",
        "view",
        "page",
        "group",
        "area",
        "kind",
        "role",
        "county",
        "municipality",
        "offers",
        "seeks",
    }
    assert named == {
        "home": set(),
        "about": set(),
        "how-to-join": set(),
        "sitemap": set(),
        "sitemap-file": set(),
        "open-data": set(),
        "embed": set(),
        "personal-data": set(),
        "mark": set(),
        "project": set(),
        "projects": set(),
        "icon": set(),
        "embed-wall": {"founders"},
        "members:list": filters,
        "members:detail": set(),
        "news:list": {"page"},
        "news:detail": set(),
        "page": set(),
        "news:feed": set(),
        "events:list": {"page"},
        "events:calendar": set(),
    }


def test_the_languages_do_not_mix(alfa):
    Municipality.objects.filter(pk="LT-25").update(name_lt="Tenai", name_en="Here")
    let_a_second_pass()
    for _round in range(2):
        assert '"municipality": "Tenai"' in text("/api/v1/members/alfa", accept_language="lt")
        assert '"municipality": "Here"' in text("/api/v1/members/alfa", accept_language="en-GB,en;q=0.8")
        assert 'lang="lt"' in text("/nariai/", accept_language="en")


def test_a_page_is_the_same_and_kept_once_whatever_host_and_port_were_asked(alfa, settings):
    settings.ALLOWED_HOSTS = ["vienas.lt", "kitas.lt"]
    settings.SITE_URL = "https://klasteris.example"
    for path in CACHED_PAGES:
        pages = {text(path, host=host) for host in ("vienas.lt", "kitas.lt", "vienas.lt:81", "vienas.lt:82")}
        assert (len(pages), [host for host in ("vienas.lt", "kitas.lt") if host in "".join(pages)]) == (1, []), path
    assert kept() == len(CACHED_PAGES)
    assert "https://klasteris.example/nariai/alfa/" in text("/api/v1/members/alfa", host="vienas.lt")
    for _round in range(2):  # The second round checks that the cache does not answer either.
        assert Client(headers={"host": "svetimas.lt"}).get("/nariai/").status_code == 400


def test_the_way_to_https_asks_nothing_of_the_database(settings, django_assert_num_queries):
    settings.SECURE_SSL_REDIRECT = True
    generation.latest.expire()
    with django_assert_num_queries(0):
        answer = Client().get("/nariai/")
    assert (answer.status_code, answer["Location"]) == (301, "https://testserver/nariai/")


def test_a_browser_is_told_that_nothing_is_new_until_something_is(alfa):
    first = Client().get("/nariai/alfa/")
    tag = first["ETag"]
    assert (first["Cache-Control"], set(first["Vary"].split(", ")) >= {"Cookie", "Accept-Encoding"}) == (
        "no-cache",
        True,
    )
    for _round in range(2):
        again = Client(headers={"if-none-match": tag}).get("/nariai/alfa/")
        assert (again.status_code, again.content) == (304, b"")
        of_the_body = ("Content-Type", "Content-Length", "Content-Encoding")
        assert dict(again.items()) == {name: value for name, value in first.items() if name not in of_the_body}
        assert "default-src 'self'" in again["Content-Security-Policy"]
    Member.objects.filter(slug="alfa").update(summary_lt="Antra santrauka")
    let_a_second_pass()
    assert Client(headers={"if-none-match": tag}).get("/nariai/alfa/").status_code == 200


def test_head_says_what_get_would(alfa):
    for _round in range(2):
        get = Client().get("/nariai/")
        head = Client().head("/nariai/")
        assert (head.status_code, head.content, dict(head.items())) == (200, b"", dict(get.items()))
    assert (Client().head("/api/v1/news").status_code, Client().head("/api/v1/news").content) == (200, b"")


@pytest.mark.parametrize(
    ("accepted", "encoding"),
    [
        ("br, gzip", "br"),
        ("gzip, deflate, br;q=1.0", "br"),
        ("gzip;q=0.5", "gzip"),
        ("br;q=0, gzip", "gzip"),
        ("br;q=0.0,gzip;q=0", ""),
        ("identity", ""),
        ("", ""),
        ("*", ""),
        ("deflate", ""),
    ],
)
def test_pages_are_compressed_as_the_client_wants(accepted, encoding, alfa):
    plain = text("/nariai/")
    unpack = {"br": brotli.decompress, "gzip": gzip.decompress, "": bytes}[encoding]
    tags = set()
    for _round in range(2):
        response = Client(headers={"accept-encoding": accepted}).get("/nariai/")
        assert response.get("Content-Encoding", "") == encoding
        assert unpack(response.content).decode() == plain
        assert int(response["Content-Length"]) == len(response.content)
        tags.add(response["ETag"])
    assert len(tags) == 1
    assert (len(response.content) < len(plain) / 3) == bool(encoding)


def test_a_kept_page_holds_no_cookie_no_token_and_the_policies_of_every_page(alfa):
    made = Client().get("/nariai/")
    kept = Client().get("/nariai/")
    assert dict(made.items()) == dict(kept.items())
    assert (dict(made.cookies), dict(kept.cookies)) == ({}, {})
    assert "csrfmiddlewaretoken" not in kept.content.decode()
    assert "default-src 'self'" in kept["Content-Security-Policy"]
    assert "nonce" not in kept["Content-Security-Policy"]
    assert kept["X-Content-Type-Options"] == "nosniff"


@pytest.mark.parametrize(
    "spoil",
    [
        lambda request, response: response.set_cookie("a", "b"),
        lambda request, response: request.META.update(CSRF_COOKIE_NEEDS_UPDATE=True),
        lambda request, response: setattr(request, "_csp_nonce", "abc"),
        lambda request, response: response.headers.__setitem__("Cache-Control", "private"),
        lambda request, response: setattr(response, "status_code", 404),
        lambda request, response: setattr(request, "resolver_match", None),
        lambda request, response: setattr(request, "resolver_match", get_resolver().resolve("/paskyra/login/")),
        lambda request, response: setattr(response, "content", b"x" * 600_000),
    ],
)
def test_an_answer_that_is_somebodys_own_is_not_kept(spoil, rf):
    def site(request):
        response = HttpResponse("page")
        request.resolver_match = get_resolver().resolve("/nariai/")
        spoil(request, response)
        return response

    pages.PageCacheMiddleware(site)(rf.get("/nariai/"))
    assert kept() == 0


def through_the_server(path: str, query: str = "", **said: str) -> bytes:
    """Call the WSGI application as gunicorn would, with `said` added to the environ, and return the body."""
    environ = RequestFactory().get(path).environ
    environ.update(QUERY_STRING=query, HTTP_HOST="testserver", **said)
    return b"".join(wsgi.application(environ, lambda status, headers, error=None: None))


def test_nobody_puts_another_page_in_the_place_of_a_kept_one(alfa):
    """gunicorn trusts a SCRIPT_NAME header, which would cut the page's path and prefix all its URLs."""
    for _ in range(2):
        through_the_server("/", SCRIPT_NAME="/kaip-prisijungti", PATH_INFO="/")
        through_the_server("/nariai/", SCRIPT_NAME="//evil.example", PATH_INFO="/nariai/")
    assert "<h1>Kaip tapti klasterio nariu" in text("/kaip-prisijungti/")
    assert "evil.example" not in text("/nariai/") + text("/")


@pytest.mark.parametrize("charset", ["iso-8859-1", "utf-16", "rot13", "hex"])
def test_no_charset_changes_what_an_address_means(alfa, charset):
    alfa.offers = ["paviršių dengimas"]
    alfa.save()
    query = "offers=pavir%C5%A1i%C5%B3%20dengimas"
    for said in ("charset", 'Charset ="', "charset*=utf-8''"):
        through_the_server("/nariai/", query, CONTENT_TYPE=f"text/plain; {said}={charset}")
    assert "Alfa" in text(f"/nariai/?{query}")


def test_a_kept_call_closes_with_its_last_day(clock):
    call = factories.call()
    for moment, is_closed in ((call.closes_at - timedelta(milliseconds=1), False), (call.closes_at, True)):
        clock.set_to(moment)
        generation.latest.expire()
        assert ("Partnerių paieška baigėsi" in text("/naujienos/stendas/")) == is_closed
