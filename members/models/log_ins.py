"""The log of successful and refused log-ins."""

from django.conf import settings
from django.db import models
from django.db.models import CheckConstraint, Index, Q
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import short_date


class LogIn(models.Model):
    """A successful log-in or a refused attempt. `members/retention.py` deletes old rows."""

    class Means(models.TextChoices):
        """The first step of a log-in. The values are allauth's method names, except for our own "link"."""

        PASSWORD = "password", _("password")
        CODE = "code", _("code from an email")
        PASSKEY = "webauthn", _("passkey")
        LINK = "link", _("one-time link from the server")

    class SecondFactor(models.TextChoices):
        PASSKEY = "webauthn", _("passkey")
        APP = "totp", _("authenticator app")
        RECOVERY_CODE = "recovery_codes", _("recovery code")

    class Refusal(models.TextChoices):
        WRONG = "wrong", _("wrong password or code")
        TOO_MANY = "too_many", _("too many attempts")
        CLOSED = "closed", _("the account is closed")
        UNCONFIRMED = "unconfirmed", _("the email address is not confirmed")

    at = models.DateTimeField(_("time"), default=timezone.now)
    user = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.CASCADE, null=True, related_name="log_ins", verbose_name=_("person")
    )
    # A hash of the email address that was entered, if it belongs to no account.
    typed = models.CharField(max_length=64, blank=True)
    client = models.GenericIPAddressField(_("IP address"))
    browser = models.CharField(_("browser"), max_length=60, blank=True)
    means = models.CharField(_("method"), max_length=20, choices=Means.choices)
    second_factor = models.CharField(_("second factor"), max_length=20, choices=SecondFactor.choices, blank=True)
    refusal = models.CharField(_("reason for refusal"), max_length=20, choices=Refusal.choices, blank=True)

    class Meta:
        verbose_name = _("log-in")
        verbose_name_plural = _("log-ins")
        ordering = ("-at", "-pk")
        indexes = [
            Index(fields=["user", "-at"], name="log_ins_of_person"),
            Index(fields=["client", "-at"], name="log_ins_from_client"),
            Index(fields=["-at"], name="log_ins_newest"),
        ]
        constraints = [
            CheckConstraint(
                condition=Q(user__isnull=False, typed="") | (Q(user__isnull=True) & ~Q(typed="") & ~Q(refusal="")),
                name="log_in_of_account_or_refused",
            )
        ]

    def __str__(self) -> str:
        return short_date(self.at)
