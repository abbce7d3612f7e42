"""What the coordinator may type of an event."""

from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _

from news.models import Post, Registration


def event_faults(typed: dict[str, Any], stored: Post) -> dict[str, str]:
    """What is wrong, by field, in itself or for those who have registered. The caller holds the post."""
    days = {name: typed[name] for name in ("starts_at", "ends_at", "last_day") if typed[name] != getattr(stored, name)}
    if typos := [name for name, day in days.items() if day and abs(day.year - timezone.localdate().year) > 10]:
        return dict.fromkeys(typos, _("Check the year: it is more than ten years from now."))
    rows = Registration.objects.filter(post=stored.pk)
    if not typed["is_event"]:
        kept = _("People have registered, so the post stays an event. If it will not take place, cancel the event.")
        return {"is_event": kept} if rows.listed().exists() else {}
    start, end, places, faults = typed["starts_at"], typed["ends_at"], typed["places"], {}
    if not start:
        faults["starts_at"] = _("Enter when the event starts.")
    elif start <= timezone.now() and stored.is_ahead and rows.active().exists():
        faults["starts_at"] = _("This time has passed, and people have registered. Check the date.")
    elif start > timezone.now() and is_on_record(stored):
        faults["starts_at"] = _(
            "This event has taken place, and its list is on record. Write a new post for the next one."
        )
    if not end or (start and end <= start):
        faults["ends_at"] = _("Enter when the event ends: later than it starts.")
    if start and typed["last_day"] and typed["last_day"] > timezone.localdate(start):
        faults["last_day"] = _("Registration cannot end after the event has started.")
    if not (typed["venue"] or typed["online_url"]):
        faults["venue"] = _("Enter the venue, or a link to join online.")
    if typed["admits_guests"] and typed.get("members_only"):
        faults["admits_guests"] = _("Guests cannot see a post that is for members only. Untick one of the two.")
    if places and places < (given := rows.coming().count()):
        words = _("Places given already: %(count)d. To have fewer, cancel some registrations first.")
        faults["places"] = words % {"count": given}
    return faults


def is_on_record(stored: Post) -> bool:
    """Whether it has begun and cannot be postponed any more: somebody was there, or its people would be led to a draft."""
    if not (stored.pk and stored.is_event and stored.has_begun):
        return False
    rows = stored.registrations.listed()
    return (rows if stored.is_hidden else rows.filter(attended=True)).exists()
