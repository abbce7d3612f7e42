"""What members owe, and the notices that ask them to pay. Only `members/fees/ledger.py` changes amounts."""

from datetime import date
from decimal import Decimal
from typing import TYPE_CHECKING, Self

import pgtrigger
from django.conf import settings
from django.db import models
from django.db.models import CheckConstraint, F, Q, UniqueConstraint
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_or_moment_to_come
from cluster_portal.base.history import keeps_history
from cluster_portal.base.money import ZERO, EuroField
from cluster_portal.base.text.cleaning import LineField
from members.models.member import Member
from members.models.tariff import format_iban

if TYPE_CHECKING:
    from django.db.models.fields.related_descriptors import ReverseManyToOneDescriptor

    from members.models.history_types import FeeEvent

# These letters stand for „mokėjimo pranešimas“. Without them, a year and an amount in a payment's purpose could be
# mistaken for a notice's number.
NOTICE_PREFIX = "MP"
# A fee meets this condition if it has had no notice, or if its notice was recalled.
NOT_SENT = Q(due_on=None) | Q(is_notice_cancelled=True)


def overdue_filter() -> Q:
    """Return the condition that an unpaid fee meets if `Fee.last_day` has passed."""
    today = timezone.localdate()
    return Q(due_on__lt=today, is_notice_cancelled=False) & ~Q(deferred_until__gte=today)


class FeeQuerySet(models.QuerySet["Fee"]):
    def unpaid(self) -> Self:
        return self.filter(paid__lt=F("amount"))

    def unsent(self) -> Self:
        return self.unpaid().filter(NOT_SENT)

    def overdue(self) -> Self:
        return self.unpaid().filter(overdue_filter())

    def not_deferred(self) -> Self:
        """Leave out the fees whose members have agreed to pay by today or a later day."""
        return self.exclude(deferred_until__gte=timezone.localdate())


class _OfRealMembers(models.Manager["Fee"]):
    """A manager that excludes the fees of records that were entered by mistake, as `Member.objects` does."""

    def get_queryset(self) -> models.QuerySet[Fee]:
        return super().get_queryset().exclude(member__status=Member.Status.MISTAKE)


FeeManager = _OfRealMembers.from_queryset(FeeQuerySet)


@keeps_history(exclude=["paid", "is_notice_cancelled"])
class Fee(models.Model):
    """An amount that a member owes the cluster. A fee is never deleted: waiving it sets its amount to zero."""

    class Reason(models.TextChoices):
        YEARLY = "yearly", _("membership fee")
        ENTRY = "entry", _("entry fee")
        # A debt dates from before the portal kept the fees. Its `year` is the year in which it arose.
        DEBT = "debt", _("earlier debt")

    class Standing(models.TextChoices):
        OVERDUE = "overdue"
        UNSENT = "unsent"
        DUE = "due"
        PAID = "paid"
        WAIVED = "waived"

    member = models.ForeignKey(Member, models.PROTECT, related_name="fees", verbose_name=_("member"))
    year = models.PositiveSmallIntegerField(_("year"))
    kind = models.CharField(_("kind"), max_length=10, choices=Reason, default=Reason.YEARLY)
    amount = EuroField(_("amount"))
    # The part of the amount that the member's payments cover. `ledger.settle` computes it.
    paid = EuroField(default=ZERO, editable=False)
    # The last day to pay, as the latest notice states it. It is null until a notice has been sent.
    due_on = models.DateField(_("last day to pay"), null=True, blank=True, validators=[day_or_moment_to_come])
    # The member has agreed to pay the rest by this day. The next notice, if one is sent, states it.
    deferred_until = models.DateField(
        _("agreed day to pay"), null=True, blank=True, db_default=None, validators=[day_or_moment_to_come]
    )
    # The notice was recalled before it reached anybody, or went to a mistyped address, so the fee counts as not sent.
    is_notice_cancelled = models.BooleanField(default=False, db_default=False, editable=False)
    reminded_at = models.DateTimeField(_("last reminder"), null=True, blank=True)
    invoice_number = LineField(_("number of the accountant’s invoice"), max_length=40, blank=True)
    created_at = models.DateTimeField(default=timezone.now, editable=False)

    objects = FeeManager()
    # pghistory adds this manager of the fee's history rows.
    events: ReverseManyToOneDescriptor[FeeEvent]

    class Meta:
        verbose_name = _("fee")
        verbose_name_plural = _("fees")
        ordering = ["year", "pk"]
        constraints = [
            CheckConstraint(condition=Q(kind__in=["yearly", "entry", "debt"]), name="fee_kind_known"),
            CheckConstraint(condition=Q(paid__gte=0, paid__lte=F("amount")), name="fee_paid_within_amount"),
            # Waived fees are exempt, so that a merged duplicate can bring its own along with its notices and payments.
            UniqueConstraint(
                fields=["member", "year"], condition=Q(kind="yearly", amount__gt=0), name="one_yearly_fee_a_year"
            ),
        ]

    def __str__(self) -> str:
        return f"{self.member} – {self.title}"

    @property
    def title(self) -> str:
        """Return what the fee is for, such as "Membership fee for 2027"."""
        if self.kind == Fee.Reason.ENTRY:
            return gettext("Entry fee")
        if self.kind == Fee.Reason.DEBT:
            return gettext("Debt for %(year)s") % {"year": self.year}
        return gettext("Membership fee for %(year)s") % {"year": self.year}

    @property
    def left(self) -> Decimal:
        return self.amount - self.paid

    @property
    def last_day(self) -> date | None:
        """Return the notice's last day to pay, or the agreed day if that is later. Without a notice there is none."""
        if self.due_on and self.deferred_until:
            return max(self.due_on, self.deferred_until)
        return self.due_on

    @property
    def is_deferred(self) -> bool:
        """Return whether the member has agreed to pay by today or a later day."""
        return self.deferred_until is not None and self.deferred_until >= timezone.localdate()

    @property
    def state(self) -> Fee.Standing:
        """Return how the fee stands today. A fee that is paid in part has the state of the rest."""
        if not self.amount:
            return Fee.Standing.WAIVED
        if not self.left:
            return Fee.Standing.PAID
        if self.last_day is None or self.is_notice_cancelled:
            return Fee.Standing.UNSENT
        if self.last_day < timezone.localdate():
            return Fee.Standing.OVERDUE
        return Fee.Standing.DUE

    @property
    def notice(self) -> PaymentNotice | None:
        """Return the latest notice, which replaces the earlier ones. For many fees, prefetch `notices`."""
        return max(self.notices.all(), key=lambda notice: notice.pk, default=None)


class PaymentNotice(models.Model):
    """A request to pay a fee, with everything that its PDF states. It never changes, and a new one replaces it.

    The number of a replaced notice still identifies the fee in a payment's purpose.
    """

    fee = models.ForeignKey(Fee, models.PROTECT, related_name="notices", verbose_name=_("fee"))
    year = models.PositiveSmallIntegerField(_("year"))
    sequence = models.PositiveIntegerField(_("number in the year"))
    amount = EuroField(_("amount"))
    # This is the amount less what had been paid when the notice was issued.
    to_pay = EuroField(_("to pay"))
    due_on = models.DateField(_("last day to pay"), validators=[day_or_moment_to_come])
    payee = LineField(_("payee’s legal name"), max_length=140)
    iban = models.CharField(_("account (IBAN)"), max_length=34)
    member_name = LineField(_("name"), max_length=200)
    company_code = models.CharField(_("company code"), max_length=20, blank=True)
    # These are fields of the cluster's `Identity`. A notice may have none.
    issuer = models.JSONField(default=dict, db_default={}, blank=True)
    issued_at = models.DateTimeField(_("issued"), default=timezone.now)
    issued_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.PROTECT, related_name="+", verbose_name=_("issued by")
    )

    class Meta:
        verbose_name = _("payment notice")
        verbose_name_plural = _("payment notices")
        ordering = ["pk"]
        constraints = [
            UniqueConstraint(fields=["year", "sequence"], name="notice_number_once"),
            CheckConstraint(condition=Q(to_pay__gt=0, to_pay__lte=F("amount")), name="notice_asks_for_something"),
        ]
        triggers = [pgtrigger.Protect(name="never_changed", operation=pgtrigger.Update | pgtrigger.Delete)]

    def __str__(self) -> str:
        return self.number

    @property
    def number(self) -> str:
        """Return the number that the payer writes in the payment's purpose, such as "MP-2027-010"."""
        return f"{NOTICE_PREFIX}-{self.year}-{self.sequence:03}"

    @property
    def iban_in_groups(self) -> str:
        """Return the IBAN as it is printed, in groups of four characters."""
        return format_iban(self.iban)
