"""The files of posts as one list: the page “Documents”, its card on the members' start page, and search results."""

from django.contrib.auth.models import AnonymousUser
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from cluster_portal.country.lt.search import query_words, searched
from members.models import User
from members.permissions import members_only_page
from news.models.document import Document, DocumentQuerySet
from news.permissions import readable_posts

PAGE_SIZE = 20
ON_START_PAGE = 4


def readable_documents(user: User | AnonymousUser) -> DocumentQuerySet:
    """Return the files of the published posts that the user may read, newest first.

    Staff may also download the files of drafts, but these are not listed, so that staff see what members see.
    """
    return Document.objects.filter(post__in=readable_posts(user)).newest_first()


def newest_documents(user: User) -> DocumentQuerySet:
    """Return the files for the card on the members' start page."""
    return readable_documents(user)[:ON_START_PAGE]


@require_safe
@members_only_page
def documents(request: HttpRequest) -> HttpResponse:
    """List the files that the user may read, or those whose names match the query `q`."""
    query, too_long = searched(request.GET.get("q", ""))
    files = readable_documents(request.user).select_related("post")
    if query:
        files = files.named(query_words(query))
    page = Paginator(files, PAGE_SIZE).get_page(request.GET.get("page"))
    return render(request, "news/documents/list.html", {"page_obj": page, "q": query, "too_long": too_long})
