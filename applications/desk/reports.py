"""Report figures and tables: applications, meetings and the founders' participation."""

from collections import Counter
from datetime import date

from django.db.models import Count
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications.models import Application, Ballot, Meeting
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.desk.permissions import Account
from cluster_portal.operations.monthly_email import Counted
from cluster_portal.reports.coverage import Coverage
from cluster_portal.reports.parts import Chapter, Listing
from cluster_portal.reports.tables import ReportRow, ReportTable
from members.models import Member


def _application_count_figure(title: LazyText, field: str) -> Counted:
    """Return a report figure that counts the applications whose date `field` lies in the reported period."""

    def count_between(first: date, last: date) -> int:
        return Application.objects.filter(**{f"{field}__date__range": (first, last)}).count()

    def list_url(year: int) -> str:
        return f"{reverse('admin:applications_application_changelist')}?{field}__year={year}"

    return Counted(title, count=count_between, whole_list=list_url)


def _founder_turnout_rows(year: int) -> list[ReportRow]:
    """Return a row per founder with how often it voted, recused itself and did not vote in the year's ballots.

    A ballot belongs to the year in which it closed. Only the ballots on applications count.
    """
    ballots = Ballot.objects.filter(closed_at__year=year, question=None)
    voted: Counter[int] = Counter()
    recused: Counter[int] = Counter()
    did_not_vote: Counter[int] = Counter()
    for ballot in ballots.prefetch_related("votes", "recusals", "entitled"):
        for stand in ballot.stands():
            if stand.state == "recused":
                recused[stand.member.pk] += 1
            elif stand.is_counted:
                voted[stand.member.pk] += 1
            else:
                did_not_vote[stand.member.pk] += 1

    caveat = Coverage().caveat(year)
    rows = []
    for founder in Member.objects.filter(ballots__in=ballots).distinct():
        values = [voted[founder.pk], recused[founder.pk], did_not_vote[founder.pk]]
        url = reverse("admin:members_member_overview", args=[founder.pk])
        rows.append(ReportRow(founder.name, values, url, caveat=caveat))
    return rows


def meetings_chapter(year: int, reader: Account) -> Chapter | None:
    """Return the chapter that cites the year's meetings. It names no applicant."""
    meetings = Meeting.objects.filter(day__year=year).annotate(decided=Count("applications")).exclude(decided=0)
    rows = []
    for meeting in meetings.order_by("day"):
        url = reverse("admin:applications_application_changelist", query={"meeting__exact": meeting.pk})
        rows.append(ReportRow(str(meeting), [meeting.decided], url))
    if not rows:
        return None
    title = _("Meetings on applications")
    return Chapter(title, [Listing(title, _("Meeting"), [_("Applications decided")], rows)])


COUNTED = [
    _application_count_figure(gettext_lazy("Applications received"), "submitted_at"),
    _application_count_figure(gettext_lazy("Applications decided"), "decided_at"),
]
YEAR = [
    ReportTable(
        name="participation",
        title=gettext_lazy("How founders took part in votes"),
        columns=[gettext_lazy("Voted"), gettext_lazy("Recused themselves"), gettext_lazy("Did not vote")],
        rows=_founder_turnout_rows,
        subject=gettext_lazy("Founder"),
    ),
]
