"""The entries about yearly figures in the desk's log and in a member's timeline. They never show a value."""

from django.db.models import Value
from django.utils.translation import gettext as _

from cluster_portal.desk.log.trails import Trail, Words
from cluster_portal.identity.models import Identity
from members.models import Member, PublishedTotalEvent, YearlyFiguresEvent


def _describe_figures_change(row: YearlyFiguresEvent, before: None) -> Words:
    if row.pgh_label == "asked":
        message = _("Asked by email for the figures of %(year)s")
    else:
        message = _("The figures of %(year)s were saved")
    return message % {"year": row.year}, []


def _describe_totals_change(row: PublishedTotalEvent, before: None) -> Words:
    # A correction may withdraw one total and leave the others.
    if row.is_correction:
        message = _("A mistake in the totals of %(year)s was corrected")
    elif row.is_withdrawn:
        message = _("Totals of %(year)s were withdrawn")
    else:
        message = _("Totals of %(year)s were published")
    return message % {"year": row.year}, []


TRAILS = [
    Trail(YearlyFiguresEvent, {Member: "member"}, _describe_figures_change),
    Trail(
        PublishedTotalEvent,
        {Identity: "cluster"},
        _describe_totals_change,
        has_page=False,
        annotations={"cluster": Value(1)},
    ),
]
