"""Tests of the portal beside the cluster's own website, and in its place."""

from datetime import timedelta

import pytest
from django.utils import timezone
from lxml import html

from cluster_portal.identity.cluster_file import OWN_FILE, load, read_file
from cluster_portal.identity.models import Identity
from members.directory.schema_org import cluster_json_ld
from members.models import User
from news.models import Post
from tests.support import factories
from tests.support.identity.desk import save
from tests.support.news.pages.factories import page
from tests.support.news.posts import make_post

pytestmark = pytest.mark.django_db
WEBSITE = "https://klasteris.example/"


def links_to_website(client, path: str, part: str) -> list[str]:
    links = html.fromstring(client.get(path).text).xpath(f"/html/body/{part}//a[@href='{WEBSITE}']")
    return [link.text_content().strip() for link in links]


def test_the_address_that_was_saved_at_the_desk_heads_the_public_pages(desk):
    assert "Klasterio svetainė" not in desk.get("/").text
    save(desk, "names", website="klasteris.example/")
    desk.logout()
    for path in ("/", "/nariai/", "/paskyra/login/", "/nera-tokio/"):
        assert links_to_website(desk, path, "header") == ["Klasterio svetainė"]
    assert links_to_website(desk, "/en/", "header") == ["The cluster’s website"]


def test_a_cluster_file_takes_the_address_and_search_engines_are_told(bare):
    file = read_file(OWN_FILE)
    file["identity"]["website"] = WEBSITE
    load(file)
    assert cluster_json_ld()["url"] == WEBSITE


def test_only_an_empty_list_of_news_points_to_the_website(client):
    assert "first new member" in client.get("/en/news/").text
    Identity.objects.update(website=WEBSITE)
    assert "first new member" not in client.get("/en/news/").text
    assert links_to_website(client, "/en/news/", "main") == ["Read the news on the cluster’s website"]
    make_post("pirma")
    assert links_to_website(client, "/en/news/", "main") == []


def test_the_webmasters_page_has_the_full_links(client, settings):
    settings.SITE_URL = "https://nariai.example"
    shown = html.fromstring(client.get("/en/embed/").text).xpath("//main//dd/a/text()")
    paths = ["applications/new/", "members/", "account/login/", "news/atom.xml", "events/calendar.ics"]
    assert shown == [f"https://nariai.example/en/{path}" for path in paths]


def test_the_webmaster_is_told_while_the_feed_is_empty(client):
    page()
    make_post("nariams", members_only=True)
    assert "The feed is still empty." in client.get("/en/embed/").text
    make_post("visiems")
    assert "The feed is still empty." not in client.get("/en/embed/").text


def test_the_settings_link_to_the_webmasters_page_in_each_users_language(desk):
    for language, path in (("lt", "/itraukti/"), ("en", "/en/embed/")):
        User.objects.update(language=language)
        assert f'href="{path}"' in desk.get("/admin/settings/").text


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("/2019/10/02/paroda/", "/naujienos/paroda/"),
        ("/paroda", "/naujienos/paroda/"),
        ("/en/2019/paroda/", "/en/news/paroda/"),
        ("/apie-mus/projektai/", "/p/projektai/"),
        ("/2019/muge/", "/naujienos/paroda/"),
        ("/post/mugė", "/naujienos/paroda/"),
        ("/post/„Muge\N{COMBINING DOT ABOVE}“", "/naujienos/paroda/"),
        ("/naujienos/Paroda/", "/naujienos/paroda/"),
        ("/nariai/projektai/", "/p/projektai/"),
        ("/en/members/projektai/", "/en/p/projektai/"),
        ("/2019/ES_parama/", "/p/ES_parama/"),
    ],
)
def test_an_address_of_the_former_website_leads_to_its_post_or_page(client, old, new):
    renamed = make_post("muge")
    renamed.slug = "paroda"
    renamed.save()
    page("projektai")
    page("ES_parama")
    for response in (client.get(old), client.head(old)):
        assert (response.status_code, response.url) == (302, new)
    assert client.post(old).status_code in (404, 405)


def test_the_portals_own_addresses_come_first(client):
    page("apie")
    assert client.get("/apie").url == "/apie/"
    page("rasyti")
    assert client.get("/nariai/nera/rasyti/").status_code == 404
    page("alfa")
    factories.member("Alfa")
    assert client.get("/nariai/alfa/").status_code == 200


def test_a_post_that_is_not_public_answers_as_if_it_did_not_exist(client):
    def answer():
        response = client.get("/2019/slapta/")
        return response.status_code, response.content

    missing = answer()
    assert missing[0] == 404
    later = timezone.now() + timedelta(days=1)
    for fields in ({"status": Post.Status.DRAFT}, {"members_only": True}, {"published_at": later}):
        hidden = page("slapta", **fields)
        assert answer() == missing
        hidden.delete()


@pytest.mark.parametrize(("path", "queries"), [("/2019/nera/", 2), ("/wp-login.php", 1), ("/a/%00/", 1)])
def test_a_404_costs_at_most_two_queries(client, django_assert_max_num_queries, monkeypatch, path, queries):
    # A running portal has the identity in memory. One of the queries is that of the menus.
    monkeypatch.setattr("cluster_portal.identity.current._last", [Identity.objects.get()])
    with django_assert_max_num_queries(queries):
        assert client.get(path).status_code == 404
