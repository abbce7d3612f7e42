"""Events, and the last days of calls, as entries for calendars (RFC 5545): one that is emailed, and all to subscribe
to.
"""

from collections.abc import Sequence
from datetime import UTC, timedelta
from uuid import NAMESPACE_URL, uuid5

import icalendar
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.required import required
from cluster_portal.base.text.cleaning import ascii_address
from cluster_portal.identity.current import identity
from news.models import Post

CONFIRMED, CANCELLED = "CONFIRMED", "CANCELLED"


def for_attendee(post: Post, status: str) -> bytes:
    """With the link to join, unless it is cancelled.

    It is published, and no REQUEST: a mail program would offer to decline, and the portal never hear of it.
    """
    event = entry(post, status, "" if status == CANCELLED else post.online_url)
    event.DTSTAMP = timezone.now()
    return calendar_of([event], method="CANCEL" if status == CANCELLED else "PUBLISH")


def for_everybody(posts: Sequence[Post]) -> bytes:
    entries = [post.kind.calendar_entry() for post in posts]
    events = [event for event in entries if event is not None]
    return calendar_of(events, **{"name": identity().name, "x-wr-calname": identity().name})


def entry(post: Post, status: str, online_url: str = "") -> icalendar.Event:
    """Times are written in UTC, because calendar programs disagree about how to read a time zone's rules."""
    return about(
        post,
        online_url,
        dtstart=required(post.starts_at).astimezone(UTC),
        dtend=required(post.ends_at).astimezone(UTC),
        status=status,
        summary=_title(post, status),
        location=post.address or online_url or post.where,
        transp="TRANSPARENT" if status == CANCELLED else "OPAQUE",
    )


def _title(post: Post, status: str) -> str:
    """Outlook ignores STATUS, so the title has to say that the entry no longer holds."""
    if post.cancelled_at:
        return _("Cancelled: %(title)s") % {"title": post.title}
    if status == CANCELLED:
        return _("Registration cancelled: %(title)s") % {"title": post.title}
    return post.title


def last_day(post: Post) -> icalendar.Event:
    """Of a call: a whole day, on which nobody is busy because of it."""
    words = _("Last day to answer: %(title)s") if post.takes_answers else _("The partner search is closed: %(title)s")
    day = required(post.answer_by)
    return about(
        post, dtstart=day, dtend=day + timedelta(days=1), summary=words % {"title": post.title}, transp="TRANSPARENT"
    )


def about(post: Post, online_url: str = "", **properties: object) -> icalendar.Event:
    cluster, page = identity(), post.emailed_link()
    organiser = icalendar.vCalAddress(f"mailto:{ascii_address(cluster.contact_email or cluster.sender_email)}")
    organiser.name = cluster.name
    event = icalendar.Event()
    for name, value in {
        # Of what never changes: neither another slug nor another domain makes it a second entry.
        "uid": uuid5(NAMESPACE_URL, f"post:{post.pk}:{post.created_at.timestamp():.0f}"),
        "sequence": post.sequence,
        "dtstamp": post.updated_at,
        **properties,
        "description": "\n\n".join(filter(None, [post.summary, online_url, page])),
        "url": page,
        "organizer": organiser,
    }.items():
        event.add(name, value)
    return event


def calendar_of(events: Sequence[icalendar.Event], **properties: str) -> bytes:
    calendar = icalendar.Calendar()
    for name, value in {"prodid": "-//cluster-portal//EN", "version": "2.0", **properties}.items():
        calendar.add(name, value)
    if not events:
        # RFC 5545 requires at least one component, and a time zone is the only one that shows nothing.
        calendar.add_component(icalendar.Timezone.from_tzid("UTC"))
    calendar.subcomponents += events
    return bytes(calendar.to_ical())
