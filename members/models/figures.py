"""The figures that members give about themselves for each year."""

from collections.abc import Mapping
from datetime import timedelta
from decimal import Decimal

import pghistory
import pgtrigger
from django.db import models
from django.db.models import UniqueConstraint
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from cluster_portal.base.money import EuroField
from members.models.member import Member
from members.models.organisation import Kind

# One figure: a number of people or an amount in euros. None is unknown, which differs from zero.
Figure = int | Decimal | None


# The history says who asked for figures or saved them, and when. It leaves out the values, because it is sealed and a
# member must be able to take back a confidential figure.
@pghistory.track(
    pghistory.InsertEvent("asked", condition=pgtrigger.Q(new__asked_at__isnull=False)),
    pghistory.UpdateEvent("asked", condition=pgtrigger.AnyChange("asked_at")),
    pghistory.InsertEvent("saved", condition=pgtrigger.Q(new__answered_at__isnull=False)),
    pghistory.UpdateEvent(
        "saved",
        condition=pgtrigger.AnyChange(
            "employees", "turnover", "exports", "research", "size_class", "activity_code", "answered_at"
        ),
    ),
    fields=["member", "year"],
    obj_field=None,
    model_name="YearlyFiguresEvent",
)
class YearlyFigures(models.Model):
    """A member's figures for one year. Only that member and the desk may see `FIELDS`. `DETAILS` go to funders.

    A row that has not been answered is a request, unless the desk has typed into it and not asked yet.
    """

    class Size(models.TextChoices):
        MICRO = "micro", pgettext_lazy("enterprise", "Micro")
        SMALL = "small", pgettext_lazy("enterprise", "Small")
        MEDIUM = "medium", pgettext_lazy("enterprise", "Medium-sized")
        LARGE = "large", pgettext_lazy("enterprise", "Large")

    FIELDS = ("employees", "turnover", "exports", "research")
    DETAILS = ("size_class", "activity_code")
    REQUEST_LASTS = timedelta(days=365)

    member = models.ForeignKey(Member, models.PROTECT, related_name="yearly_figures", verbose_name=_("member"))
    year = models.PositiveSmallIntegerField(_("year"))
    employees = models.PositiveIntegerField(_("employees"), null=True, blank=True)
    turnover = EuroField(_("turnover"), max_digits=14, null=True, blank=True)
    exports = EuroField(_("exports"), max_digits=14, null=True, blank=True)
    research = EuroField(_("R&D spending"), max_digits=14, null=True, blank=True)
    # A detail holds until a later year changes it: None keeps the earlier one, and "" takes it back.
    # The size is declared and never computed, because linked enterprises count.
    size_class = models.CharField(_("enterprise size"), max_length=6, choices=Size, null=True, blank=True)
    activity_code = models.CharField(_("main activity code (EVRK)"), max_length=8, null=True, blank=True)
    # This tells a row that the desk made by typing from a request that could not be emailed.
    is_unasked = models.BooleanField(default=False, db_default=False, editable=False)
    # The time of the last email that asked the member for them.
    asked_at = models.DateTimeField(null=True, editable=False)
    # The time at which the answer was last saved. A member may answer without any figure, the desk only with all.
    answered_at = models.DateTimeField(null=True, editable=False)

    # Whoever reads `details` must first set this from `details_by_member`, as `figures_by_member` does.
    earlier_details: Mapping[str, str] = {}

    class Meta:
        verbose_name = _("yearly figures")
        verbose_name_plural = _("yearly figures")
        constraints = [UniqueConstraint(fields=["member", "year"], name="figures_once_a_year")]

    def __str__(self) -> str:
        return f"{self.member}, {self.year}"

    @property
    def is_open_request(self) -> bool:
        """Return whether the member is still asked for these figures, although it can give them later too.

        A request ends a year after its last email. If no email could be sent, it ends with the following year.
        """
        if self.answered_at or self.has_only_details:
            return False
        if self.asked_at:
            return self.asked_at > timezone.now() - self.REQUEST_LASTS
        return not self.known and self.year >= timezone.localdate().year - 1

    @property
    def known(self) -> dict[str, int | Decimal]:
        """Return the figures that were given, by field name."""
        values = {name: getattr(self, name) for name in self.FIELDS}
        return {name: value for name, value in values.items() if value is not None}

    @property
    def stated(self) -> dict[str, str]:
        """Return the details that were stated or taken back for this very year, by field name."""
        return {name: value for name in self.DETAILS if (value := getattr(self, name)) is not None}

    @property
    def details(self) -> dict[str, str]:
        """Return the details that hold in this year, by field name. An unknown one is empty."""
        return {**dict.fromkeys(self.DETAILS, ""), **self.earlier_details, **self.stated}

    @property
    def has_only_details(self) -> bool:
        return self.is_unasked and not (self.known or self.asked_at or self.answered_at)

    @property
    def lacks_details(self) -> bool:
        return not self.details["activity_code"] or (self.is_of_company and not self.details["size_class"])

    @property
    def is_of_company(self) -> bool:
        """Return whether the member has a size. A college or an association has none."""
        return self.member.kind == Kind.COMPANY


@pghistory.track(
    pghistory.InsertEvent(),
    pghistory.UpdateEvent(condition=pgtrigger.AnyChange("published_at", "is_withdrawn")),
    fields=["year", "is_correction", "is_withdrawn"],
    obj_field=None,
    model_name="PublishedTotalEvent",
)
class PublishedTotal(models.Model):
    """A year's rounded total of one figure, as it was last published. It does not follow later answers.

    Read it with `members.figures.disclosure.published_totals`. A withdrawn total stays, so that the next one can be
    compared with it.
    """

    year = models.PositiveSmallIntegerField(_("year"))
    # This is one of `YearlyFigures.FIELDS`.
    name = models.CharField(max_length=20)
    rounded = models.DecimalField(max_digits=20, decimal_places=2)
    # There is one for each answer in the total, by the member's primary key. That of a zero is empty.
    checksums = models.JSONField()
    published_at = models.DateTimeField()
    is_correction = models.BooleanField(default=False, db_default=False)
    is_withdrawn = models.BooleanField(default=False, db_default=False)

    class Meta:
        constraints = [UniqueConstraint(fields=["year", "name"], name="total_once_a_year")]

    def __str__(self) -> str:
        return f"{self.name}, {self.year}"

    @property
    def value(self) -> int | Decimal:
        """Return the total as a number of people or as an amount in euros."""
        if self.name == "employees":
            return int(self.rounded)
        return self.rounded

    @property
    def answers(self) -> int:
        """Return the number of members whose answers are included."""
        return len(self.checksums)

    @property
    def contributing_member_pks(self) -> set[int]:
        """Return the primary keys of the members whose answers were above zero."""
        return {int(member_pk) for member_pk, checksum in self.checksums.items() if checksum}
