"""What the reports tell of members: who joined and who left, how many there are; and for the European platform."""

from collections.abc import Callable, Iterable
from datetime import date
from operator import itemgetter
from typing import Any

from django.db.models import F, QuerySet
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.dates import short_date
from cluster_portal.base.required import required
from cluster_portal.identity.current import identity
from cluster_portal.operations.month import Counted
from cluster_portal.reports.tables import ReportRow, ReportTable, listed
from members.models import Member, ReceivedMessage, User

LIST = "admin:members_member_changelist"
COMMITTED = 15  # members, as the European Cluster Collaboration Platform asks for


def who_joined(year: int) -> list[ReportRow]:
    return named(
        (member, day_in(year, member)) for member in Member.objects.joined(date(year, 1, 1), date(year, 12, 31))
    )


def day_in(year: int, member: Member) -> date:
    """When the member joined in that year; who has left and come back since has another day now."""
    if member.joined_on and member.joined_on.year == year:
        return member.joined_on
    return required(member.steps.filter(kind="end", joined_on__year=year)[0].joined_on)


def who_left(year: int) -> list[ReportRow]:
    members: Any = Member.objects.left(date(year, 1, 1), date(year, 12, 31)).annotate(left_on=F("steps__day"))
    return named((member, member.left_on) for member in members)


def named(members: Iterable[tuple[Member, date]]) -> list[ReportRow]:
    """The members in the order of their days."""
    return [
        ReportRow(member.name, [short_date(day)], reverse("admin:members_member_change", args=[member.pk]))
        for member, day in sorted(members, key=itemgetter(1))
    ]


def figures(year: int) -> list[ReportRow]:
    """How many members there are at the end of the year, as far as it has come, and how many messages they
    got in it.
    """
    day = min(date(year, 12, 31), timezone.localdate())
    messages = ReceivedMessage.objects.filter(day__year=year, member__in=Member.objects.all())
    return [
        ReportRow(_("Members"), [Member.objects.on(day).count()], f"{reverse(LIST)}?on={day}"),
        ReportRow(_("Messages through the portal"), [messages.count()]),
    ]


def platform(year: int) -> list[ReportRow]:
    """What the European Cluster Collaboration Platform asks of a cluster that joins it."""
    members = listed(Member.objects.all(), status__exact="active")
    in_english = listed(Member.objects.all(), status__exact="active", summary_en__gt="")
    staff = listed(User.objects.all(), is_active__exact=1, is_staff__exact=1)
    kinds = Member.objects.public().order_by().values("kind").distinct().count()
    rows = [
        (_("Committed members"), *members, str(COMMITTED)),
        (_("Kinds of members (companies, research, others)"), kinds, reverse("admin:report-year"), "2"),
        (_("Members with a summary in English"), *in_english, str(members[0])),
        (_("People who work for the cluster"), *staff, "1"),
        (
            _("The cluster’s description in English"),
            identity().introduction_en and _("yes"),
            reverse("about"),
            _("yes"),
        ),
    ]
    return [ReportRow(label, [found or None, asked], address) for label, found, address, asked in rows]


def counted(title: Any, members: Callable[[date, date], QuerySet[Member]], filters: str) -> Counted:
    """A figure of the month's email, which leads to the list of that year."""
    return Counted(
        title, lambda first, last: members(first, last).count(), lambda year: f"{reverse(LIST)}?{filters}{year}"
    )


COUNTED = [
    counted(gettext_lazy("Members admitted"), Member.objects.joined, "joined_on__year="),
    counted(gettext_lazy("Members that left"), Member.objects.left, "steps__kind=end&steps__day__year="),
]
YEAR = [
    ReportTable("joined", gettext_lazy("Joined the cluster"), [gettext_lazy("Day")], who_joined),
    ReportTable("left", gettext_lazy("Left the cluster"), [gettext_lazy("Day")], who_left),
]
READINESS = [
    ReportTable(
        "platform",
        gettext_lazy("European Cluster Collaboration Platform"),
        [gettext_lazy("On record"), gettext_lazy("Asked for")],
        platform,
    ),
]
