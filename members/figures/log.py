"""The entries about yearly figures in the desk's log and in a member's timeline. They never show a value."""

from django.utils.translation import gettext as _

from cluster_portal.desk.log.trails import Trail, Words
from members.models import Member, YearlyFiguresEvent


def describe(row: YearlyFiguresEvent, before: None) -> Words:
    """Return the log's sentence about a request for figures or a change of them."""
    if row.pgh_label == "asked":
        message = _("Asked by email for the figures of %(year)s")
    else:
        message = _("The figures of %(year)s were saved")
    return message % {"year": row.year}, []


TRAILS = [Trail(YearlyFiguresEvent, {Member: "member"}, describe)]
