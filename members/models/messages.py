"""Messages that members get through the portal are counted, not kept."""

from django.db import models
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now, short_date
from members.models.member import Member


class ReceivedMessage(models.Model):
    """That a member got a message: neither from whom nor what it said. The key is worked out of the form, so that a
    second click sends nothing.
    """

    id = models.UUIDField(primary_key=True, editable=False)
    member = models.ForeignKey(Member, models.CASCADE, related_name="received_messages")
    day = models.DateField(default=timezone.localdate, validators=[day_until_now])

    class Meta:
        verbose_name_plural = _("messages through the portal")

    def __str__(self) -> str:
        return f"{self.member}, {short_date(self.day)}"
