"""iCalendar files (RFC 5545) for events and the deadlines of calls: email attachments and the public feed."""

from collections.abc import Sequence
from datetime import UTC, timedelta
from uuid import NAMESPACE_URL, uuid5

import icalendar
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.required import require_not_none
from cluster_portal.base.text.cleaning import punycode_email_address
from cluster_portal.identity.current import identity
from news.models import Post

CONFIRMED = "CONFIRMED"
CANCELLED = "CANCELLED"


def ics_for_attendee(post: Post, status: str) -> bytes:
    """Return the iCalendar file that is emailed to a participant. `status` is CONFIRMED or CANCELLED.

    Only a confirmed entry includes the link for joining online. Its method is PUBLISH, not REQUEST. With REQUEST, mail
    programs would offer a "decline" button whose reply the portal never reads. The drawback of PUBLISH is that some
    calendars show a changed event twice, so the email itself says what has changed.
    """
    if status == CANCELLED:
        event = event_entry(post, status)
        method = "CANCEL"
    else:
        event = event_entry(post, status, post.online_url)
        method = "PUBLISH"
    event.DTSTAMP = timezone.now()
    return _serialise_calendar([event], method=method)


def public_ics_feed(posts: Sequence[Post]) -> bytes:
    """Return the public iCalendar feed, with an entry for each event and each call's deadline among `posts`."""
    entries = [post.kind.calendar_entry() for post in posts]
    events = [event for event in entries if event is not None]
    return _serialise_calendar(events, **{"name": identity().name, "x-wr-calname": identity().name})


def event_entry(post: Post, status: str, online_url: str = "") -> icalendar.Event:
    """Return the calendar entry of an event with the given iCalendar `status`.

    Times are written in UTC, because calendar programs disagree about how to read a time zone's rules.
    """
    return _build_entry(
        post,
        online_url,
        dtstart=require_not_none(post.starts_at).astimezone(UTC),
        dtend=require_not_none(post.ends_at).astimezone(UTC),
        status=status,
        summary=_entry_title(post, status),
        location=post.address or online_url or post.where,
        transp="TRANSPARENT" if status == CANCELLED else "OPAQUE",
    )


def _entry_title(post: Post, status: str) -> str:
    """Return the title of the event's calendar entry, with a prefix if the event or the registration is cancelled.

    The prefix is needed because Outlook ignores STATUS.
    """
    if post.cancelled_at:
        return _("Cancelled: %(title)s") % {"title": post.title}
    if status == CANCELLED:
        return _("Registration cancelled: %(title)s") % {"title": post.title}
    return post.title


def call_deadline_entry(post: Post) -> icalendar.Event:
    """Return the all-day calendar entry for a call's deadline. It does not mark the reader as busy."""
    if post.takes_answers:
        title = _("Last day to answer: %(title)s")
    else:
        title = _("The partner search is closed: %(title)s")
    day = require_not_none(post.answer_by)
    return _build_entry(
        post, dtstart=day, dtend=day + timedelta(days=1), summary=title % {"title": post.title}, transp="TRANSPARENT"
    )


def _build_entry(post: Post, online_url: str = "", **properties: object) -> icalendar.Event:
    """Return a calendar entry with the given iCalendar properties and those that all posts have in common."""
    cluster = identity()
    page = post.emailed_link()
    organiser = icalendar.vCalAddress(f"mailto:{punycode_email_address(cluster.contact_email or cluster.sender_email)}")
    organiser.name = cluster.name
    all_properties = {
        # The UID uses only values that never change, so a new slug or domain does not create a second entry.
        "uid": uuid5(NAMESPACE_URL, f"post:{post.pk}:{post.created_at.timestamp():.0f}"),
        "sequence": post.sequence,
        "dtstamp": post.updated_at,
        **properties,
        "description": "\n\n".join(filter(None, [post.summary, online_url, page])),
        "url": page,
        "organizer": organiser,
    }
    event = icalendar.Event()
    for name, value in all_properties.items():
        event.add(name, value)
    return event


def _serialise_calendar(events: Sequence[icalendar.Event], **properties: str) -> bytes:
    """Serialise the entries as an iCalendar file with these additional calendar properties."""
    calendar = icalendar.Calendar()
    for name, value in {"prodid": "-//cluster-portal//EN", "version": "2.0", **properties}.items():
        calendar.add(name, value)
    if not events:
        # RFC 5545 requires at least one component, and a time zone is the only one that shows nothing.
        calendar.add_component(icalendar.Timezone.from_tzid("UTC"))
    calendar.subcomponents += events
    return bytes(calendar.to_ical())
