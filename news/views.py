"""Public pages of the news."""

from typing import Any

from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.contrib.auth.models import AnonymousUser
from django.core.paginator import Paginator
from django.db.models import Q
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils.cache import add_never_cache_headers
from django.utils.translation import gettext
from django.views.decorators.http import require_safe

from cluster_portal.base.text.bilingual import text_language
from cluster_portal.base.uploads.kept import attachment_response
from cluster_portal.desk.entrance import asks_staff
from cluster_portal.page_cache.pages import public_page
from members.directory import schema_org
from members.models import Member, User
from news.calls import answering as calls
from news.events import answering
from news.events import views as events
from news.models import Document, Post
from news.respondents import logged_in
from news.slugs import find_post
from news.text import PICTURE

PAGE_SIZE = 12


@login_not_required
@require_safe
@public_page("page")
def post_list(request: HttpRequest) -> HttpResponse:
    """The posts that the visitor may read, newest first, twelve a page; a page number out of range shows the nearest
    page.
    """
    posts = Post.objects.visible_to(request.user)
    page = Paginator(posts, PAGE_SIZE).get_page(request.GET.get("page"))
    return render(request, "news/list.html", {"page_obj": page})


@login_not_required
@require_safe
@public_page()
def post_detail(request: HttpRequest, slug: str) -> HttpResponse:
    """One post with its neighbours in time; what the visitor may not read answers 404, as if it were not there."""
    post = find_post(Post.objects.visible_to(request.user).select_related("member__municipality"), slug)
    if post.slug != slug:
        response = redirect(reverse("news:detail", args=[post.slug], query=request.GET), permanent=True)
        add_never_cache_headers(response)  # The old slug may come back, and the next visitor may not read the post.
        return response
    return render(request, "news/detail.html", post_context(post, request.user))


@login_not_required
@require_safe
@asks_staff
def post_file(request: HttpRequest, pk: int) -> HttpResponseBase:
    file = get_object_or_404(Document, pk=pk, post__in=Post.objects.with_files_for(request.user))
    return attachment_response(request, file)


def post_context(post: Post, user: User | AnonymousUser) -> dict[str, Any]:
    """What the page of a post shows this person, in the current language."""
    posts, person = Post.objects.visible_to(user), logged_in(user)
    member = post.member if post.member and post.member.status == Member.Status.ACTIVE else None
    time, key = post.published_at, post.pk or 0  # none yet: the preview of a new post
    newer = Q(published_at__gt=time) | Q(published_at=time, pk__gt=key)
    older = Q(published_at__lt=time) | Q(published_at=time, pk__lt=key)
    pictures = PICTURE.search(post.body)
    return {
        **({"shared_picture": (f"/media/{pictures[0]}", *pictures.groups())} if pictures else {}),
        **(answering.panel(post, person) if post.is_event else {}),
        **(calls.panel(post, user, person) if post.is_call else {}),
        "post": post,
        "linked_data": linked_data(post, member),
        "member": member,
        "newer": posts.filter(newer).order_by("published_at", "pk").first(),
        "older": posts.filter(older).first(),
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
