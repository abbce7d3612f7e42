"""What a post has where it announces a training, a visit or a fair."""

import re
from datetime import datetime
from typing import Any

from django.core.validators import MaxValueValidator, MinValueValidator
from django.db import models
from django.db.models import CheckConstraint, F, Q
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.text.cleaning import LineField, WebsiteField

PLACES_MAX = 1000
ONLINE_URL_LENGTH = 2000  # Outlook wraps a Teams link into one of 700 characters or more.
# A venue that consists of nothing but these words says that the event is online. PostgreSQL reads the pattern too.
ONLINE_VENUE = (
    r"^\W*((nuotoliu|nuotolinis|nuotoliniu būdu|internetu|virtualiai|online|teams|zoom|google meet|webex"
    r"|ms|microsoft|per|via|platforma|platformoje|renginys)\W*)+$"
)


class EventDetails(models.Model):
    """When and where, and who may come. None of it counts unless the post `is_event`."""

    is_event = models.BooleanField(_("event"), default=False, db_default=False)
    # Empty only where the post is no event.
    starts_at: Any = models.DateTimeField(_("starts"), null=True, blank=True)
    ends_at: Any = models.DateTimeField(_("ends"), null=True, blank=True)
    venue = LineField(_("venue"), max_length=200, blank=True, default="", db_default="")
    # Not public: with it anybody could come.
    online_url = WebsiteField(
        _("link to join online"), max_length=ONLINE_URL_LENGTH, blank=True, default="", db_default=""
    )
    places = models.PositiveSmallIntegerField(
        _("number of places"), null=True, blank=True, validators=[MinValueValidator(1), MaxValueValidator(PLACES_MAX)]
    )
    last_day = models.DateField(_("last day to register"), null=True, blank=True)
    admits_guests = models.BooleanField(_("guests may come"), default=False, db_default=False)
    cancelled_at = models.DateTimeField(_("event cancelled"), null=True, blank=True)
    # A calendar replaces its entry only by one with a higher number (RFC 5545, SEQUENCE).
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
        return bool(self.starts_at <= timezone.now())

    @property
    def is_over(self) -> bool:
        return bool(self.ends_at <= timezone.now())

    @property
    def is_ahead(self) -> bool:
        """Whether places are still given, and given up."""
        return self.is_event and not (self.cancelled_at or self.has_begun)

    @property
    def is_open(self) -> bool:
        """Whether people may register now."""
        return self.is_ahead and (self.last_day is None or timezone.localdate() <= self.last_day)

    @property
    def when(self) -> str:
        """Day and hours in the current language; readers of English are told whose time it is."""
        start, end = (timezone.localtime(moment) for moment in (self.starts_at, self.ends_at))
        until = f"–{end:%H:%M}" if start.date() == end.date() else f" – {day_and_hour(end)}"
        return gettext("%(time)s (Lithuanian time)") % {"time": day_and_hour(start) + until}

    @property
    def address(self) -> str:
        """The venue, unless it only says something like “Online” or “MS Teams”."""
        return "" if re.match(ONLINE_VENUE, self.venue, re.IGNORECASE) else self.venue

    @property
    def is_online(self) -> bool:
        """Whether people can join online. An event without an address is online, even before its link is known."""
        return bool(self.online_url) or not self.address

    @property
    def where(self) -> str:
        place = self.venue or gettext("Online")
        if self.is_online and not self.online_url and not (self.cancelled_at or self.is_over):
            return gettext("%(venue)s (link to follow)") % {"venue": place}
        says_online = re.search(r"\b(nuotoliu|online)\b", self.venue, re.IGNORECASE)
        if self.address and self.online_url and not says_online:
            return gettext("%(venue)s, or online") % {"venue": place}
        return place

    @property
    def terms(self) -> str:
        """Who may register, until when, and how many; empty where nothing is limited."""
        day = {"day": self.last_day and date_format(self.last_day, "DATE_FORMAT")}
        sentences = [
            not self.admits_guests and gettext("Only members’ representatives can register, with their colleagues."),
            self.places and gettext("Number of places: %(count)d.") % {"count": self.places},
            self.last_day and gettext("Register by %(day)s.") % day,
        ]
        return " ".join(sentence for sentence in sentences if sentence)


def day_and_hour(moment: datetime) -> str:
    return f"{date_format(moment, 'DATE_FORMAT')}, {moment:%H:%M}"
