"""The public API of the news: GET /api/v1/news and /api/v1/events."""

from datetime import date, datetime

from django.conf import settings
from django.http import HttpRequest, HttpResponse, QueryDict
from django.utils.translation import get_language
from ninja import Query, Router, Schema

from cluster_portal.base.text.bilingual import text_language
from members.directory.api import Language, answer_language, page_of
from news.models import Post

PAGE_SIZE = 12
router = Router(tags=["news"])


class CallOut(Schema):
    last_day: date  # to answer
    is_open: bool


class PostOut(Schema):
    slug: str
    title: str
    summary: str
    language: Language  # of the title: the other language where a translation is missing
    published_at: datetime
    updated_at: datetime
    member: str | None  # slug of the member that the post is about
    call: CallOut | None  # where the post is a call for partners
    url: str


class PostList(Schema):
    count: int
    next: str | None
    previous: str | None
    results: list[PostOut]


@router.get("/news", response=PostList, summary="Published news, newest first", operation_id="news_api_list_posts")
def list_posts(
    request: HttpRequest, response: HttpResponse, lang: Language | None = None, page: int = Query(1, ge=1, le=100_000)
) -> dict:
    """Twelve posts a page in `lang`, else as Accept-Language says; a page past the end is empty."""
    with answer_language(request, response, lang):
        posts = Post.objects.published().select_related("member")
        found = page_of(request, posts, PAGE_SIZE, page, QueryDict(f"lang={get_language()}"))
        results = [
            {
                "slug": post.slug,
                "title": post.title,
                "summary": post.summary,
                "language": text_language(post, "title"),
                "published_at": post.published_at,
                "updated_at": post.updated_at,
                "member": post.member.slug if post.member and post.member.status == "active" else None,
                "call": {"last_day": post.answer_by, "is_open": post.takes_answers} if post.is_call else None,
                "url": settings.SITE_URL + post.get_absolute_url(),
            }
            for post in found["results"]
        ]
        return {**found, "results": results}


class EventOut(Schema):
    slug: str
    title: str
    summary: str
    language: Language  # of the title
    starts_at: datetime
    ends_at: datetime
    venue: str  # empty where it is online only
    is_online: bool
    places: int | None  # null: no limit
    last_day: date | None  # to register; null: until it starts
    admits_guests: bool
    is_open: bool  # for registration
    is_cancelled: bool
    url: str


class EventList(Schema):
    count: int
    next: str | None
    previous: str | None
    results: list[EventOut]


@router.get(
    "/events",
    response=EventList,
    summary="Events: those to come, nearest first, then past ones",
    operation_id="news_api_list_events",
)
def list_events(
    request: HttpRequest, response: HttpResponse, lang: Language | None = None, page: int = Query(1, ge=1, le=100_000)
) -> dict:
    """Twelve events a page in `lang`, else as Accept-Language says; a page past the end is empty."""
    with answer_language(request, response, lang):
        found = page_of(
            request, Post.objects.published().agenda(), PAGE_SIZE, page, QueryDict(f"lang={get_language()}")
        )
        results = [
            {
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
            for post in found["results"]
        ]
        return {**found, "results": results}
