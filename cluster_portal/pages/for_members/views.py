"""The view of the members' start page."""

from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from members.people.represented import represented_by
from members.permissions import signed_in
from news.events.marks import coming_events


@require_safe
def for_members(request: HttpRequest) -> HttpResponse:
    """Show a member's person what waits for them, and what is on in the cluster."""
    user = signed_in(request)
    members = list(represented_by(user.email))
    if not members:
        raise PermissionDenied
    context = {
        "members": members,
        "coming_events": coming_events(user),
    }
    return render(request, "pages/for_members/start.html", context)
