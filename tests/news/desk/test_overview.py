"""Tests of what the overviews of all posts share: the state, the actions, the details and the place in the menu."""

from datetime import timedelta

import pytest
from django.utils import timezone
from lxml import html

from cluster_portal.desk.timeline import logged_entries
from news.models import Post
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.moments import at
from tests.support.news.posts import news_post

pytestmark = pytest.mark.django_db
POSTS = "/admin/news/post/"


def find(answer, path: str) -> list[str]:
    """Return the texts or attributes that the XPath finds on the page."""
    found = html.fromstring(answer.text).xpath(path)
    return [" ".join((one if isinstance(one, str) else one.text_content()).split()) for one in found]


@pytest.mark.parametrize(
    ("fields", "days", "states", "filled", "final"),
    [
        ({"status": "draft"}, 0, ["Juodraštis"], ["publish/?post={pk}"], "{pk}/delete/"),
        ({"status": "published"}, 2, ["Suplanuota"], [], "take-back/?post={pk}"),
        ({"status": "published", "members_only": True}, -2, ["Paskelbta", "Tik nariams"], [], "take-back/?post={pk}"),
    ],
)
def test_the_header_says_the_state_and_offers_what_fits_it(desk, fields, days, states, filled, final):
    post = news_post(published_at=timezone.now() + timedelta(days=days), **fields)
    page = desk.get(f"{POSTS}{post.pk}/")
    assert find(page, "//div[@class='name']/span") == states
    assert find(page, "//main//a[@class='button']/@href") == [POSTS + url.format(pk=post.pk) for url in filled]
    assert find(page, "//div[@class='head']//details//a/@href")[-1] == POSTS + final.format(pk=post.pk)


def test_the_details_show_the_text_the_files_and_the_history(desk):
    post = news_post(body_lt="**Svarbu**")
    file = factories.document(post)
    Post.objects.update(title_lt="Beta")
    page = desk.get(f"{POSTS}{post.pk}/")
    assert "<strong>Svarbu</strong>" in page.text
    assert find(page, f"//a[@href='{file.get_absolute_url()}']") == ["Protokolas.pdf"]
    assert "Alfa → Beta" in find(page, "//*[@id='timeline']")[0]


@pytest.mark.parametrize(
    ("make_post", "pairs"),
    [
        (lambda: factories.event(places=20), ["Kaunas", "20", "Nariai ir svečiai", "Visi"]),
        (
            lambda: factories.call(offers=["dažymas"], members_only=True),
            ["dažymas", "Tik koordinatorius", "Tik nariai"],
        ),
    ],
)
def test_the_details_have_the_facts_of_the_kind_without_the_empty_ones(desk, make_post, pairs):
    page = desk.get(f"{POSTS}{make_post().pk}/?tab=details")
    assert find(page, "//dl[@class='pairs']//dd")[1:-1] == pairs


@pytest.mark.parametrize(
    ("make_post", "section", "list_url"),
    [
        (news_post, "Naujienos", POSTS),
        (factories.event, "Renginiai", f"{POSTS}events/"),
        (factories.call, "Renginiai", f"{POSTS}calls/"),
    ],
)
def test_every_page_of_a_post_is_in_the_section_of_its_kind_and_leads_back(desk, make_post, section, list_url):
    post = make_post(status="draft")
    overview = f"{POSTS}{post.pk}/"
    ways_back = {
        overview: list_url,
        f"{POSTS}add/?kind={post.kind.name}": list_url,
        f"{overview}change/": overview,
        f"{overview}delete/": overview,
        f"{POSTS}publish/?post={post.pk}": overview,
    }
    for url, back in ways_back.items():
        page = desk.get(url)
        assert set(find(page, "//header//nav/a[@aria-current]")) == {section}, url
        assert find(page, "//a[@class='link back']/@href") == [back], url


def test_saving_publishing_and_unpublishing_end_on_the_overview(desk):
    added = desk.post(f"{POSTS}add/?kind=news", {"title_lt": "Alfa", "body_lt": "Tekstas", "_save": ""})
    pk = Post.objects.get().pk
    saved = desk.post(f"{POSTS}{pk}/change/", filled_in(desk.get(f"{POSTS}{pk}/change/"), "title_lt"))
    published = desk.post(f"{POSTS}publish/?post={pk}")
    unpublished = desk.post(f"{POSTS}take-back/?post={pk}")
    assert {answer.url for answer in (added, saved, published, unpublished)} == {f"{POSTS}{pk}/"}


def test_a_deleted_draft_leads_to_the_list_of_its_kind(desk):
    draft = factories.event(status="draft")
    assert desk.post(f"{POSTS}{draft.pk}/delete/", {"post": "yes"}).url == f"{POSTS}events/"


@pytest.mark.parametrize(("seconds", "shown"), [(20, []), (60, ["published_at"])])
def test_the_timeline_shows_no_change_between_two_times_that_read_the_same(seconds, shown):
    post = news_post(published_at=at(4, 10))
    Post.objects.update(published_at=at(4, 10) + timedelta(seconds=seconds))
    assert [change.field.name for entry in logged_entries(post) for change in entry.changes] == shown
