"""The figures that members give about themselves for each year."""

from django.db import models
from django.db.models import UniqueConstraint
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.money import EuroField
from members.models.member import Member


class YearlyFigures(models.Model):
    """A member's figures for one year. Only that member and the desk may see them.

    A null value is unknown, which differs from zero.
    """

    FIELDS = ("employees", "turnover", "exports", "research")

    member = models.ForeignKey(Member, models.PROTECT, related_name="yearly_figures", verbose_name=_("member"))
    year = models.PositiveSmallIntegerField(_("year"))
    employees = models.PositiveIntegerField(_("employees"), null=True, blank=True)
    turnover = EuroField(_("turnover"), max_digits=14, null=True, blank=True)
    exports = EuroField(_("exports"), max_digits=14, null=True, blank=True)
    research = EuroField(_("R&D spending"), max_digits=14, null=True, blank=True)
    # The time at which the coordinator last asked the member for them.
    asked_at = models.DateTimeField(null=True, editable=False)
    answered_at = models.DateTimeField(null=True, editable=False)

    class Meta:
        verbose_name = _("yearly figures")
        verbose_name_plural = _("yearly figures")
        constraints = [UniqueConstraint(fields=["member", "year"], name="figures_once_a_year")]

    def __str__(self) -> str:
        """Return the member's name and the year."""
        return f"{self.member}, {self.year}"
