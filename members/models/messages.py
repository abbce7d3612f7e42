"""A count of the messages that members receive through the portal. Their content is not stored here."""

from django.db import models
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now, short_date
from members.models.member import Member


class ReceivedMessage(models.Model):
    """A record that a member received a message, without its sender or text.

    The primary key is derived from the submitted form, so submitting it twice sends one message.
    """

    id = models.UUIDField(primary_key=True, editable=False)
    member = models.ForeignKey(Member, models.CASCADE, related_name="received_messages")
    day = models.DateField(default=timezone.localdate, validators=[day_until_now])

    class Meta:
        verbose_name_plural = _("messages through the portal")

    def __str__(self) -> str:
        return f"{self.member}, {short_date(self.day)}"
