"""Tests of posts as tiles, of their order in the lists, and of their first picture."""

import re
from datetime import timedelta

import pytest
from django.template.loader import render_to_string
from django.utils import translation
from django.utils.html import strip_tags

from news.models import Post
from tests.support import factories
from tests.support.markup import markup
from tests.support.news.answers import logged_in
from tests.support.news.moments import at
from tests.support.news.posts import make_post
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db
HALL = "news/0123456789abcdef-1440x960.webp"
STAND = "news/fedcba9876543210-600x400.webp"


def tile(post: Post, **options) -> str:
    with translation.override("en"):
        return render_to_string("news/tile.html", {"post": Post.objects.for_tiles().get(pk=post.pk), **options})


def words(post: Post) -> str:
    return " ".join(strip_tags(tile(post)).split())


@pytest.mark.parametrize(
    ("english", "expected"),
    [
        (f"Text\n\n![A \\[new\\] stand](/media/{STAND}) ![Hall](/media/{HALL})", (STAND, "A [new] stand")),
        (f'<img width="9" src="/media/{STAND}">', (STAND, "")),
        (f"[A link](/media/{STAND}) ![Elsewhere](https://e.example/media/{STAND})", (HALL, "Salė")),
        ("", (HALL, "Salė")),
    ],
)
def test_the_first_picture_is_that_of_the_readers_text_or_else_of_the_lithuanian_one(english, expected):
    with translation.override("en"):
        assert Post(body_lt=f"![Salė](/media/{HALL})", body_en=english).first_picture == expected


def test_news_has_its_picture_or_a_sign_and_names_only_a_member_that_wrote_it():
    alfa = factories.member("Alfa")
    by_member = tile(make_post("a", body_lt=f"![Salė](/media/{HALL})", member=alfa, is_from_member=True))
    about = tile(make_post("b", member=alfa))
    marks = (HALL, 'loading="lazy"', "Alfa", 'class="sign')
    assert [mark in by_member for mark in marks] == [True, True, True, False]
    assert [mark in about for mark in marks] == [False, False, False, True]


def test_an_events_tile_follows_its_life(clock):
    clock.set_to(at(1, 9))
    event = factories.event(starts_at=at(14, 10), places=2, last_day=at(10, 0).date(), venue="Kaunas")
    assert words(event).endswith("Friday, 10:00 · Kaunas 2 places left")
    register(event, "ona")
    assert words(event).endswith("1 place left")
    register(event, "jonas")
    assert words(event).endswith("Full")
    for moment, state in ((at(11, 9), "Registration closed"), (at(14, 11), "Under way"), (at(15, 9), "Over")):
        clock.set_to(moment)
        assert words(event).endswith(state)
    assert "2027 · Kaunas" in words(event)


def test_tiles_keep_the_marks_of_cancelled_events_of_calls_and_of_posts_for_members():
    assert words(factories.event(cancelled_at=at(1, 9), places=5)).endswith("Cancelled")
    assert re.search("Partner search Answer by .* For members only$", words(factories.call(members_only=True)))


def test_the_news_list_only_news_with_the_next_events_and_open_calls_beside_them(client, clock):
    clock.set_to(at(2, 9))
    for day in (12, 1, 13, 10, 11):
        factories.event(f"d{day}", starts_at=at(day, 10))
    factories.call("open")
    factories.call("closed", is_closed_early=True)
    factories.call("private", members_only=True)
    make_post("news")
    listed, beside = markup(client.get("/en/news/")).split("Coming up")
    assert re.findall(r'href="/en/news/(\w+)/" lang', listed) == ["news"]
    assert re.findall(r'href="/en/news/(\w+)/" lang', beside) == ["d10", "d11", "d12", "open"]
    assert client.get("/api/v1/news").json()["count"] == client.get("/en/news/atom.xml").text.count("<entry") == 8


def test_the_pages_of_events_reach_every_past_event_and_closed_call(client, clock):
    clock.set_to(at(2, 9))
    expected = []
    for number in range(11):
        time = at(1, 9) - timedelta(days=2 * number)
        expected.append(factories.event(f"event{number}", starts_at=time).slug)
        published_at = time - timedelta(days=1)
        expected.append(factories.call(f"call{number}", published_at=published_at, answer_by=time.date()).slug)
    factories.call("private", members_only=True, is_closed_early=True)
    pages = markup(client.get("/renginiai/")) + markup(client.get("/renginiai/?page=2"))
    assert re.findall(r'class="cover" href="/naujienos/(\w+)/"', pages) == expected


def test_the_list_of_events_has_the_coming_ones_then_the_calls_then_the_past_ones(client, clock):
    clock.set_to(at(2, 9))
    factories.event("past", starts_at=at(1, 10))
    factories.event("coming", starts_at=at(3, 10), body_lt=f"![Salė](/media/{HALL})")
    factories.call("call")
    page = markup(client.get("/renginiai/"))
    assert re.findall(r'class="cover" href="/naujienos/(\w+)/"', page) == ["coming", "call", "past"]
    assert HALL in page


def test_only_a_public_post_is_shared_with_its_first_picture(coordinator, settings):
    def preview() -> dict[str, str]:
        page = markup(logged_in(coordinator.email.split("@")[0]).get("/naujienos/a/"))
        return dict(re.findall(r'property="og:(image[:\w]*)" content="([^"]*)"', page))

    post = make_post("a", body_lt=f"![Salė](/media/{HALL})")
    url = f"{settings.SITE_URL}/media/{HALL}.jpg"
    assert preview() == {"image": url, "image:width": "1440", "image:height": "960", "image:alt": "Salė"}
    post.members_only = True
    post.save()
    assert preview()["image"] != url
