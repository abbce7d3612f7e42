"""What the portal remembers of bank statements besides their payments. None of it has a payer's details."""

from typing import Self

from django.db import models
from django.db.models import CheckConstraint, F, Q
from django.utils import timezone

from cluster_portal.base.dates import day_until_now, short_date
from cluster_portal.base.money import EuroField, euros
from members.models.member import Member


class StatementPeriod(models.Model):
    """A time for which saved statements have listed all entries of an account."""

    iban = models.CharField(max_length=34)
    start = models.DateTimeField()
    end = models.DateTimeField()

    class Meta:
        constraints = [CheckConstraint(condition=Q(start__lt=F("end")), name="statement_period_in_order")]

    def __str__(self) -> str:
        return f"{short_date(self.start)} – {short_date(self.end)}"


class UnansweredEntryQuerySet(models.QuerySet["UnansweredEntry"]):
    def without_mistakes_or_duplicates(self) -> Self:
        """Leave out the rows of records that were entered by mistake, and those that a merge has doubled."""
        real = self.exclude(member__status=Member.Status.MISTAKE)
        return real.order_by("day", "key", "member_id", "pk").distinct("day", "key", "member_id")


class UnansweredEntry(models.Model):
    """An entry of a statement that the coordinator has neither recorded nor dismissed.

    It has one row for each member that it points to.
    """

    key = models.CharField(max_length=64)
    member = models.ForeignKey(Member, models.CASCADE, related_name="unanswered_entries")
    day = models.DateField(validators=[day_until_now])
    # The amount of a reversal is negative.
    amount = EuroField()
    asked_at = models.DateTimeField(default=timezone.now)

    objects = UnansweredEntryQuerySet.as_manager()

    class Meta:
        ordering = ["day", "key", "pk"]

    def __str__(self) -> str:
        return f"{short_date(self.day)}, {euros(self.amount)}"


class DismissedEntry(models.Model):
    """An entry that is not to be recorded, because it is no fee or is in the books already."""

    key = models.CharField(max_length=64, unique=True)
    # By these two, its reversal is not taken for that of a fee.
    day = models.DateField(validators=[day_until_now])
    amount = EuroField()
    # This is the key of the entry, or the primary key of the refund, that a duplicate repeats.
    duplicate_of = models.CharField(max_length=64, blank=True)
    # A question that was closed without its statement is asked again if a statement shows the entry.
    is_answered = models.BooleanField(default=True)

    def __str__(self) -> str:
        return self.key
