"""Certificates of membership."""

import secrets

from django.conf import settings
from django.db import models
from django.db.models import CheckConstraint, Q, UniqueConstraint
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import day_until_now
from cluster_portal.base.text.cleaning import LineField
from members.models.member import Member


def new_token() -> str:
    """Return a random token for the URL in a certificate's QR code, so that nobody can enumerate certificates."""
    return secrets.token_urlsafe(12)


class Certificate(models.Model):
    """A certificate that an organisation is a member, with its name and code at the time of issue.

    A member has at most one certificate that is not revoked.
    """

    member = models.ForeignKey(Member, models.PROTECT, related_name="certificates", verbose_name=_("member"))
    year = models.PositiveSmallIntegerField(_("year"))
    sequence = models.PositiveIntegerField(_("number in the year"))
    token = models.CharField(max_length=32, unique=True, default=new_token, editable=False)
    name = LineField(_("name"), max_length=200)
    company_code = models.CharField(_("company code"), max_length=20, blank=True)
    joined_on = models.DateField(_("joined on"), null=True, validators=[day_until_now])
    issued_at = models.DateTimeField(_("issued"))
    issued_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.PROTECT, related_name="+", verbose_name=_("issued by")
    )
    revoked_at = models.DateTimeField(_("revoked"), null=True)
    revoked_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.PROTECT, null=True, related_name="+", verbose_name=_("revoked by")
    )

    class Meta:
        verbose_name = _("membership certificate")
        verbose_name_plural = _("membership certificates")
        ordering = ["-year", "-sequence"]
        constraints = [
            UniqueConstraint(fields=["year", "sequence"], name="certificate_number_once"),
            UniqueConstraint(fields=["member"], condition=Q(revoked_at=None), name="one_certificate_a_member"),
            CheckConstraint(
                condition=Q(revoked_at=None, revoked_by=None) | Q(revoked_at__isnull=False, revoked_by__isnull=False),
                name="certificate_revoked_by_somebody",
            ),
        ]

    def __str__(self) -> str:
        return self.number

    @property
    def number(self) -> str:
        """Return the certificate's number in the form "2026-03": the year and the number within it."""
        return f"{self.year}-{self.sequence:02}"

    @property
    def is_valid(self) -> bool:
        """Return whether the certificate is not revoked and its member is active.

        A certificate that was issued before the member left and rejoined is not valid.
        """
        joined_on = self.member.joined_on
        issued_on = timezone.localdate(self.issued_at)
        is_of_this_membership = joined_on is None or joined_on <= issued_on
        return self.revoked_at is None and self.member.status == Member.Status.ACTIVE and is_of_this_membership

    def get_absolute_url(self) -> str:
        """Return the URL path of the page that verifies this certificate, to which its QR code leads."""
        return reverse("certificate", args=[self.token])
