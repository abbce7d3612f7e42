"""Public pages of the news."""

from typing import Any

from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.contrib.auth.models import AnonymousUser
from django.core.paginator import Paginator
from django.db.models import Case, Q, When
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.utils.cache import add_never_cache_headers
from django.utils.translation import gettext
from django.views.decorators.http import require_safe

from cluster_portal.base.addresses import address
from cluster_portal.base.required import required
from cluster_portal.base.text.bilingual import text_language
from cluster_portal.base.uploads.kept import attachment_response
from cluster_portal.base.uploads.photos import size_of
from cluster_portal.desk.entrance import asks_staff
from cluster_portal.page_cache.pages import public_page
from members.directory import schema_org
from members.models import Member, User
from news.models import Post
from news.permissions import downloadable_files, readable_posts
from news.respondents import logged_in
from news.slugs import find_post

PAGE_SIZE = 12
# This many fill the first row of the list. Later events stay among the other posts.
NEXT_EVENTS_SHOWN = 3


@login_not_required
@require_safe
@public_page("page")
def post_list(request: HttpRequest) -> HttpResponse:
    """List the posts that the visitor may read: the next events, soonest first, and then the others, newest first.

    A page number out of range shows the nearest page.
    """
    posts = readable_posts(request.user).in_news()
    next_events = posts.upcoming()[:NEXT_EVENTS_SHOWN].values("pk")
    marked = posts.for_tiles().annotate(is_next_event=Q(pk__in=next_events))
    start_if_next = Case(When(is_next_event=True, then="starts_at"))
    in_order = marked.order_by(start_if_next.asc(nulls_last=True), "-published_at", "-pk")
    page = Paginator(in_order, PAGE_SIZE).get_page(request.GET.get("page"))
    return render(request, "news/list.html", {"page_obj": page})


@login_not_required
@require_safe
@public_page()
def post_detail(request: HttpRequest, slug: str) -> HttpResponse:
    """Show a post, or redirect to it from a former slug. A post that the visitor may not read answers 404."""
    post = find_post(readable_posts(request.user).select_related("member__municipality"), slug)
    url_name = post.kind.url_name
    if post.slug != slug or required(request.resolver_match).view_name != url_name:
        response = redirect(reverse(url_name, args=[post.slug], query=request.GET), permanent=True)
        # The old slug may be used again, and the next visitor may not be allowed to read the post.
        add_never_cache_headers(response)
        return response
    return render(request, post.kind.template, post_context(post, request.user))


@login_not_required
@require_safe
@asks_staff
def post_file(request: HttpRequest, pk: int) -> HttpResponseBase:
    """Serve a file that is attached to a post, or answer 404 if the user may not download it."""
    file = get_object_or_404(downloadable_files(request.user), pk=pk)
    return attachment_response(request, file)


def post_context(post: Post, user: User | AnonymousUser) -> dict[str, Any]:
    """Return the template context of a post's page for this user. The post may be an unsaved preview."""
    member = None
    if post.member and post.member.status == Member.Status.ACTIVE:
        member = post.member
    context = {
        **post.kind.panel_context(user, logged_in(user)),
        **neighbours(post, user),
        "post": post,
        "linked_data": linked_data(post, member),
        "member": member,
    }
    picture = post.first_picture
    # The service that makes a preview is not logged in, so it could not fetch the picture of a members-only post.
    if picture and not post.members_only:
        context["shared_picture"] = (address("media", picture.name), *size_of(picture.name))
        context["shared_picture_alt"] = picture.alt
    return context


def neighbours(post: Post, user: User | AnonymousUser) -> dict[str, Post | None]:
    """Return `{"newer": ..., "older": ...}`: the posts next to this one in the user's list of news, or None."""
    if not post.kind.is_news:
        return {"newer": None, "older": None}
    posts = readable_posts(user).in_news()
    time = post.published_at
    # The preview of a new post has no primary key.
    pk = post.pk or 0
    is_newer = Q(published_at__gt=time) | Q(published_at=time, pk__gt=pk)
    is_older = Q(published_at__lt=time) | Q(published_at=time, pk__lt=pk)
    return {
        "newer": posts.filter(is_newer).order_by("published_at", "pk").first(),
        "older": posts.filter(is_older).first(),
    }


def linked_data(post: Post, member: Member | None) -> list[dict[str, Any]]:
    """Return the schema.org objects for a post's page: the article, the event if it is one, and the breadcrumbs.

    `member` is the member that the article is about, if any.
    """
    if not post.kind.is_news:
        return post.kind.linked_data()
    page_url = settings.SITE_URL + post.get_absolute_url()
    properties = {
        "@type": "NewsArticle",
        "@id": page_url,
        "mainEntityOfPage": page_url,
        "headline": post.title,
        "description": post.summary,
        "inLanguage": text_language(post, "title"),
        "datePublished": post.published_at.isoformat(),
        "dateModified": max(post.published_at, post.updated_at).isoformat(),
        "author": schema_org.cluster(),
        "publisher": schema_org.cluster(),
    }
    if member:
        member_url = settings.SITE_URL + member.get_absolute_url()
        properties["about"] = {"@type": "Organization", "@id": member_url, "name": member.name}
        if post.is_from_member:
            properties["author"] = properties["about"]
    article = {name: value for name, value in properties.items() if value}
    breadcrumbs = schema_org.breadcrumbs((gettext("News"), reverse("news:list")), (post.title, ""))
    return [article, *post.kind.linked_data(), breadcrumbs]
