"""The parts of the yearly report about the calls that were published in that year."""

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.reports.tables import ReportRow, ReportTable, listed
from news.models import Post


def figures(year: int) -> list[ReportRow]:
    """Return a list with one row for the yearly report: the number of calls for partners published in `year`."""
    calls = Post.objects.live().filter(is_call=True, published_at__year=year)
    count, url = listed(calls, id__in=list(calls.values_list("pk", flat=True)))
    return [ReportRow(_("Calls for partners published"), [count], url)]


def joint_projects(year: int) -> list[ReportRow]:
    """Return a report row for each of the year's calls whose outcome has been recorded."""
    return [
        ReportRow(post.title, [post.outcome], reverse("admin:news_post_change", args=[post.pk]))
        for post in Post.objects.joint_projects().filter(published_at__year=year).reverse()
    ]


YEAR = [
    ReportTable(
        "projects", gettext_lazy("Joint projects of members"), [gettext_lazy("What came of it")], joint_projects
    )
]
