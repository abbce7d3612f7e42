"""The fields and properties that a post has as an event, such as a training, a visit or a fair."""

import re
from datetime import datetime

from django.core.validators import MaxValueValidator, MinValueValidator
from django.db import models
from django.db.models import CheckConstraint, Count, F, Q
from django.db.models.functions import Greatest
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.counts import SmallCountField
from cluster_portal.base.text.cleaning import LineField, WebsiteField

PLACES_MAX = 1000
ONLINE_URL_LENGTH = 2000  # Outlook wraps a Teams link into one of 700 characters or more.
# A venue that consists only of these words means that the event is online. PostgreSQL evaluates this pattern too.
ONLINE_VENUE = (
    r"^\W*((nuotoliu|nuotolinis|nuotoliniu būdu|internetu|virtualiai|online|teams|zoom|google meet|webex"
    r"|ms|microsoft|per|via|platforma|platformoje|renginys)\W*)+$"
)
# The number of people who came to an event. More names may be ticked after its head count was entered.
ATTENDANCE = Greatest(
    "head_count", Count("registrations", filter=Q(registrations__attended=True)), output_field=models.IntegerField()
)


class EventDetails(models.Model):
    """The time, the venue and the terms of registration of an event.

    The fields have no effect unless `is_event` is set. The properties can be read on a post of any kind.
    """

    is_event = models.BooleanField(_("event"), default=False, db_default=False)
    # A constraint requires both times on an event.
    starts_at = models.DateTimeField(_("starts"), null=True, blank=True)
    ends_at = models.DateTimeField(_("ends"), null=True, blank=True)
    venue = LineField(_("venue"), max_length=200, blank=True, default="", db_default="")
    # This link is never shown publicly, because anybody who has it could join.
    online_url = WebsiteField(
        _("link to join online"), max_length=ONLINE_URL_LENGTH, blank=True, default="", db_default=""
    )
    places = SmallCountField(
        _("number of places"), null=True, blank=True, validators=[MinValueValidator(1), MaxValueValidator(PLACES_MAX)]
    )
    last_day = models.DateField(_("last day to register"), null=True, blank=True)
    admits_guests = models.BooleanField(_("guests may come"), default=False, db_default=False)
    # The working group that meets. It decides who is invited and expected, not who may read or register.
    invited_area = models.ForeignKey(
        "members.Area", models.PROTECT, null=True, blank=True, related_name="meetings", verbose_name=_("working group")
    )
    cancelled_at = models.DateTimeField(_("event cancelled"), null=True, blank=True)
    # How many people came in all, including those marked as present. See `ATTENDANCE`.
    head_count = models.PositiveIntegerField(_("head count"), null=True, blank=True)
    # The event that this one was copied from, if the people left on its waiting list are invited when this one appears.
    waiting_list_of = models.ForeignKey("news.Post", models.SET_NULL, null=True, editable=False, related_name="+")
    # The version of the calendar entry. Calendars replace an entry only with a higher number (RFC 5545, SEQUENCE).
    sequence = models.PositiveIntegerField(default=0, db_default=0, editable=False)

    class Meta:
        abstract = True
        indexes = [models.Index(fields=["starts_at"], condition=Q(is_event=True), name="post_event_start")]
        constraints = [
            CheckConstraint(
                condition=Q(is_event=False)
                | Q(starts_at__isnull=False, ends_at__isnull=False, ends_at__gt=F("starts_at")),
                name="event_has_time",
            )
        ]

    @property
    def has_begun(self) -> bool:
        return self.starts_at is not None and self.starts_at <= timezone.now()

    @property
    def is_over(self) -> bool:
        return self.ends_at is not None and self.ends_at <= timezone.now()

    @property
    def is_ahead(self) -> bool:
        """Return whether this is an event that has neither started nor been cancelled, so places can still change."""
        return self.is_event and not (self.cancelled_at or self.has_begun)

    @property
    def is_open(self) -> bool:
        """Return whether people can register at present."""
        return self.is_ahead and (self.last_day is None or timezone.localdate() <= self.last_day)

    @property
    def takes_attendance(self) -> bool:
        """Return whether staff can mark who attended: the event is not cancelled, and its first day has come.

        The start time does not matter, because people arrive early.
        """
        if self.cancelled_at or self.starts_at is None:
            return False
        return timezone.localdate(self.starts_at) <= timezone.localdate()

    @property
    def counts_members(self) -> bool:
        """Return whether the door counts organisations too, as it does at a general or a working group's meeting."""
        return not self.admits_guests or self.invited_area_id is not None

    @property
    def when(self) -> str:
        """Return the event's day and hours in the current language, or an empty string if the post has no times.

        The English text also names the time zone.
        """
        if self.starts_at is None or self.ends_at is None:
            return ""
        start = timezone.localtime(self.starts_at)
        end = timezone.localtime(self.ends_at)
        if start.date() == end.date():
            period = f"{format_date_and_time(start)}–{end:%H:%M}"
        else:
            period = f"{format_date_and_time(start)} – {format_date_and_time(end)}"
        return gettext("%(time)s (Lithuanian time)") % {"time": period}

    @property
    def address(self) -> str:
        """Return the venue as a street address, or an empty string if it only says "Online", "MS Teams" or the like."""
        if re.match(ONLINE_VENUE, self.venue, re.IGNORECASE):
            return ""
        return self.venue

    @property
    def is_online(self) -> bool:
        """Return whether people can join online. An event with no street address is online even without a link."""
        return bool(self.online_url) or not self.address

    @property
    def town(self) -> str:
        """Return the venue in short: its last part without a house number, which is the town in a usual address."""
        parts = [part.strip() for part in self.venue.split(",")]
        names = [part for part in parts if part and not re.search(r"\d", part)]
        if names:
            return names[-1]
        return self.where

    @property
    def where(self) -> str:
        """Return the venue for display, with a note if people can also join online or the link is still missing."""
        if not self.venue and self.starts_at is None:
            return ""
        place = self.venue or gettext("Online")
        if self.is_online and not self.online_url and not (self.cancelled_at or self.is_over):
            return gettext("%(venue)s (link to follow)") % {"venue": place}
        says_online = re.search(r"\b(nuotoliu|online)\b", self.venue, re.IGNORECASE)
        if self.address and self.online_url and not says_online:
            return gettext("%(venue)s, or online") % {"venue": place}
        return place

    @property
    def group_line(self) -> str:
        """Return the line that names the working group, or an empty string for an event of all members."""
        if self.invited_area is None:
            return ""
        return gettext("Working group: %(area)s") % {"area": self.invited_area}

    @property
    def terms(self) -> str:
        """Return sentences on who may register, how many and until when, or an empty string if nothing is limited."""
        sentences = []
        if not self.admits_guests:
            sentences.append(gettext("Only members’ representatives can register, with their colleagues."))
        if self.places:
            sentences.append(gettext("Number of places: %(count)d.") % {"count": self.places})
        if self.last_day:
            sentences.append(gettext("Register by %(day)s.") % {"day": date_format(self.last_day, "DATE_FORMAT")})
        return " ".join(sentences)


def format_date_and_time(moment: datetime) -> str:
    """Format a local time as a date in the current language, followed by hours and minutes."""
    return f"{date_format(moment, 'DATE_FORMAT')}, {moment:%H:%M}"
