"""The site-wide search over members, pages, posts and the names of their files."""

from urllib.parse import quote, urlencode

from django.contrib.auth.decorators import login_not_required
from django.core.paginator import Page, Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils.translation import gettext as _
from django.views.decorators.http import require_safe

from cluster_portal.country.lt.search import clean_query_with_warning, query_words
from cluster_portal.pages.fixed_pages import find_fixed_pages
from members.directory.cards import build_member_cards, with_card_data
from members.directory.highlight import Highlighter
from members.directory.match_excerpts import MatchExcerpt, bilingual_searched_texts, build_match_excerpts
from members.directory.partial_matches import build_partial_match_cards
from members.models import Member
from news.document_list import readable_documents
from news.models import Post, PostQuerySet
from news.text import markdown_to_html

FOUND_SHOWN = 9
DOCUMENTS_SHOWN = 5


@login_not_required
@require_safe
def search(request: HttpRequest) -> HttpResponse:
    """Show the members, posts and documents that match the query, correcting misspelt words.

    The posts are paginated. Only the first few members and documents are shown, because their own pages list them all.
    """
    q, too_long = clean_query_with_warning(request.GET.get("q", ""))
    typed = query_words(q)
    members = Member.objects.public()
    posts = Post.objects.visible_to(request.user).findable().defer("search_vector").prefetch_related("invited_area")
    documents = readable_documents(request.user).prefetch_related("post")
    # The extra document tells whether there are more than the page shows.
    found_documents = list(documents.named(typed)[: DOCUMENTS_SHOWN + 1])
    fixed_pages = find_fixed_pages(typed)

    # Spelling correction knows neither the names of files nor the fixed pages, so words that find one stay as they are.
    may_correct = bool(typed) and not found_documents and not fixed_pages
    member_words = typed
    if may_correct:
        member_words = members.corrected(typed)
    found_members = list(with_card_data(members.search_words(member_words), is_search=True)[:FOUND_SHOWN])

    # The posts are searched as typed first, because spelling correction does not know the words of members-only posts.
    post_words = typed
    page = _page_of_matching_posts(posts, typed, request.GET.get("page"))
    # If the words as typed find members or posts, they are spelt correctly, so no results for a correction are shown.
    if page.paginator.count:
        if member_words != typed:
            found_members = []
    elif may_correct and not (found_members and member_words == typed):
        post_words = posts.corrected(typed)
        page = _page_of_matching_posts(posts, post_words, request.GET.get("page"))
    found_posts = list(page)

    words = member_words if found_members else post_words
    did_you_mean = ""
    if words != typed and (found_members or found_posts):
        did_you_mean = " ".join(words)
        found_documents = list(documents.named(words)[: DOCUMENTS_SHOWN + 1])
        fixed_pages = find_fixed_pages(words)
    # Later pages of posts do not repeat the other results.
    shown_members = found_members
    partial = []
    room = FOUND_SHOWN - len(found_members)
    if page.number != 1 and found_posts:
        shown_members = []
        found_documents = []
        fixed_pages = []
    elif room:
        others = members.exclude(pk__in=[member.pk for member in found_members])
        has_results = bool(found_members or fixed_pages or found_documents or found_posts)
        partial = build_partial_match_cards(q, others, has_results=has_results)
    return render(
        request,
        "pages/search.html",
        {
            "q": q,
            "too_long": too_long,
            "cards": build_member_cards(shown_members, words),
            "partial_cards": partial[:room],
            "directory_url": f"{reverse('members:list')}?{urlencode({'q': q}, quote_via=quote)}",
            "has_more": len(partial) >= room,
            "documents": found_documents[:DOCUMENTS_SHOWN],
            "has_more_documents": len(found_documents) > DOCUMENTS_SHOWN,
            "fixed_pages": fixed_pages,
            "posts": found_posts,
            "posts_with_reasons": [(post, _matching_excerpts(post, words)) for post in found_posts],
            "has_pages": any(not post.kind.is_news for post in found_posts),
            "page_obj": page,
            "words": words,
            "did_you_mean": did_you_mean,
        },
    )


def _page_of_matching_posts(posts: PostQuerySet, words: list[str], number: str | None) -> Page[Post]:
    return Paginator(posts.search_words(words), FOUND_SHOWN).get_page(number)


def _matching_excerpts(post: Post, words: list[str]) -> list[MatchExcerpt]:
    """Return excerpts with those of the words that the post's title and summary do not show."""
    marker = Highlighter(words)
    label = _("In the text")
    sources = [
        *bilingual_searched_texts(label, post, "body", markdown_to_html),
        *bilingual_searched_texts(label, post, "title"),
        *bilingual_searched_texts(label, post, "summary"),
    ]
    return build_match_excerpts(marker, marker.words_in(f"{post.title} {post.summary}"), sources)
