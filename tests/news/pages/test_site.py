"""Tests of pages on the site: their address, their links in the menu and the footer, and where they never appear."""

import re
from datetime import timedelta

import pytest
from django.db import IntegrityError, connection, transaction
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from members.models import Representative
from news.models import Post
from tests.support import factories
from tests.support.markup import markup
from tests.support.news.pages.factories import page

pytestmark = pytest.mark.django_db


def linked(client, part: str, path: str = "/apie/") -> list[str]:
    """Return the titles of the pages that the "header" or the "footer" links to, in order."""
    html = re.search(rf"<{part}\b.*?</{part}>", markup(client.get(path)))[0]
    return list(dict.fromkeys(re.findall(r'<a href="(?:/en)?/p/[^>]* lang="\w+"[^>]*> ?([^<]+?) ?</a>', html)))


def test_a_page_has_one_address_to_which_the_others_lead(client):
    moved = page("senas")
    moved.slug = "projektai"
    moved.save()
    factories.call("stendas")
    assert [client.get(path).status_code for path in ("/p/projektai/", "/en/p/projektai/")] == [200, 200]
    assert client.get("/p/senas/").url == client.get("/naujienos/projektai/").url == "/p/projektai/"
    assert client.get("/p/stendas/").url == "/naujienos/stendas/"


def test_a_page_is_found_but_has_no_date_and_is_in_no_news(client):
    member = factories.member()
    page(published_at=timezone.now().replace(year=2019, day=1), member=member, corrections_lt="2019-05-01: Pataisyta")
    assert "/en/p/projektai/" in client.get("/sitemap.xml").text
    for path in ("/p/projektai/", "/paieska/?q=projektai"):
        html = client.get(path).text
        assert "/p/projektai/" in html
        assert not re.search(r"\b2019\b", html)
    for path in ("/", "/naujienos/", "/naujienos/atom.xml", "/api/v1/news", member.get_absolute_url()):
        assert "Projektai" not in client.get(path).text


def test_the_menu_and_the_footer_link_to_pages_in_the_chosen_order(client):
    page("paslaugos", linked_from="menu")
    page("komanda", linked_from="menu", position=2, title_en="Team")
    page("projektai", linked_from="menu", position=1, short_title_lt="Darbai")
    page("rekvizitai", linked_from="footer", title_en="Company details", short_title_en="Details")
    page("niekur")
    assert linked(client, "header") == ["Darbai", "Komanda", "Paslaugos"]
    assert linked(client, "header", "/en/about/") == ["Darbai", "Team", "Paslaugos"]
    assert linked(client, "footer", "/en/about/") == ["Details"]
    current = re.findall(r'href="([^"]+)"[^>]* aria-current="page"', markup(client.get("/p/komanda/")))
    assert set(current) == {"/p/komanda/"}


def test_links_that_would_overfill_the_bar_are_folded(client):
    page(linked_from="menu")
    assert 'class="in-bar"' not in client.get("/apie/").text
    page("paslaugos-ir-mokymai", linked_from="menu")
    assert 'class="in-bar"' in client.get("/apie/").text


def test_only_those_who_may_read_a_page_get_its_link(client, applicant):
    page("juodrastis", linked_from="menu", status=Post.Status.DRAFT)
    page("rytoj", linked_from="menu", published_at=timezone.now() + timedelta(days=1))
    page("nariams", linked_from="menu", members_only=True)
    assert linked(client, "header") == []
    client.force_login(applicant)
    assert linked(client, "header") == []
    Representative.objects.create(member=factories.member(), user=applicant, role="editor")
    assert linked(client, "header") == ["Nariams"]


def test_the_links_are_read_in_one_query(client):
    page(linked_from="menu")
    with CaptureQueriesContext(connection) as queries:
        assert linked(client, "header") == ["Projektai"]
    assert sum("linked_from" in query["sql"] for query in queries) == 1


def test_a_page_cannot_be_an_event():
    with pytest.raises(IntegrityError, match="page_is_only_a_page"), transaction.atomic():
        factories.event(is_page=True)


@pytest.mark.parametrize(
    ("description", "size", "is_logo"),
    [
        ("Finansuoja Europos Sąjunga", "1440x320", True),
        ("Fondo logotipas", "900x900", True),
        ("Technologo stendas su logotipu", "1440x960", False),
    ],
)
def test_a_logo_is_told_from_a_photograph(description, size, is_logo):
    html = Post(is_page=True, body_lt=f"![{description}](/media/news/0123456789abcdef-{size}.webp)").page_html
    assert ('class="text-logo"' in html) is is_logo


def test_an_english_page_keeps_the_lithuanian_pictures_and_their_size(client):
    emblem = "![Finansuoja Europos Sąjunga](/media/news/0123456789abcdef-1440x320.webp)"
    page(body_lt=f"{emblem}\n\nProjektas", body_en="A project")
    assert '<img class="text-logo" src="/media/news/0123456789abcdef' in client.get("/en/p/projektai/").text
