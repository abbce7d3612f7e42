"""The list of events and calls, as a page and as a calendar."""

from typing import Any

from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.views.decorators.http import require_safe

from cluster_portal.page_cache.pages import public_page
from members.directory import schema_org
from news.events.calendar import for_everybody
from news.models import Post

PAGE_SIZE = 20
CLOSED_SHOWN = 3  # calls; the older ones stay in the news
IN_CALENDAR = 200  # the latest: years of a cluster's events


@login_not_required
@require_safe
@public_page("page")
def event_list(request: HttpRequest) -> HttpResponse:
    """The calls; then the events to come, the nearest first, and those that were, the latest first."""
    posts = Post.objects.visible_to(request.user)
    page = Paginator(posts.agenda(), PAGE_SIZE).get_page(request.GET.get("page"))
    calls = [*posts.open_calls(), *posts.closed_calls()[:CLOSED_SHOWN]] if page.number == 1 else []
    address = settings.SITE_URL + reverse("events:calendar")
    context = {"page_obj": page, "calls": calls, "subscription": f"webcal://{address.partition('://')[2]}"}
    return render(request, "news/events/list.html", context)


@login_not_required
@require_safe
@public_page()
def calendar(request: HttpRequest) -> HttpResponse:
    """Calendar programs do not log in, so it has the public ones alone."""
    posts = Post.objects.published().events_and_calls()[:IN_CALENDAR]
    return HttpResponse(for_everybody(list(posts)), content_type="text/calendar; charset=utf-8")


def linked_data(post: Post) -> dict[str, Any]:
    """The event in schema.org's words. The link to join is not public, so its page stands for it."""
    page = settings.SITE_URL + post.get_absolute_url()
    venue = [{"@type": "Place", "name": post.address, "address": post.address}] if post.address else []
    online = [{"@type": "VirtualLocation", "url": page}] if post.is_online else []
    mode = "Mixed" if venue and online else "Offline" if venue else "Online"
    facts = {
        "@type": "Event",
        "@id": f"{page}#event",
        "url": page,
        "name": post.title,
        "description": post.summary or post.beginning,
        "startDate": timezone.localtime(post.starts_at).isoformat(),
        "endDate": timezone.localtime(post.ends_at).isoformat(),
        "eventStatus": "https://schema.org/Event" + ("Cancelled" if post.cancelled_at else "Scheduled"),
        "eventAttendanceMode": f"https://schema.org/{mode}EventAttendanceMode",
        "location": venue + online,
        "maximumAttendeeCapacity": post.places,
        "organizer": schema_org.cluster(),
    }
    return {name: value for name, value in facts.items() if value}
