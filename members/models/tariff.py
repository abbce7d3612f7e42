"""What the cluster charges, where it is paid, and how each member is billed."""

from typing import TYPE_CHECKING

import pghistory
import pgtrigger
from django.db import models
from django.db.models import CheckConstraint, F, Q, UniqueConstraint
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now
from cluster_portal.base.history import keeps_history
from cluster_portal.base.money import ZERO, EuroField
from cluster_portal.base.text.bilingual import Bilingual
from cluster_portal.base.text.cleaning import AddressField, LineField
from members.models.member import Member

if TYPE_CHECKING:
    from django.db.models.fields.related_descriptors import ReverseManyToOneDescriptor

    from members.models.history_types import FeeClassEvent, FeeSettingsEvent


@keeps_history(with_deletions=True, exclude=["statement_until"])
class FeeSettings(models.Model):
    """The settings of fees. The table has one row, or none in a cluster that charges no fees."""

    PRIMARY_KEY = 1

    payee = LineField(_("payee’s legal name"), max_length=140)
    # The IBAN is stored without spaces and in capitals.
    iban = models.CharField(_("account (IBAN)"), max_length=34)
    days_to_pay = models.PositiveSmallIntegerField(_("days to pay"), default=30)
    entry_fee = EuroField(_("entry fee"), default=ZERO)
    # The last day to whose end a saved statement of this account reaches.
    statement_until = models.DateField(null=True, editable=False, validators=[day_until_now])
    # pghistory adds this manager of the history rows.
    events: ReverseManyToOneDescriptor[FeeSettingsEvent]

    class Meta:
        verbose_name = _("settings of fees")
        verbose_name_plural = _("settings of fees")
        constraints = [
            CheckConstraint(condition=Q(id=1), name="fee_settings_once"),
            CheckConstraint(condition=Q(entry_fee__gte=0), name="entry_fee_not_negative"),
        ]

    def __str__(self) -> str:
        return gettext("Fees")

    @classmethod
    def current(cls) -> FeeSettings | None:
        """Return the settings, or None if the cluster charges no fees."""
        return cls.objects.first()

    @property
    def iban_in_groups(self) -> str:
        """Return the IBAN as it is printed, in groups of four characters."""
        return format_iban(self.iban)


def format_iban(iban: str) -> str:
    """Return an IBAN as it is printed: "LT12 1000 0111 0100 1000"."""
    return " ".join(iban[start : start + 4] for start in range(0, len(iban), 4))


@keeps_history(with_deletions=True)
class FeeClass(models.Model):
    """A yearly amount for some of the members. It only feeds proposals, so changing it changes no existing fee."""

    # The only class of a cluster needs no name.
    name_lt = LineField(_("name (Lithuanian)"), max_length=100, blank=True)
    name_en = LineField(_("name (English)"), max_length=100, blank=True)
    amount = EuroField(_("yearly fee"))
    # The class applies from this number of employees up to the next class's. Without it, the class is chosen by hand.
    from_employees = models.PositiveIntegerField(_("from this many employees"), null=True, blank=True)
    # pghistory adds this manager of the history rows.
    events: ReverseManyToOneDescriptor[FeeClassEvent]

    name = Bilingual()

    class Meta:
        verbose_name = _("class of fee")
        verbose_name_plural = _("classes of fee")
        ordering = [F("from_employees").asc(nulls_last=True), "pk"]
        constraints = [
            CheckConstraint(condition=Q(amount__gte=0), name="fee_class_not_negative"),
            # The constraint is deferred, so that one form can shift the limits of several classes.
            UniqueConstraint(
                fields=["from_employees"], name="fee_class_once_a_size", deferrable=models.Deferrable.DEFERRED
            ),
        ]

    def __str__(self) -> str:
        return str(self.name) or gettext("All members")


@pghistory.track(
    pghistory.InsertEvent("email", condition=~pgtrigger.Q(new__email="")),
    pghistory.UpdateEvent("email", condition=pgtrigger.AnyChange("email")),
    pghistory.InsertEvent("class", condition=pgtrigger.Q(new__fee_class__isnull=False)),
    pghistory.UpdateEvent("class", condition=pgtrigger.AnyChange("fee_class")),
    fields=["member", "fee_class"],
    obj_field=None,
    model_name="BillingEvent",
)
class Billing(models.Model):
    """How one member is billed. A member without a row gets its notices at its usual addresses, and its class by size.

    The sealed history says that the email address changed but not to what, because an address must be erasable.
    """

    member = models.OneToOneField(Member, models.CASCADE, primary_key=True, related_name="billing")
    email = AddressField(_("billing email"), blank=True)
    fee_class = models.ForeignKey(
        FeeClass, models.SET_NULL, null=True, blank=True, related_name="+", verbose_name=_("class of fee")
    )

    class Meta:
        verbose_name = _("billing details")
        verbose_name_plural = _("billing details")

    def __str__(self) -> str:
        return str(self.member)
