"""Tests of the desk's lists of events, calls and news."""

from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone
from lxml import html

from news.desk.lists import ROWS_ON_PAGE
from news.models import CallAnswer, Post, Registration
from tests.support import factories

pytestmark = pytest.mark.django_db
NEWS = "/admin/news/post/"
EVENTS = f"{NEWS}events/"
CALLS = f"{NEWS}calls/"


def event(slug: str, days: int, **fields) -> Post:
    return factories.event(slug, starts_at=timezone.now() + timedelta(days=days), **fields)


def groups(answer) -> list[tuple[str, list[str]]]:
    """Return the headings of the list with the slugs of their posts."""
    return [(heading, [post.slug for post in posts]) for heading, posts, _count in answer.context["groups"]]


def rows(answer) -> list[str]:
    return [" ".join(row.text_content().split()) for row in html.fromstring(answer.text).find_class("row")]


def test_coming_events_are_first_then_drafts_then_past_ones(desk):
    for slug, days in (("later", 9), ("long-ago", -40), ("soon", 2), ("recent", -2)):
        event(slug, days)
    event("draft", 1, status="draft")
    factories.call()
    assert groups(desk.get(EVENTS)) == [
        ("Artimiausi renginiai", ["soon", "later"]),
        ("Juodraščiai", ["draft"]),
        ("Praėję renginiai", ["recent", "long-ago"]),
    ]


def test_an_events_row_says_its_places_its_attendance_or_its_state(desk):
    full = event("full", 1, places=1)
    event("cancelled", 2, cancelled_at=timezone.now())
    event("scheduled", 3, published_at=timezone.now() + timedelta(days=1))
    past = event("past", -1)
    for status in ("coming", "waiting", "cancelled"):
        Registration.objects.create(post=full, name=status, status=status)
    for attended in (True, False):
        Registration.objects.create(post=past, name="Ona", status="coming", attended=attended)
    expected = ["Užimta vietų: 1 iš 1 · laukia 1", "Atšauktas", "Suplanuota", "Dalyvavo: 1"]
    assert [words for words, row in zip(expected, rows(desk.get(EVENTS)), strict=True) if words not in row] == []


def test_open_calls_are_first_with_the_answers_that_stand(desk):
    factories.call("closed", is_closed_early=True)
    factories.call("draft", status="draft")
    answered = factories.call("open")
    for is_withdrawn in (True, False):
        CallAnswer.objects.create(post=answered, member=factories.member(), is_withdrawn=is_withdrawn)
    page = desk.get(CALLS)
    assert [slugs for _heading, slugs in groups(page)] == [["open"], ["draft"], ["closed"]]
    assert rows(page)[0].endswith("1 atsakymas")


def test_past_events_are_paged_within_the_search_at_a_fixed_number_of_queries(desk):
    event("coming", 1, title_lt="Žąsų ūkio mokymai")
    event("other", -1)
    desk.get(EVENTS)
    with CaptureQueriesContext(connection) as few:
        desk.get(EVENTS)
    few_queries = len(few)
    for number in range(ROWS_ON_PAGE + 1):
        event(f"past-{number}", -2 - number, title_lt="Žąsų mokymai")
    with CaptureQueriesContext(connection) as many:
        first = desk.get(f"{EVENTS}?q=mokymai+zasu")
    assert len(many) == few_queries
    assert [len(slugs) for _heading, slugs in groups(first)] == [1, ROWS_ON_PAGE]
    (next_page,) = html.fromstring(first.text).xpath("//a[@rel='next']/@href")
    assert groups(desk.get(EVENTS + next_page)) == [("Praėję renginiai", [f"past-{ROWS_ON_PAGE}"])]


@pytest.mark.parametrize(("url", "kind"), [(EVENTS, "event"), (CALLS, "call")])
def test_an_empty_list_says_so_and_offers_a_new_post_of_its_kind(desk, url, kind):
    page = desk.get(f"{url}?page=x").text
    assert ("Įrašų dar nėra" in page, f"{NEWS}add/?kind={kind}" in page) == (True, True)
    assert "Nieko nerasta" in desk.get(f"{url}?q=%00a").text


@pytest.mark.parametrize(
    ("query", "slugs"),
    [
        ("", {"news"}),
        ("?o=1&p=1", {"news"}),
        ("?state=events", {"event"}),
        ("?state=projects", {"project"}),
        ("?state=published", {"news", "event", "call"}),
        ("?q=Stendas", {"call"}),
    ],
)
def test_the_news_are_plain_news_until_a_filter_or_a_search_asks_for_more(desk, query, slugs):
    Post.objects.create(slug="news", title_lt="Alfa", body_lt="Tekstas", status="published")
    factories.event("event")
    factories.call("call")
    factories.project("project")
    assert {post.slug for post in desk.get(NEWS + query).context["cl"].result_list} == slugs


@pytest.mark.parametrize(("select_across", "expected"), [("0", "event"), ("1", "news")])
def test_an_action_takes_the_named_posts_of_any_kind_but_all_means_those_listed(desk, select_across, expected):
    Post.objects.create(slug="news", title_lt="Alfa", body_lt="Tekstas")
    draft = factories.event("event", status="draft")
    typed = {"action": "publish", "index": "0", "select_across": select_across, "_selected_action": [draft.pk]}
    assert desk.post(NEWS, typed).url == f"{NEWS}publish/?post={Post.objects.get(slug=expected).pk}"
