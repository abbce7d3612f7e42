"""Tests of the public news pages and feeds."""

from datetime import timedelta
from xml.etree import ElementTree

import pytest
from django.urls import reverse
from django.utils import timezone, translation
from lxml import html

from cluster_portal.base.required import require_not_none
from news.models import Post
from tests.support import factories
from tests.support.markup import markup
from tests.support.news.posts import make_post

ATOM = {"a": "http://www.w3.org/2005/Atom"}


@pytest.fixture
def hidden(db) -> list[Post]:
    """Return two posts that are not public: a draft and a post scheduled for tomorrow."""
    return [make_post("juodrastis", status="draft"), make_post("rytojus", days_ago=-1)]


def test_the_list_shows_published_posts_newest_first_and_no_other(client, hidden):
    make_post("sena", 9), make_post("nauja", 1)
    response = client.get("/naujienos/")
    assert [post.slug for post in response.context["page_obj"]] == ["nauja", "sena"]
    assert dict(response.cookies) == {}


@pytest.mark.parametrize("status", ["active", "former"])
def test_a_post_without_a_picture_is_listed_with_the_logo_of_its_active_member(client, db, status):
    make_post("alfa", member=factories.member("Alfa", logo="logos/alfa.png", status=status))
    assert ("logos/alfa.png" in client.get("/naujienos/").text) == (status == "active")


def test_an_empty_list_points_to_the_members(client, db):
    assert 'href="/nariai/"' in client.get("/naujienos/").content.decode().split("<main")[1]


def test_the_list_has_twelve_posts_a_page_and_as_many_queries_for_many(client, db, django_assert_num_queries):
    make_post("viena")
    with django_assert_num_queries(5):
        client.get("/naujienos/")
    for number in range(20):
        make_post(f"n{number}")
    with django_assert_num_queries(5):
        response = client.get("/naujienos/")
    assert len(response.context["page_obj"].object_list) == 12
    assert len(client.get("/naujienos/?page=2").context["page_obj"].object_list) == 9


def test_drafts_and_future_posts_answer_404(client, hidden):
    assert [client.get(f"/naujienos/{post.slug}/").status_code for post in hidden] == [404, 404]


def test_a_post_shows_clean_markdown_its_member_and_its_neighbours(client, db):
    member = factories.member("Aedilis")
    older = make_post("sena", 9)
    newer = make_post("nauja", 1)
    make_post("vidurine", 5, body_lt="**Svarbu** <script>alert(1)</script>", member=member)
    response = client.get("/naujienos/vidurine/")
    page = markup(response)
    assert "<strong>Svarbu</strong>" in page
    assert "alert(1)" not in page
    assert member.get_absolute_url() in page
    assert (response.context["older"], response.context["newer"]) == (older, newer)


def test_a_former_member_is_not_linked(client, db):
    make_post("a", member=factories.member("Buvęs", status="former"))
    assert client.get("/naujienos/a/").context["member"] is None


def test_text_that_falls_back_to_lithuanian_is_marked_on_the_english_page(client, db):
    make_post("a")
    page = markup(client.get("/en/news/a/"))
    assert '<h1 lang="lt">Naujiena a</h1>' in page
    assert '<div class="prose" lang="lt">' in page


@pytest.mark.parametrize(("language", "path"), [("lt", "/naujienos/atom.xml"), ("en", "/en/news/atom.xml")])
def test_the_feed_is_valid_atom_of_published_posts_with_absolute_addresses(client, hidden, settings, language, path):
    settings.SITE_URL = "https://klasteris.example"
    post = make_post("a", title_en="Post a", body_lt="[nariai](/nariai/)", body_en="[members](/en/members/)")
    response = client.get(path)
    assert response["Content-Type"].startswith("application/atom+xml")
    assert dict(response.cookies) == {}
    feed = ElementTree.fromstring(response.content)
    assert feed.get("{http://www.w3.org/XML/1998/namespace}lang") == language
    (entry,) = feed.findall("a:entry", ATOM)
    with translation.override(language):
        assert entry.findtext("a:title", namespaces=ATOM) == post.title
        address = "https://klasteris.example" + reverse("news:detail", args=["a"])
    assert require_not_none(entry.find("a:link", ATOM)).get("href") == address
    assert entry.findtext("a:id", namespaces=ATOM) == f"tag:klasteris.example,2026:news/{language}/{post.pk}"
    assert 'href="https://klasteris.example/' in require_not_none(entry.findtext("a:summary", namespaces=ATOM))
    assert entry.findtext("a:updated", namespaces=ATOM) == post.updated_at.isoformat()
    links = {link.get("rel"): link.get("href") for link in feed.findall("a:link", ATOM)}
    assert links["self"] == f"https://klasteris.example{path}"


def test_the_api_lists_news_in_the_language_asked(client, hidden, settings):
    settings.SITE_URL = "https://klasteris.example"
    make_post("a", title_en="Post a")
    answer = client.get("/api/v1/news?lang=en").json()
    assert (answer["count"], answer["next"], answer["previous"]) == (1, None, None)
    assert answer["results"][0]["title"] == "Post a"
    assert answer["results"][0]["url"] == "https://klasteris.example/en/news/a/"
    assert client.get("/api/v1/news", headers={"accept-language": "en"}).json() == answer
    assert client.get("/api/v1/news").json()["results"][0]["title"] == "Naujiena a"
    assert client.get("/api/v1/news?lang=xx").status_code == 422


def test_the_api_gives_pages(client, db):
    for number in range(13):
        make_post(f"n{number}")
    first = client.get("/api/v1/news").json()
    assert first["next"].endswith("/api/v1/news?lang=lt&page=2")
    second = client.get(first["next"].removeprefix("http://127.0.0.1:8000")).json()
    assert (first["count"], len(first["results"]), len(second["results"]), second["next"]) == (13, 12, 1, None)


def test_a_control_character_in_a_post_does_not_break_the_feed(client, db):
    """XML forbids control characters, but text pasted from a word processor can contain them."""
    Post.objects.create(slug="a", title_lt="A\x0bB", body_lt="vienas\x0b du\x1f\ufffe", status="published")
    Post.objects.create(
        slug="b", title_lt="B", body_lt="trys&#12; &#1;keturi&#xFFFE; &#x202E;penki", status="published"
    )
    root = ElementTree.fromstring(client.get("/naujienos/atom.xml").content)
    atom = {"a": "http://www.w3.org/2005/Atom"}
    entries = {
        entry.findtext("a:title", "", atom): entry.findtext("a:summary", "", atom)
        for entry in root.findall("a:entry", atom)
    }
    assert entries == {"B": "<p>trys\n \ufffdketuri\ufffd penki</p>", "A B": "<p>vienas\ndu</p>"}


@pytest.mark.parametrize(("body_en", "expected"), [("A hall.", ["Salė > 5", "Stendas"]), ("![Hall]({})", ["Hall"])])
def test_a_translation_without_pictures_ends_with_the_lithuanian_ones(client, db, body_en, expected):
    url = "/media/news/0123456789abcdef-1440x960.webp"
    make_post("sale", body_lt=f"![Salė > 5]({url})\n\nTekstas ![Stendas]({url})", body_en=body_en.format(url))
    assert html.fromstring(client.get("/en/news/sale/").text).xpath("//article//img/@alt") == expected


def test_the_link_to_the_newer_post_skips_events(client, db):
    make_post("sena", 3)
    factories.event(published_at=timezone.now() - timedelta(days=2))
    newer = make_post("nauja", 1)
    assert client.get("/naujienos/sena/").context["newer"] == newer


def test_the_feed_has_no_link_to_a_member_that_has_left(client, db):
    left = factories.member("Alfa", status="former")
    active = factories.member("Beta")
    make_post("nariai", body_lt=f"[Alfa]({left.get_absolute_url()}) ir [Beta]({active.get_absolute_url()})")
    feed = ElementTree.fromstring(client.get("/naujienos/atom.xml").content)
    summary = html.fromstring(feed.findtext("a:entry/a:summary", "", ATOM))
    assert (summary.text_content(), summary.xpath("//a/text()")) == ("Alfa ir Beta", ["Beta"])
