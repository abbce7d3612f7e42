"""A meeting that decided on applications. Its own minutes are the legal record, so the portal stores no votes."""

import pghistory
from django.db import models
from django.utils.formats import date_format
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now
from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.base.text.cleaning import LineField
from cluster_portal.base.uploads.kept import KeptFile
from cluster_portal.mail.labels import Label


@pghistory.track(obj_field=pghistory.ObjForeignKey(related_name="events"))
class Meeting(models.Model):
    """One body's meeting on one day. It keeps the body's name, because the decision rule may change."""

    body_lt = LineField(_("body that meets (Lithuanian)"), max_length=80)
    body_en = LineField(_("body that meets (English)"), max_length=80)
    day = models.DateField(_("day of the meeting"), validators=[day_until_now])
    number = LineField(_("number of the minutes"), max_length=40, blank=True)

    body = Bilingual()

    class Meta:
        verbose_name = pgettext_lazy("that decides", "meeting")
        constraints = [models.UniqueConstraint(fields=["day", "body_lt"], name="one_meeting_a_day")]

    def __str__(self) -> str:
        """Cite the meeting. The body stands as a label, because a Lithuanian sentence would have to decline it."""
        parts = [self.body, date_format(self.day)]
        if self.number:
            parts.append(gettext("minutes no. %(number)s") % {"number": self.number})
        return ", ".join(parts)

    @property
    def topic(self) -> str:
        """The key that groups this meeting's emails in the outbox."""
        return Label.of("meeting", self.pk)


class MeetingScan(KeptFile):
    """The scan of a meeting's minutes. It names other applicants too, so it is no attachment of an application."""

    meeting = models.OneToOneField(
        Meeting, models.CASCADE, related_name="scan", verbose_name=pgettext_lazy("that decides", "meeting")
    )

    class Meta:
        verbose_name = _("scan")
        verbose_name_plural = _("scans")
