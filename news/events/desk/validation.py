"""Validation of an event's fields in the post form at the desk."""

from datetime import date, timedelta
from typing import Any

from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _

from cluster_portal.base.required import require_not_none
from members.models import Area, Member
from news.models import Post, Registration
from news.models.event import format_date_and_time

# An event that starts later by less than this does not count as postponed.
HALF_A_DAY = timedelta(hours=12)


def event_field_errors(typed: dict[str, Any], stored: Post) -> dict[str, str]:
    """Validate the event fields of a post's form, and return error messages by field name.

    Besides invalid dates, this refuses changes that would harm the people who have already registered. `typed` is the
    form's cleaned data, and `stored` is the post before the edit. The caller must hold its row lock.
    """
    if typos := _fields_with_distant_years(typed, stored):
        return dict.fromkeys(typos, _("Check the year: it is more than ten years from now."))
    rows = Registration.objects.filter(post=stored.pk)
    start = typed["starts_at"]
    end = typed["ends_at"]
    faults = {}
    if not start:
        faults["starts_at"] = _("Enter when the event starts.")
    elif start <= timezone.now() and stored.is_ahead and rows.active().exists():
        faults["starts_at"] = _("This time has passed, and people have registered. Check the date.")
    elif start > timezone.now() and _is_too_late_to_reschedule(stored):
        faults["starts_at"] = _(
            "This event has taken place, and its list is on record. Write a new post for the next one."
        )
    if not end or (start and end <= start):
        faults["ends_at"] = _("Enter when the event ends: later than it starts.")
    if start and typed["last_day"] and typed["last_day"] > timezone.localdate(start):
        faults["last_day"] = _("Registration cannot end after the event has started.")
    if typed["admits_guests"] and typed.get("members_only"):
        faults["admits_guests"] = _("Guests cannot see a post that is for members only. Untick one of the two.")
    area = typed.get("invited_area")
    # A draft may wait for its group to be filled. The publishing page checks it.
    if stored.status != Post.Status.DRAFT and area != stored.invited_area and (reason := why_nobody_is_invited(area)):
        faults["invited_area"] = reason
    if typed["places"]:
        given = rows.coming().count()
        if typed["places"] < given:
            message = _("Places given already: %(count)d. To have fewer, cancel some registrations first.")
            faults["places"] = message % {"count": given}
    return _dates_before_publication_errors(typed, stored) | faults


def why_nobody_is_invited(area: Area | None) -> str:
    """Return an error message if an event is for this working group and the group is empty, or else ""."""
    if area is None or Member.objects.public().filter(areas=area).exists():
        return ""
    message = _(
        "No active member has the interest “%(area)s”, so nobody would be invited. Tick its members on the"
        " interest’s page, or choose another working group."
    )
    return message % {"area": area}


def _fields_with_distant_years(typed: dict[str, Any], stored: Post) -> list[str]:
    """Return the names of the date fields whose new value is over ten years in the past or future, a likely typo.

    `typed` is the form's cleaned data, and `stored` is the post before the edit.
    """
    names = []
    for name in ("starts_at", "ends_at", "last_day"):
        value = typed[name]
        if value and value != getattr(stored, name) and is_implausibly_distant(value):
            names.append(name)
    return names


def is_implausibly_distant(day: date) -> bool:
    return abs(day.year - timezone.localdate().year) > 10


def _dates_before_publication_errors(typed: dict[str, Any], stored: Post) -> dict[str, str]:
    """Return error messages by field name for the event's dates that precede the post's scheduled publication.

    `typed` is the form's cleaned data, and `stored` is the post before the edit.
    """
    faults = {}
    if stored.is_scheduled and typed["starts_at"] and typed["starts_at"] <= stored.published_at:
        faults["starts_at"] = before_publication_message(stored)
    if stored.is_scheduled and typed["last_day"] and typed["last_day"] < timezone.localdate(stored.published_at):
        faults["last_day"] = before_publication_message(stored)
    return faults


def before_publication_message(post: Post) -> str:
    message = _(
        "The post is scheduled for %(time)s, after this date. Choose a later date, or publish the post earlier."
    )
    return message % {"time": format_date_and_time(timezone.localtime(post.published_at))}


def is_postponed_with_expired_deadline(typed: dict[str, Any], stored: Post) -> bool:
    """Return whether the edit postpones the event but keeps a registration deadline that has already passed.

    `typed` is the form's cleaned data, and `stored` is the post before the edit.
    """
    if not (stored.is_event and typed.get("starts_at")) or stored.cancelled_at:
        return False
    new_day = timezone.localdate(typed["starts_at"])
    is_postponed = new_day > max(timezone.localdate(stored.starts_at), timezone.localdate())
    last_day = typed.get("last_day")
    return bool(is_postponed and last_day and last_day == stored.last_day and last_day < timezone.localdate())


def warnings_after_change(post: Post, before: Post) -> list[str]:
    """Return a list of at most one warning about an event whose dates the coordinator has just changed.

    It says that nobody can register any more, or that the event was postponed without moving its last day to register.
    `before` is the post as it was before the edit.
    """
    is_moved = post.starts_at != before.starts_at
    if post.cancelled_at or not (is_moved or post.last_day != before.last_day):
        return []
    if post.has_begun and is_moved:
        return [_("The event’s start has passed, so nobody can register.")]
    if post.has_begun or post.last_day is None:
        return []
    day = {"day": date_format(post.last_day, "DATE_FORMAT")}
    if not post.is_open:
        return [_("Registration is closed: its last day was %(day)s.") % day]
    if (
        post.last_day == before.last_day
        and require_not_none(post.starts_at) - require_not_none(before.starts_at) > HALF_A_DAY
    ):
        return [_("The event was postponed, but the last day to register is still %(day)s.") % day]
    return []


def _is_too_late_to_reschedule(stored: Post) -> bool:
    """Return whether an event that has begun can no longer be moved to a future date.

    That is so if anybody attended. It is also so if the post is unpublished and has registrations, because those people
    would be emailed a link to a draft.
    """
    if not (stored.pk and stored.is_event and stored.has_begun):
        return False
    if stored.head_count:
        return True
    rows = stored.registrations.listed()
    if stored.is_hidden:
        return rows.exists()
    return rows.filter(attended=True).exists()
