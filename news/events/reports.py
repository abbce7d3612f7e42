"""The figures about events in the yearly report."""

from django.utils.translation import gettext as _

from cluster_portal.reports.tables import ReportRow, listed
from members.models import Member
from news.models import Post, Registration


def figures(year: int) -> list[ReportRow]:
    """Return the report's rows that count the year's events, their participants and the members taking part."""
    held = list(Post.objects.held().filter(starts_at__year=year).values_list("pk", flat=True))
    present = Registration.objects.filter(post__in=held, attended=True)
    members = present.exclude(member=None).order_by().values_list("member", flat=True).distinct()
    rows = [
        (_("Events"), listed(Post.objects.all(), id__in=held)),
        (_("Participants in events"), listed(Registration.objects.all(), post__in=held, attended__exact=1)),
        (_("Members that took part in events"), listed(Member.objects.all(), id__in=list(members))),
    ]
    return [ReportRow(label, [count], url) for label, (count, url) in rows]
