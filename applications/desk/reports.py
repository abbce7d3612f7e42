"""Report figures and tables: applications, the founders' participation, and evidence for a cluster label."""

from collections import Counter
from datetime import date, timedelta
from typing import TYPE_CHECKING, Any

from django.db.models import Count, QuerySet
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications.models import Application, Ballot, Meeting
from cluster_portal.desk.permissions import Account
from cluster_portal.identity.current import identity
from cluster_portal.mail.models import Announcement, Subscription
from cluster_portal.operations.monthly_email import Counted
from cluster_portal.reports.coverage import Coverage
from cluster_portal.reports.parts import Chapter, Listing
from cluster_portal.reports.tables import ReportRow, ReportTable, Value, count_with_list_url
from members.models import Kind, Mailing, Member, User
from members.models.mailings import TO_MEMBERS
from news.models import Post

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise


def _application_count_figure(title: "StrOrPromise", field: str) -> Counted:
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


def _quality_label_evidence_rows(year: int) -> list[ReportRow]:
    """Return report rows with the facts that assessors ask for when they award the cluster a quality label.

    The rows describe the present, so `year` is ignored. A fact that the portal does not have is shown as not on record,
    never as zero.
    """
    year_ago = (timezone.now() - timedelta(days=365)).isoformat(timespec="minutes")
    statutes_url = identity().statutes_url
    return [
        evidence_row(_("Years since the cluster was formed"), cluster_age(), reverse("about")),
        *_member_count_rows(),
        _linked_count_row(
            _("People who work for the cluster in the portal"),
            User.objects.all(),
            is_active__exact=1,
            is_staff__exact=1,
        ),
        *_decision_count_rows(),
        _linked_count_row(
            _("News posts in the last year"),
            Post.objects.live().in_news(),
            "&state=published",
            published_at__gte=year_ago,
        ),
        _linked_count_row(
            _("News posts in English as well"),
            Post.objects.live().in_news(),
            "&state=published",
            published_at__gte=year_ago,
            title_en__gt="",
            body_en__gt="",
        ),
        _linked_count_row(
            _("Subscribers to the news"),
            Subscription.objects.all(),
            announcement__exact=Announcement.NEWS.value,
            wanted__exact=1,
        ),
        _linked_count_row(
            _("Emails to members in the last year"),
            Mailing.objects.filter(TO_MEMBERS),
            "&to=members",
            sent_at__gte=year_ago,
        ),
        evidence_row(_("Statutes"), statutes_url, url=statutes_url),
        evidence_row(_("Strategy and yearly plan")),
        evidence_row(_("Budget and sources of income")),
        _linked_count_row(_("Joint projects of members"), Post.objects.joint_projects(), "state=projects"),
        evidence_row(_("Survey of the members’ satisfaction")),
        evidence_row(_("Qualifications of the cluster’s manager")),
    ]


def _decision_count_rows() -> list[ReportRow]:
    """Count the votes' decisions and the meetings'. A cluster that has only the latter is not asked for the former."""
    applications = Application.objects.all()
    votes = _linked_count_row(
        _("Founders’ decisions with minutes"), applications, minutes__isnull=False, meeting__isnull=True
    )
    meetings = _linked_count_row(_("Applications decided at meetings"), applications, meeting__isnull=False)
    return [row for row in (votes, meetings) if any(row.values)] or [votes]


def _member_count_rows() -> list[ReportRow]:
    """Return report rows that count the active members, those of each kind, and the counties in which they are."""
    members = Member.objects.public()
    rows = [_linked_count_row(_("Full members"), members, status__exact="active")]
    for kind, label in Kind.choices:
        rows.append(_linked_count_row(str(label), members, status__exact="active", kind__exact=kind))
    counties = members.values("municipality__county").exclude(municipality=None).distinct().count()
    rows.append(evidence_row(_("Counties in which members are"), counties, reverse("admin:report-year")))
    return rows


def cluster_age() -> int | None:
    """Return the number of full years since the cluster was formed, or None if that date is not set."""
    formed_on = identity().formed_on
    if formed_on is None:
        return None
    today = timezone.localdate()
    years = today.year - formed_on.year
    if (today.month, today.day) < (formed_on.month, formed_on.day):
        years -= 1
    return years


def evidence_row(label: str, value: Value = None, url: str = "") -> ReportRow:
    """Return a report row with one value. A zero or empty value becomes None, which is shown as not on record."""
    return ReportRow(label, [value or None], url)


def _linked_count_row(label: str, records: QuerySet, extra_query: str = "", **lookups: Any) -> ReportRow:
    """Return a report row that counts the `records` matching `lookups` and links to their admin list.

    If `records` is already filtered, `extra_query` is the query string that applies the same filter in the admin list.
    """
    count, url = count_with_list_url(records, extra_query, **lookups)
    return evidence_row(label, count, url)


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
READINESS = [
    ReportTable(
        name="label",
        title=gettext_lazy("Evidence for a cluster management label"),
        columns=[gettext_lazy("Now")],
        rows=_quality_label_evidence_rows,
        hint=gettext_lazy("Prepare separately any details that are not in the portal."),
    ),
]
