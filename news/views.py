"""Public pages of the news."""

from typing import Any

from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.core.paginator import Paginator
from django.db.models import Q
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.urls import reverse
from django.utils.translation import gettext
from django.views.decorators.http import require_safe

from cluster_portal.base.text.bilingual import text_language
from cluster_portal.page_cache.pages import public_page
from members.directory import schema_org
from members.models import Member
from news.events import answering
from news.events import views as events
from news.events.people import Registrant
from news.models import Post
from news.text import PICTURE

PAGE_SIZE = 12


@login_not_required
@require_safe
@public_page("page")
def post_list(request: HttpRequest) -> HttpResponse:
    """Published posts, newest first, twelve a page; a page number out of range shows the nearest page."""
    page = Paginator(Post.objects.published(), PAGE_SIZE).get_page(request.GET.get("page"))
    return render(
        request, "news/list.html", {"page_obj": page, "has_events": Post.objects.published().agenda().exists()}
    )


@login_not_required
@require_safe
@public_page()
def post_detail(request: HttpRequest, slug: str) -> HttpResponse:
    """One published post with its neighbours in time; drafts and posts of the future answer 404."""
    post = get_object_or_404(Post.objects.published().select_related("member__municipality"), slug=slug)
    return render(request, "news/detail.html", post_context(post, answering.visitor(request)))


def post_context(post: Post, visitor: Registrant | None = None) -> dict[str, Any]:
    """What the page of a post shows, in the current language."""
    member = post.member if post.member and post.member.status == Member.Status.ACTIVE else None
    time, key = post.published_at, post.pk or 0  # none yet: the preview of a new post
    newer = Q(published_at__gt=time) | Q(published_at=time, pk__gt=key)
    older = Q(published_at__lt=time) | Q(published_at=time, pk__lt=key)
    pictures = PICTURE.search(post.body)
    return {
        **({"shared_picture": (f"/media/{pictures[0]}", *pictures.groups())} if pictures else {}),
        **(answering.panel(post, visitor) if post.is_event else {}),
        "post": post,
        "linked_data": linked_data(post, member),
        "member": member,
        "newer": Post.objects.published().filter(newer).order_by("published_at", "pk").first(),
        "older": Post.objects.published().filter(older).first(),
    }


def linked_data(post: Post, member: Member | None) -> list[dict[str, Any]]:
    """The post and its place in the portal in schema.org's words, in the language in which it is shown."""
    page = settings.SITE_URL + post.get_absolute_url()
    article = {
        "@type": "NewsArticle",
        "@id": page,
        "mainEntityOfPage": page,
        "headline": post.title,
        "description": post.summary,
        "inLanguage": text_language(post, "title"),
        "datePublished": post.published_at.isoformat(),
        "dateModified": max(post.published_at, post.updated_at).isoformat(),
        "author": schema_org.cluster(),
        "publisher": schema_org.cluster(),
        "about": {"@type": "Organization", "@id": settings.SITE_URL + member.get_absolute_url(), "name": member.name}
        if member
        else "",
    }
    crumbs = schema_org.breadcrumbs((gettext("News"), reverse("news:list")), (post.title, ""))
    event = [events.linked_data(post)] if post.is_event else []
    return [{name: value for name, value in article.items() if value}, *event, crumbs]
