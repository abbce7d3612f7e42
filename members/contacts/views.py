"""The page on which members find each other's people."""

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from cluster_portal.country.lt.search import searched
from members.contacts.listing import contact_counts, entries_of, may_be_listed, search_people
from members.permissions import members_only_page, signed_in

PAGE_SIZE = 30


@require_safe
@members_only_page
def contacts(request: HttpRequest) -> HttpResponse:
    """List the people who have agreed to it, or those of them who match the search `q`."""
    query, warning = searched(request.GET.get("q", ""))
    page = Paginator(search_people(query), PAGE_SIZE).get_page(request.GET.get("page"))
    context = {
        "query": query,
        "warning": warning,
        "page_obj": page,
        "entries": entries_of(page),
        "counts": contact_counts(),
        "may_be_listed": may_be_listed(signed_in(request)),
    }
    return render(request, "members/contacts/list.html", context)
