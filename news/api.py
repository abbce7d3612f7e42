"""The public API of the news: GET /api/v1/news and /api/v1/events."""

from datetime import date, datetime
from typing import Any

from django.conf import settings
from django.http import HttpRequest, HttpResponse, QueryDict
from django.utils.translation import get_language
from ninja import Query, Router, Schema

from cluster_portal.base.text.bilingual import text_language
from members.directory.api import Language, paginate_results, use_response_language
from members.models import Member
from news.models import Post

PAGE_SIZE = 12
router = Router(tags=["news"])


class CallOut(Schema):
    # The last day to answer.
    last_day: date
    is_open: bool


class PostOut(Schema):
    slug: str
    title: str
    summary: str
    # The language of the title. It differs from the requested language if a translation is missing.
    language: Language
    published_at: datetime
    updated_at: datetime
    # The slug of the active member that the post is about.
    member: str | None
    # Null unless the post is a call for partners.
    call: CallOut | None
    url: str


class PostList(Schema):
    count: int
    next: str | None
    previous: str | None
    results: list[PostOut]


def _serialise_post(post: Post) -> dict[str, Any]:
    """Return a post's fields for the news API (the schema `PostOut`), in the current language."""
    member_slug = None
    if post.member and post.member.status == Member.Status.ACTIVE:
        member_slug = post.member.slug
    return {
        "slug": post.slug,
        "title": post.title,
        "summary": post.summary,
        "language": text_language(post, "title"),
        "published_at": post.published_at,
        "updated_at": post.updated_at,
        "member": member_slug,
        "call": None,
        "url": settings.SITE_URL + post.get_absolute_url(),
        **post.kind.api_fields(),
    }


@router.get("/news", response=PostList, summary="Published news, newest first", operation_id="news_api_list_posts")
def list_posts(
    request: HttpRequest, response: HttpResponse, lang: Language | None = None, page: int = Query(1, ge=1, le=100_000)
) -> dict:
    """List the posts, twelve to a page. A page past the end is empty.

    The language is that of `lang`, or else that of the Accept-Language header.
    """
    with use_response_language(request, response, lang):
        posts = Post.objects.published().in_news().select_related("member")
        result_page = paginate_results(request, posts, PAGE_SIZE, page, QueryDict(f"lang={get_language()}"))
        return {**result_page, "results": [_serialise_post(post) for post in result_page["results"]]}


class EventOut(Schema):
    slug: str
    title: str
    summary: str
    # The language of the title.
    language: Language
    starts_at: datetime
    ends_at: datetime
    # Empty if the event is online only.
    venue: str
    is_online: bool
    # Null if there is no limit.
    places: int | None
    # The last day to register. Null if registration is open until the event starts.
    last_day: date | None
    admits_guests: bool
    # Whether people can register at present.
    is_open: bool
    is_cancelled: bool
    url: str


class EventList(Schema):
    count: int
    next: str | None
    previous: str | None
    results: list[EventOut]


def _serialise_event(post: Post) -> dict[str, Any]:
    """Return an event's fields for the events API (the schema `EventOut`), in the current language."""
    return {
        "slug": post.slug,
        "title": post.title,
        "summary": post.summary,
        "starts_at": post.starts_at,
        "ends_at": post.ends_at,
        "venue": post.venue,
        "places": post.places,
        "last_day": post.last_day,
        "admits_guests": post.admits_guests,
        "is_open": post.is_open,
        "language": text_language(post, "title"),
        "is_online": post.is_online,
        "is_cancelled": bool(post.cancelled_at),
        "url": settings.SITE_URL + post.get_absolute_url(),
    }


@router.get(
    "/events",
    response=EventList,
    summary="Events: those to come, nearest first, then past ones",
    operation_id="news_api_list_events",
)
def list_events(
    request: HttpRequest, response: HttpResponse, lang: Language | None = None, page: int = Query(1, ge=1, le=100_000)
) -> dict:
    """List the events, twelve to a page. A page past the end is empty.

    The language is that of `lang`, or else that of the Accept-Language header.
    """
    with use_response_language(request, response, lang):
        events = Post.objects.published().agenda()
        result_page = paginate_results(request, events, PAGE_SIZE, page, QueryDict(f"lang={get_language()}"))
        return {**result_page, "results": [_serialise_event(post) for post in result_page["results"]]}
