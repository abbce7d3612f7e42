"""The download of the catalogue: the directory, or what a search finds in it, as a PDF for a trade fair or a buyer."""

from allauth.core.ratelimit import respond_429
from django.contrib.auth.decorators import login_not_required
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from cluster_portal.base.concurrency import ConcurrencyLimit, respond_503_when_busy
from cluster_portal.base.requests.downloads import download_response
from cluster_portal.base.requests.rate_limits import HOUR, client_ip, count_and_check_limit, is_limit_reached
from cluster_portal.desk.permissions import is_coordinator
from cluster_portal.identity.current import identity
from members.directory.catalogue.content import TITLE, render_catalogue
from members.directory.query import DirectoryQuery

# The typesetter needs over half a megabyte of memory for each member.
PUBLIC_MEMBERS_MAX = 60
STAFF_MEMBERS_MAX = 500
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
    most = STAFF_MEMBERS_MAX if is_staff else PUBLIC_MEMBERS_MAX
    # Without its unknown filter, an old link would give the catalogue of other members.
    if wanted.errors or not count or count > most:
        context = {"wanted": wanted, "count": count, "most": most}
        return render(request, "members/no_catalogue.html", context, status=422 if count or wanted.errors else 404)
    if not is_staff and is_limit_reached("catalogues", client_ip(request), HOURLY_CATALOGUES_PER_CLIENT):
        return respond_429(request)
    with CATALOGUES.occupy_slot():
        content = render_catalogue(wanted)
    # Visitors of a fair share one network, so an answer of "busy" must not use up their allowance.
    if not is_staff:
        count_and_check_limit("catalogues", client_ip(request), HOURLY_CATALOGUES_PER_CLIENT, HOUR)
    return download_response(content, f"{identity().name} – {TITLE}.pdf")
