"""What yearly figures add to the desk's start page."""

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.rows import Source, Urgency
from members.figures.disclosure import miscounted_totals, totals_to_correct
from members.models import PublishedTotal


def _one_wrong_total_per_year() -> QuerySet[PublishedTotal]:
    pk_by_year = {total.year: total.pk for total in totals_to_correct()}
    return PublishedTotal.objects.filter(pk__in=pk_by_year.values())


WAITING = [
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
    )
]
