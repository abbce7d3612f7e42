"""What yearly figures add to the desk's start page."""

from datetime import date

from django.db.models import DateField, Exists, Q, QuerySet, Value
from django.utils import timezone
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.rows import Source, Urgency
from cluster_portal.identity.models import Identity
from members.figures.disclosure import miscounted_totals, totals_to_correct
from members.figures.years import members_at_year_end
from members.models import Member, PublishedTotal, YearlyFigures


def _one_wrong_total_per_year() -> QuerySet[PublishedTotal]:
    pk_by_year = {total.year: total.pk for total in totals_to_correct()}
    return PublishedTotal.objects.filter(pk__in=pk_by_year.values())


def _identity_if_last_year_is_unasked() -> QuerySet[Identity]:
    """Return the cluster's row if it has figures of earlier years, but has asked for none of last year or later."""
    last_year = timezone.localdate().year - 1
    only_details = Q(is_unasked=True, asked_at=None, answered_at=None, **dict.fromkeys(YearlyFigures.FIELDS))
    earlier = YearlyFigures.objects.filter(~only_details, year__lt=last_year)
    asked = YearlyFigures.objects.filter(year__gte=last_year, asked_at__isnull=False)
    return Identity.objects.filter(Exists(earlier), ~Exists(asked))


def _identity_if_figures_are_due() -> QuerySet[Identity]:
    """Return the cluster's row, annotated with last year as `year`, if the members should be asked for its figures.

    They need not be once the staff have typed all the figures themselves, or have published totals.
    """
    year = timezone.localdate().year - 1
    answered = YearlyFigures.objects.filter(year=year, answered_at__isnull=False)
    missing = members_at_year_end(year).filter(status=Member.Status.ACTIVE).exclude(pk__in=answered.values("member"))
    published = PublishedTotal.objects.filter(year=year)
    due = _identity_if_last_year_is_unasked().filter(Exists(missing), ~Exists(published))
    return due.annotate(year=Value(year), since=Value(date(year + 1, 1, 1), DateField()))


WAITING = [
    Source(
        name="figures-to-ask",
        title=_("Ask for yearly figures"),
        records=lambda person: _identity_if_figures_are_due(),
        only_if=_identity_if_last_year_is_unasked,
        page="admin:figures-ask-for-year",
        area=DeskArea.MEMBERS,
        key="year",
        label="year",
        moment="since",
        row_title=_("Ask the members for their %(name)s figures"),
        describe=lambda row: gettext("If their annual reports are not ready yet, put this off under “Later”"),
        icon="chart-column",
        button=pgettext_lazy("to do", "Ask…"),
    ),
    Source(
        name="totals-wrong",
        title=_("Correct the published totals"),
        records=lambda person: _one_wrong_total_per_year(),
        only_if=miscounted_totals,
        page="admin:figures-correct",
        area=DeskArea.MEMBERS,
        key="year",
        label="year",
        moment="published_at",
        row_title=_("Correct the published totals for %(name)s"),
        hint=_("They count a duplicate or a record entered by mistake"),
        icon="file-pen",
        urgency=Urgency.DECISION,
        button=pgettext_lazy("to do", "Review"),
    ),
]
