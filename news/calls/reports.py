"""What the year's report tells of calls."""

from django.utils.translation import gettext as _

from cluster_portal.reports.tables import ReportRow, listed
from news.models import Post


def figures(year: int) -> list[ReportRow]:
    """The calls whose last day was in the year, and those of which something came."""
    rows = []
    for label, posts in (
        (_("Calls for partners"), Post.objects.live().filter(is_call=True)),
        (_("Joint projects of members"), Post.objects.joint_projects()),
    ):
        count, address = listed(posts, id__in=list(posts.filter(answer_by__year=year).values_list("pk", flat=True)))
        rows.append(ReportRow(label, [count], address))
    return rows
