"""The download of the catalogue: the directory, or what a search finds in it, as a PDF for a trade fair or a buyer."""

from allauth.core.ratelimit import respond_429
from django.contrib.auth.decorators import login_not_required
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from cluster_portal.base.concurrency import ConcurrencyLimit, respond_503_when_busy
from cluster_portal.base.requests.rate_limits import HOUR, client_ip, count_and_check_limit
from cluster_portal.desk.permissions import is_coordinator
from cluster_portal.identity.current import identity
from cluster_portal.reports.desk.views import download_response
from members.directory.catalogue.content import TITLE, render_catalogue
from members.directory.query import DirectoryQuery

# Only staff get a longer catalogue, because it needs much memory.
PUBLIC_MEMBERS_MAX = 60
HOURLY_CATALOGUES_PER_CLIENT = 30
CATALOGUES = ConcurrencyLimit(at_once=1, waiting=1)


@login_not_required
@require_safe
@respond_503_when_busy
def catalogue_view(request: HttpRequest) -> HttpResponse:
    """Download the members that match the directory's query parameters as a PDF."""
    wanted = DirectoryQuery.from_params(request.GET)
    count = len(wanted.matching_member_pks())
    is_staff = is_coordinator(request.user)
    # Without its unknown filter, an old link would give the catalogue of other members.
    if wanted.errors or not count or (count > PUBLIC_MEMBERS_MAX and not is_staff):
        context = {"wanted": wanted, "count": count, "most": PUBLIC_MEMBERS_MAX}
        return render(request, "members/no_catalogue.html", context, status=422 if count or wanted.errors else 404)
    if not is_staff and not count_and_check_limit("catalogues", client_ip(request), HOURLY_CATALOGUES_PER_CLIENT, HOUR):
        return respond_429(request)
    with CATALOGUES.occupy_slot():
        content = render_catalogue(wanted)
    return download_response(content, f"{identity().name} – {TITLE}", "pdf")
