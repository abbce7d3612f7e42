"""What waits between a member's people and the coordinator: a change of its record, its leaving, the yearly
confirmation.
"""

from datetime import timedelta
from typing import Any, Self

from django.conf import settings
from django.contrib.auth.base_user import AbstractBaseUser
from django.db import models
from django.db.models import CheckConstraint, Q, UniqueConstraint
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.forms.changes import Change, changes, own_field
from cluster_portal.base.text.cleaning import LineField
from cluster_portal.base.uploads.files import RowImageField
from members.models.member import Member, logo_url


class RequestQuerySet(models.QuerySet):
    def waiting(self) -> Self:
        return self.filter(outcome="waiting")


class MemberRequest(models.Model):
    """What a member's people ask of the coordinator; of each kind a member has one that waits."""

    class Outcome(models.TextChoices):
        WAITING = "waiting", _("needs the coordinator’s approval")
        ACCEPTED = "accepted", _("accepted")
        REFUSED = "refused", _("refused")
        TAKEN_BACK = "taken-back", _("withdrawn by the member")

    member = models.ForeignKey(Member, models.CASCADE, related_name="%(class)ss")
    asked_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, related_name="+")
    asked_at = models.DateTimeField(default=timezone.now)
    outcome = models.CharField(max_length=10, choices=Outcome, default=Outcome.WAITING)
    decided_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, null=True, related_name="+")
    decided_at = models.DateTimeField(null=True)

    objects = RequestQuerySet.as_manager()

    class Meta:
        abstract = True
        ordering = ["-asked_at"]
        constraints = [
            UniqueConstraint(fields=["member"], condition=Q(outcome="waiting"), name="one_waiting_%(class)s"),
            CheckConstraint(
                condition=Q(outcome="waiting", decided_at=None, decided_by=None)
                | Q(outcome__in=["accepted", "refused", "taken-back"], decided_at__isnull=False),
                name="%(class)s_waits_or_is_decided",
            ),
        ]

    @classmethod
    def waiting_of(cls, member: Member) -> Self | None:
        return cls.objects.waiting().filter(member=member.pk).select_related("member", "asked_by").first()

    def decide(self, outcome: str, by: Any) -> None:
        """Say what has become of it, without saving."""
        self.outcome, self.decided_by, self.decided_at = outcome, by, timezone.now()

    def withdraw(self, by: Any) -> None:
        self.decide(self.Outcome.TAKEN_BACK, by)
        self.save()

    def take_back(self, by: AbstractBaseUser) -> None:
        """Withdraw the request. Version 1.0.0 released this name."""
        self.withdraw(by)


class RecordChange(MemberRequest):
    """New values of the member's record, `before` and `after` by field as `base/forms/changes.values` gives them; a new
    logo's file is here until it is the member's.
    """

    FIELDS = ("name", "legal_name", "kind", "company_code", "vat_code", "municipality", "logo")

    before = models.JSONField(default=dict)
    after = models.JSONField(default=dict)
    logo = RowImageField(upload_to="logos/", blank=True)
    answer = LineField(max_length=500, blank=True)  # the coordinator's word

    class Meta(MemberRequest.Meta):
        verbose_name_plural = _("changes that its representatives have asked for")

    def __str__(self) -> str:
        return ", ".join(str(capfirst(own_field(Member, name).verbose_name)) for name in self.asked)

    def decide(self, outcome: str, by: Any) -> None:
        """A new logo that does not become the member's goes."""
        super().decide(outcome, by)
        self.logo = ""

    @property
    def asked(self) -> list[str]:
        """The names of the fields, in the order of the form: the database keeps another one."""
        return [name for name in self.FIELDS if name in self.after]

    @property
    def changes(self) -> list[Change]:
        return changes(Member, {name: self.before.get(name) for name in self.asked}, self.after)

    @property
    def logo_url(self) -> str:
        return logo_url(self.logo.name)


class Departure(MemberRequest):
    """A member's people say that it leaves the cluster: from which day, and why.

    The coordinator may confirm it ahead, with what the register is to say. It waits until that day, on which the
    scheduled task ends the membership, and may be withdrawn until then.
    """

    AHEAD = timedelta(days=366)  # what is announced for later is forgotten

    day = models.DateField()
    reason = LineField(max_length=500)
    confirmed_day = models.DateField(null=True)
    confirmed_reason = LineField(max_length=500, blank=True, db_default="")
    confirmed_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, null=True, related_name="+")
    confirmed_at = models.DateTimeField(null=True)

    class Meta(MemberRequest.Meta):
        verbose_name_plural = _("announcements that it leaves")
        constraints = [
            *MemberRequest.Meta.constraints,
            CheckConstraint(
                condition=Q(confirmed_day=None, confirmed_reason="", confirmed_by=None, confirmed_at=None)
                | Q(confirmed_day__isnull=False, confirmed_by__isnull=False, confirmed_at__isnull=False)
                & ~Q(confirmed_reason=""),
                name="departure_confirmed_whole",
            ),
        ]

    def __str__(self) -> str:
        return f"{short_date(self.day)}: {self.reason}"

    @classmethod
    def announced_by(cls, member: Member) -> Self | None:
        """Return the member's waiting announcement, if it has one. Version 1.0.0 released this name."""
        return cls.waiting_of(member)


class ConfirmationQuerySet(models.QuerySet):
    def open(self) -> Self:
        return self.filter(confirmed_at=None)

    def left_alone(self) -> Self:
        """Open ones whose owners have had time to answer."""
        return self.open().filter(
            member__status=Member.Status.ACTIVE, asked_at__lte=timezone.now() - YearlyConfirmation.TIME_TO_ANSWER
        )

    def to_ask(self) -> Self:
        """Those whose owners are to be asked now."""
        return self.open().filter(member__status=Member.Status.ACTIVE, times_asked=0) | self.left_alone().filter(
            times_asked__lt=YearlyConfirmation.ASKED_MOST
        )

    def silent(self) -> Self:
        """Those whose owners were asked as often as we ask."""
        return self.left_alone().filter(times_asked=YearlyConfirmation.ASKED_MOST)


class YearlyConfirmation(models.Model):
    """A member's owners are asked whether its data and people still hold: once, and twice more where nobody answers."""

    ASKED_MOST = 3
    TIME_TO_ANSWER = timedelta(days=14)  # until they are asked again, and in the end until the coordinator sees it
    PATIENCE = TIME_TO_ANSWER  # Version 1.0.0 released this name.

    member = models.ForeignKey(Member, models.CASCADE, related_name="confirmations")
    times_asked = models.PositiveSmallIntegerField(default=0)
    asked_at = models.DateTimeField(default=timezone.now)
    confirmed_at = models.DateTimeField(null=True)
    confirmed_by = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, null=True, related_name="+")

    objects = ConfirmationQuerySet.as_manager()

    class Meta:
        verbose_name_plural = _("yearly confirmations")
        constraints = [
            UniqueConstraint(fields=["member"], condition=Q(confirmed_at=None), name="one_open_confirmation"),
            CheckConstraint(
                condition=Q(confirmed_at=None, confirmed_by=None)
                | Q(confirmed_at__isnull=False, confirmed_by__isnull=False),
                name="confirmed_by_somebody",
            ),
        ]

    def __str__(self) -> str:
        return f"{self.member}: {self.asked_at:%Y}"
