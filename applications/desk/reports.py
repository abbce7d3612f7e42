"""What the reports tell of applications: who voted; and for a label."""

from collections import Counter
from datetime import timedelta
from functools import partial
from typing import Any

from django.contrib.auth import get_user_model
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications.models import Application, Ballot
from cluster_portal.identity.current import identity
from cluster_portal.mail.models import Announcement, Subscription
from cluster_portal.operations.month import Counted
from cluster_portal.reports.tables import ReportRow, ReportTable, Value, listed
from members.models import Kind, Mailing, Member
from news.models import Post


def counted(title: Any, field: str) -> Counted:
    """How many applications have their `field` between two days, and the address of those of a year."""
    return Counted(
        title,
        lambda first, last: Application.objects.filter(**{f"{field}__date__range": (first, last)}).count(),
        lambda year: f"{reverse('admin:applications_application_changelist')}?{field}__year={year}",
    )


def participation(year: int) -> list[ReportRow]:
    """How each founder took part in the ballots that closed in the year: voted, recused itself, did not vote."""
    ballots = Ballot.objects.filter(closed_at__year=year)
    parts = Counter(
        (stand.founder.pk, stand.state if stand.state == "recused" else stand.counts)
        for ballot in ballots.prefetch_related("votes", "recusals", "entitled")
        for stand in ballot.stands()
    )
    return [
        ReportRow(
            founder.name,
            [parts[founder.pk, part] for part in (True, "recused", False)],
            reverse("admin:members_member_change", args=[founder.pk]),
        )
        for founder in Member.objects.filter(ballots__in=ballots).distinct()
    ]


def evidence(year: int) -> list[ReportRow]:
    """What cluster labels ask for, as far as the portal has it on record; what it has not is said to be so, and is no
    zero.
    """
    today, formed, of_year = timezone.localdate(), identity().formed_on, reverse("admin:report-year")
    year_ago = (timezone.now() - timedelta(days=365)).isoformat(timespec="minutes")
    members, people = Member.objects.public(), get_user_model()._default_manager.all()
    posts = partial(listed, Post.objects.live(), "&state=published", published_at__gte=year_ago)
    rows: list[tuple[str, Value, str]] = [
        (
            _("Years since the cluster was formed"),
            today.year - formed.year - (f"{today:%m%d}" < f"{formed:%m%d}") if formed else None,
            reverse("about"),
        ),
        (_("Committed members"), *listed(members, status__exact="active")),
        *((str(label), *listed(members, status__exact="active", kind__exact=kind)) for kind, label in Kind.choices),
        (
            _("Counties in which members are"),
            members.values("municipality__county").exclude(municipality=None).distinct().count(),
            of_year,
        ),
        (_("People who work for the cluster in the portal"), *listed(people, is_active__exact=1, is_staff__exact=1)),
        (_("Founders’ decisions with minutes"), *listed(Application.objects.all(), minutes__isnull=False)),
        (_("News posts in the last year"), *posts()),
        (_("News posts in English as well"), *posts(title_en__gt="", body_en__gt="")),
        (
            _("Subscribers to the news"),
            *listed(Subscription.objects.all(), announcement__exact=Announcement.NEWS.value, wanted__exact=1),
        ),
        (_("Emails to members in the last year"), *listed(Mailing.objects.all(), sent_at__gte=year_ago)),
        (_("Statutes"), identity().statutes_url, identity().statutes_url),
        (_("Strategy and yearly plan"), None, ""),
        (_("Budget and sources of income"), None, ""),
        (_("Joint projects of members"), *listed(Post.objects.joint_projects(), "state=projects")),
        (_("Survey of the members’ satisfaction"), None, ""),
        (_("Qualifications of the cluster’s manager"), None, ""),
    ]
    return [ReportRow(label, [value or None], address) for label, value, address in rows]


COUNTED = [
    counted(gettext_lazy("Applications received"), "submitted_at"),
    counted(gettext_lazy("Applications decided"), "decided_at"),
]
YEAR = [
    ReportTable(
        "participation",
        gettext_lazy("How founders took part in votes"),
        [gettext_lazy("Voted"), gettext_lazy("Recused themselves"), gettext_lazy("Did not vote")],
        participation,
    ),
]
READINESS = [
    ReportTable(
        "label",
        gettext_lazy("Evidence for a cluster management label"),
        [gettext_lazy("On record")],
        evidence,
        hint=gettext_lazy("Prepare separately any details that are not in the portal."),
    ),
]
