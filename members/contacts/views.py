"""The page on which members find each other's people."""

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from cluster_portal.country.lt.search import clean_query_with_warning
from members.contacts.listing import build_contact_entries, contact_counts, may_be_listed, search_people
from members.permissions import logged_in_user_or_403, members_only_page

PAGE_SIZE = 30


@require_safe
@members_only_page
def contact_list(request: HttpRequest) -> HttpResponse:
    query, warning = clean_query_with_warning(request.GET.get("q", ""))
    page = Paginator(search_people(query), PAGE_SIZE).get_page(request.GET.get("page"))
    context = {
        "query": query,
        "warning": warning,
        "page_obj": page,
        "entries": build_contact_entries(page),
        "counts": contact_counts(),
        "may_be_listed": may_be_listed(logged_in_user_or_403(request)),
    }
    return render(request, "members/contacts/list.html", context)
