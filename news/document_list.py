"""The files of posts as one list: the page “Documents”, its card on the members' start page, and search results.

The files have no folders or permissions of their own. Whoever may read a post may open its files.
"""

from django.contrib.auth.models import AnonymousUser
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.utils.safestring import SafeString
from django.views.decorators.http import require_safe

from cluster_portal.country.lt.search import clean_query_with_warning, query_words
from cluster_portal.page_cache.parts import cached_part
from members.models import User
from members.permissions import members_only_page
from news.models import Post
from news.models.document import Document, DocumentQuerySet
from news.permissions import readable_posts

PAGE_SIZE = 20
ON_START_PAGE = 4


def readable_documents(user: User | AnonymousUser) -> DocumentQuerySet:
    """Return the files of the published posts that the user may read, newest first.

    Staff may also download the files of drafts, but these are not listed, so that staff see what members see.
    """
    return Document.objects.filter(post__in=readable_posts(user).findable()).newest_first()


@cached_part
def render_documents_card(*, is_for_member: bool) -> SafeString:
    """Render the card of the newest files for the members' start page. Pass the reader's `may_read_for_members`."""
    posts = Post.objects.for_reader(is_for_member=is_for_member).findable()
    files = Document.objects.filter(post__in=posts).newest_first()
    return render_to_string("news/documents/newest.html", {"documents": files[:ON_START_PAGE]})


@require_safe
@members_only_page
def document_list_view(request: HttpRequest) -> HttpResponse:
    """List the files that the user may read, or those whose names match the query `q`."""
    query, too_long = clean_query_with_warning(request.GET.get("q", ""))
    files = readable_documents(request.user).select_related("post")
    if query:
        files = files.named(query_words(query))
    page = Paginator(files, PAGE_SIZE).get_page(request.GET.get("page"))
    return render(request, "news/documents/list.html", {"page_obj": page, "q": query, "too_long": too_long})
