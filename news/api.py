"""The public API of the news: GET /api/v1/news."""

from datetime import datetime

from django.conf import settings
from django.http import HttpRequest, HttpResponse, QueryDict
from django.utils.translation import get_language
from ninja import Query, Router, Schema

from cluster_portal.base.text.bilingual import text_language
from members.directory.api import Language, answer_language, page_of
from news.models import Post

PAGE_SIZE = 12
router = Router(tags=["news"])


class PostOut(Schema):
    slug: str
    title: str
    summary: str
    language: Language  # of the title: the other language where a translation is missing
    published_at: datetime
    updated_at: datetime
    member: str | None  # slug of the member that the post is about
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
                "url": settings.SITE_URL + post.get_absolute_url(),
            }
            for post in found["results"]
        ]
        return {**found, "results": results}
