"""Money that members have paid, and the entries of bank statements that show it."""

from decimal import Decimal
from typing import Self

import pgtrigger
from django.conf import settings
from django.db import models
from django.db.models import CheckConstraint, Q
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now, short_date
from cluster_portal.base.money import ZERO, EuroField, euros
from cluster_portal.base.text.cleaning import LineField
from members.models.fees import Fee


class BankEntry(models.Model):
    """A credit of a bank statement that was assigned to a fee, or the bank's reversal of one. Nothing else is stored.

    The payer and the purpose can name people. They are kept here, outside the sealed history, so that they can be
    erased. The key stays, so that the entry is still recognised in a later statement.
    """

    key = models.CharField(max_length=64, unique=True, editable=False)
    day = models.DateField(_("day"), validators=[day_until_now])
    # The amount of a reversal is negative.
    amount = EuroField(_("amount"))
    payer_name = LineField(_("payer"), max_length=140, blank=True)
    payer_iban = models.CharField(_("payer’s account"), max_length=34, blank=True)
    purpose = LineField(_("payment reference"), max_length=500, blank=True)
    # The amount is the sum of a batch, whose payments another file may list one by one. Null means unknown.
    is_lump = models.BooleanField(null=True, blank=True)

    class Meta:
        verbose_name = _("entry of a bank statement")
        verbose_name_plural = _("entries of bank statements")

    def __str__(self) -> str:
        return f"{short_date(self.day)}, {euros(self.amount)}"


class PaymentQuerySet(models.QuerySet["Payment"]):
    def without_cancelled_refunds(self) -> Self:
        """Leave out the refunds that were recorded by mistake, and the rows that cancel them. No sum changes."""
        return self.filter(cancels=None, cancellation=None)


class Payment(models.Model):
    """Money that was received for a fee, or the reversal of such a payment. `members/fees/ledger.py` saves both.

    A row never changes, so the table is its own history and is sealed. A reversal has a negative amount, unless it
    cancels a refund. The sum of a member's rows is therefore what the member has paid.
    """

    class Cause(models.TextChoices):
        MISTAKE = "mistake", _("recorded by mistake")
        RETURNED = "returned", _("returned to the payer")
        # A payment that was recorded by hand gives way to the bank's own record of the same money. Linking the two
        # would not work where their amounts differ, and the bank's day is the right one.
        REPLACED = "replaced", _("found in a bank statement")
        RESTORED = "restored", _("the return was recorded by mistake")

    fee = models.ForeignKey(Fee, models.PROTECT, related_name="payments", verbose_name=_("fee"))
    amount = EuroField(_("amount"))
    day = models.DateField(_("day"), validators=[day_until_now])
    # This is null for what was recorded by hand. The reversal of a mistake keeps the entry of the reversed payment, so
    # the sum of an entry's rows is always the part of it that is assigned.
    bank_entry = models.ForeignKey(BankEntry, models.PROTECT, null=True, blank=True, related_name="payments")
    reverses = models.ForeignKey("self", models.PROTECT, null=True, blank=True, related_name="reversals")
    # This is the refund or the bank's reversal that a RESTORED row cancels. Both have the same `reverses`.
    cancels = models.OneToOneField("self", models.PROTECT, null=True, blank=True, related_name="cancellation")
    cause = models.CharField(_("reason"), max_length=10, choices=Cause, blank=True)
    recorded_at = models.DateTimeField(_("recorded"), default=timezone.now)
    recorded_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.PROTECT, related_name="+", verbose_name=_("recorded by")
    )

    objects = PaymentQuerySet.as_manager()

    class Meta:
        verbose_name = _("payment")
        verbose_name_plural = _("payments")
        ordering = ["day", "pk"]
        constraints = [
            CheckConstraint(
                condition=Q(amount__gt=0, reverses=None, cause="")
                | Q(amount__lt=0, reverses__isnull=False, cause__in=["mistake", "returned", "replaced"])
                | Q(amount__gt=0, reverses__isnull=False, cause="restored", cancels__isnull=False),
                name="payment_or_reversal",
            )
        ]
        triggers = [pgtrigger.Protect(name="never_changed", operation=pgtrigger.Update | pgtrigger.Delete)]

    def __str__(self) -> str:
        return f"{short_date(self.day)}, {euros(self.amount)}"

    @property
    def cause_in_words(self) -> str:
        """Return why this row undoes a payment. The books store a move in the same way as a mistake."""
        if self.cause == self.Cause.MISTAKE:
            return str(_("recorded by mistake or moved to another fee"))
        return self.get_cause_display()

    @property
    def remaining(self) -> Decimal:
        """Return the part of a payment that has not been reversed. For many payments, prefetch `reversals`."""
        return sum((reversal.amount for reversal in self.reversals.all()), self.amount)


class ReplacedPayment(models.Model):
    """A link from a payment by hand to the bank's credit that has replaced it as the same money.

    The row is deleted if the two turn out to be separate, so it is kept apart from the sealed payments.
    """

    payment = models.ForeignKey(Payment, models.PROTECT, related_name="replacements")
    bank_entry = models.ForeignKey(BankEntry, models.PROTECT, related_name="replacements")
    # This much of the payment was reversed in favour of the credit.
    amount = EuroField()
    # This much of the payment had been refunded. It stays in the books with its refund, and the credit is recorded
    # without it.
    refunded = EuroField(default=ZERO)

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        """Return the day and the amount of the payment by hand."""
        return str(self.payment)
