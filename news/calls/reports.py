"""The parts of the yearly report about calls for partners and the joint projects that came of them."""

from django.db.models import Prefetch
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.desk.navigation import Subject
from cluster_portal.reports.tables import ReportRow, ReportTable, listed
from news.models import CallPartner, Post


def figures(year: int) -> list[ReportRow]:
    """Return a list with one row for the yearly report: the number of calls for partners published in `year`."""
    calls = Post.objects.live().filter(is_call=True, published_at__year=year)
    count, url = listed(calls, id__in=list(calls.values_list("pk", flat=True)))
    return [ReportRow(_("Calls for partners published"), [count], url)]


def joint_projects(year: int) -> list[ReportRow]:
    """Return a report row for each joint project whose outcome is dated in `year`, with the members that took part."""
    partners = Prefetch("partners", CallPartner.objects.select_related("member").order_by("member__name"))
    projects = Post.objects.joint_projects().filter(outcome_on__year=year).order_by("outcome_on", "pk")
    rows = []
    for post in projects.prefetch_related(partners):
        names = ", ".join(map(str, post.partners.all()))
        rows.append(ReportRow(post.title, [post.outcome, names or None], Subject(Post, post.pk).address))
    return rows


YEAR = [
    ReportTable(
        name="projects",
        title=gettext_lazy("Joint projects of members"),
        columns=[gettext_lazy("What came of it"), gettext_lazy("Members that took part")],
        rows=joint_projects,
        is_text=True,
    )
]
