"""The public list of events and calls, as a page and as a calendar feed."""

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
from cluster_portal.page_cache.parts import cached_part
from members.directory import schema_org
from members.permissions import may_read_for_members
from news.events.calendar import public_ics_feed
from news.events.status_labels import LabelledEvent, label_events_for_user
from news.models import Post
from news.permissions import readable_posts

PAGE_SIZE = 20
# The calendar has the latest entries. This many cover several years of a cluster's events.
CALENDAR_ENTRIES_MAX = 200


@login_not_required
@require_safe
@public_page("page")
def event_list(request: HttpRequest) -> HttpResponse:
    """Show the public list of events: the coming ones, soonest first, then the past ones, latest first.

    The first page also lists the open calls for partners, and closed ones stand among the past events. A logged-in
    person sees which events they are registered for.
    """
    posts = readable_posts(request.user).for_tiles()
    page = Paginator(posts.agenda_with_closed_calls(), PAGE_SIZE).get_page(request.GET.get("page"))
    events = label_events_for_user([post for post in page if post.is_event], request.user)
    labelled = {event.post: event for event in events}
    calls = []
    if page.number == 1:
        calls = _load_open_calls(is_for_member=may_read_for_members(request.user))
    calendar_url = settings.SITE_URL + reverse("events:calendar")
    context = {
        "page_obj": page,
        "coming": [event for event in events if not event.post.is_over],
        "past": [labelled.get(post, LabelledEvent(post)) for post in page if post.is_call or post.is_over],
        "calls": calls,
        "subscription": f"webcal://{calendar_url.partition('://')[2]}",
    }
    return render(request, "news/events/list.html", context)


@cached_part
def _load_open_calls(*, is_for_member: bool) -> list[Post]:
    return list(Post.objects.for_reader(is_for_member=is_for_member).for_tiles().open_calls())


@login_not_required
@require_safe
@public_page()
def calendar_feed(request: HttpRequest) -> HttpResponse:
    """Serve the calendar feed. It has only public posts, because calendar programs do not log in."""
    posts = Post.objects.published().events_and_calls()[:CALENDAR_ENTRIES_MAX]
    return HttpResponse(public_ics_feed(list(posts)), content_type="text/calendar; charset=utf-8")


def event_json_ld(post: Post) -> dict[str, Any]:
    """Return the event as a schema.org object. The link to join is private, so the event's page is given instead."""
    page = settings.SITE_URL + post.get_absolute_url()
    locations = []
    if post.address:
        locations.append({"@type": "Place", "name": post.address, "address": post.address})
    if post.is_online:
        locations.append({"@type": "VirtualLocation", "url": page})
    if not post.address:
        mode = "Online"
    elif post.is_online:
        mode = "Mixed"
    else:
        mode = "Offline"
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
        "location": locations,
        "maximumAttendeeCapacity": post.places,
        "organizer": schema_org.cluster_json_ld(),
    }
    return {name: value for name, value in facts.items() if value}
