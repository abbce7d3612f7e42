"""The tables and figures about members in the yearly report. `cluster_portal/contents.py` adds them to it."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from datetime import date
from itertools import dropwhile
from operator import itemgetter

from django.db.models import Count, F, Q, QuerySet
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext, npgettext

from cluster_portal.base.dates import short_date
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.desk.permissions import Account
from cluster_portal.operations.monthly_email import Counted
from cluster_portal.reports.coverage import Coverage
from cluster_portal.reports.parts import BarChart, Chapter, ChapterPart, ChartPoint, Prose
from cluster_portal.reports.permissions import years_until
from cluster_portal.reports.tables import ReportRow, ReportTable, list_url
from members.desk.involvement import participation_caveat, took_part_in_year_q
from members.figures.years import uncounted_members, undated_caveat, year_end_or_today
from members.models import Member, ReceivedMessage

MEMBER_LIST = "admin:members_member_changelist"
# The yearly report names all members of a cluster that has at most this many.
ALL_NAMED_UP_TO = 30
# The years before the portal are charted only if at most this share of the members has no joining date.
UNDATED_SHARE_MAX = 0.1


def joined_member_rows(year: int) -> list[ReportRow]:
    """Return a row for each member that joined in the year, in order of date."""
    members = Member.objects.joined(date(year, 1, 1), date(year, 12, 31)).only("name", "joined_on")
    return _member_rows((member, _joining_date(member, year)) for member in members.prefetch_related("steps"))


def _joining_date(member: Member, year: int) -> date:
    """Return the date on which the member joined in the given year.

    If the member has since left and rejoined, `joined_on` is the later date. The earlier one is then read from the
    `MembershipStep` row that records its leaving. A readmission that was undone is skipped.
    """
    days = {member.joined_on, *(step.joined_on for step in member.steps.all() if step.kind == "end")}
    first, *later = sorted(day for day in days if day and day.year == year)
    return max((day for day in later if Member.objects.on(day).contains(member)), default=first)


def _departed_member_rows(year: int) -> list[ReportRow]:
    """Return the year's ended memberships by date. The report is passed around, so it never tells of an exclusion."""
    members = Member.objects.left(date(year, 1, 1), date(year, 12, 31)).only("name")
    members = members.annotate(left_on=F("steps__day"))
    return _member_rows((member, member.left_on) for member in members)


def _member_rows(members_and_dates: Iterable[tuple[Member, date]]) -> list[ReportRow]:
    rows = []
    for member, day in sorted(members_and_dates, key=itemgetter(1)):
        url = reverse("admin:members_member_overview", args=[member.pk])
        rows.append(ReportRow(member.name, [short_date(day)], url))
    return rows


def _participating_members_and_total(year: int) -> tuple[list[int], int]:
    """Return the primary keys of the year's members that took part in something, and the number of all its members."""
    members = Member.objects.on(year_end_or_today(year)).order_by().annotate(took_part=took_part_in_year_q(year))
    took_part_by_pk = dict(members.values_list("pk", "took_part"))
    return [pk for pk, took_part in took_part_by_pk.items() if took_part], len(took_part_by_pk)


def figures(year: int) -> list[ReportRow]:
    """Return the report's rows that count the members, and those of them that took part in something."""
    active, count = _participating_members_and_total(year)
    url = f"{reverse(MEMBER_LIST)}?on={year_end_or_today(year)}"
    caveat = undated_caveat(year)
    key_label = npgettext("below a number", "Member", "Members", count)
    rows = [ReportRow(_("Members"), [count], url, is_key=True, is_at_year_end=True, caveat=caveat, key_label=key_label)]
    # If not one member took part, then attendance and answers were not recorded in that year.
    if active:
        label = _("Members that took part in something")
        key_label = npgettext(
            "below “3 of 20”", "Member that took part in something", "Members that took part in something", count
        )
        url = list_url(Member, id__in=active)
        row = ReportRow(label, [len(active)], url, is_key=True, out_of=count, caveat=caveat, key_label=key_label)
        rows.append(replace(row, shared_caveat=participation_caveat(year)))
    return rows


def message_count_rows(year: int) -> list[ReportRow]:
    messages = ReceivedMessage.objects.filter(day__year=year, member__in=Member.objects.all())
    return [ReportRow(_("Messages through the portal"), [messages.count()])]


def chapter(year: int, reader: Account) -> Chapter | None:
    """Return the chapter that charts the members over the years, and says who joined, left and took part."""
    parts: list[ChapterPart] = []
    notes = []
    active, count = _participating_members_and_total(year)
    coverage = Coverage()
    if active:
        is_incomplete = bool(coverage.caveat(year) or participation_caveat(year))
        parts.append(_describe_participation(len(active), count, is_incomplete=is_incomplete))
    earliest_year = year - 1
    if chart := _growth_chart(year, coverage):
        parts.append(chart)
        earliest_year = int(chart.points[0].label)
    if undated := list(uncounted_members(earliest_year).only("name", "created_at")):
        note = _("Members whose joining date is unknown (%(count)s) count from the day they were entered.")
        note %= {"count": len(undated)}
        if len(undated) <= ALL_NAMED_UP_TO:
            note += " " + _("This concerns: %(names)s.") % {"names": ", ".join(member.name for member in undated)}
        notes.append(note)
    # These make the chart's last bar grow, although they are not among those who joined.
    entered = [member.name for member in undated if chart and timezone.localdate(member.created_at).year == year]
    # A member that left twice is named once, as it is counted. The workbook has both days.
    departed = {row.url: row.label for row in _departed_member_rows(year)}
    joined = joined_member_rows(year)
    if any(row.url in departed for row in joined):
        notes.append(_("A member that joined or left several times in the year is counted once in each list."))
    named = {
        _("Joined the cluster"): [row.label for row in joined],
        _("Entered without a joining date"): entered,
        _("Memberships ended"): list(departed.values()),
    }
    if count <= ALL_NAMED_UP_TO and not (undated and uncounted_members(year).exists()):
        named[_("All members")] = [member.name for member in Member.objects.on(year_end_or_today(year))]
    for title, names in named.items():
        if names:
            parts.append(Prose(", ".join(names), title=f"{title} ({len(names)})"))
    if not parts:
        return None
    return Chapter(_("Members"), parts, notes)


def _describe_participation(active: int, count: int, *, is_incomplete: bool) -> Prose:
    """Say how many members took part. Incomplete records give a lower limit, and no percentage."""
    if is_incomplete:
        sentence = ngettext(
            "At least %(active)s of %(count)s member took part in something: came to an event, answered a"
            " partner search or joined a project.",
            "At least %(active)s of %(count)s members took part in something: came to an event, answered a"
            " partner search or joined a project.",
            count,
        )
        return Prose(sentence % {"active": active, "count": count})
    sentence = ngettext(
        "%(active)s of %(count)s member (%(percent)s%%) took part in something: came to an event, answered a"
        " partner search or joined a project.",
        "%(active)s of %(count)s members (%(percent)s%%) took part in something: came to an event, answered a"
        " partner search or joined a project.",
        count,
    )
    return Prose(sentence % {"active": active, "count": count, "percent": round(100 * active / count)})


def _growth_chart(last_year: int, coverage: Coverage) -> BarChart | None:
    """Return the chart of the members at the end of each year since the first that had any, if that makes two years.

    The years before the portal are left out if many members have no joining date, because they would all seem to have
    joined in the year of their import.
    """
    years = years_until(last_year)
    counts = Member.objects.aggregate(
        total=Count("pk"),
        undated=Count("pk", filter=Q(joined_on=None)),
        **{str(year): Count("pk", filter=Q(pk__in=Member.objects.on(year_end_or_today(year)))) for year in years},
    )
    if counts["undated"] > UNDATED_SHARE_MAX * counts["total"]:
        years = [year for year in years if year >= coverage.began.year]
    years = list(dropwhile(lambda year: not counts[str(year)], years))
    if len(years) < 2:
        return None
    points = [ChartPoint(str(year), str(year), counts[str(year)], is_pale=year != last_year) for year in years]
    caveat = coverage.caveat(years[0], is_at_year_end=True)
    return BarChart(_("Members over the years"), _("Year"), _("Members"), points, caveat)


def _define_member_count(
    title: LazyText, members_between: Callable[[date, date], QuerySet[Member]], list_query: str
) -> Counted:
    """Define a count of members that appears in both the monthly email and the yearly report.

    `members_between` receives the first and last day of the period. `list_query` is the query string that filters the
    desk's member list to the same members, with a `{year}` placeholder.
    """

    def count(first: date, last: date) -> int:
        return members_between(first, last).values("pk").count()

    def url_for_year(year: int) -> str:
        return f"{reverse(MEMBER_LIST)}?{list_query.format(year=year)}"

    return Counted(title, count, url_for_year)


# Counts for both the monthly email and the yearly report.
COUNTED = [
    _define_member_count(gettext_lazy("Members admitted"), Member.objects.joined, "joined_on__year={year}"),
    _define_member_count(
        gettext_lazy("Memberships ended"), Member.objects.left, "steps__kind=end&steps__day__year={year}"
    ),
]

# Tables of the yearly report's workbook.
YEAR = [
    ReportTable(
        name="joined",
        title=gettext_lazy("Joined the cluster"),
        columns=[gettext_lazy("Day")],
        rows=joined_member_rows,
        subject=gettext_lazy("Member"),
    ),
    ReportTable(
        name="left",
        title=gettext_lazy("Memberships ended"),
        columns=[gettext_lazy("Day")],
        rows=_departed_member_rows,
        subject=gettext_lazy("Member"),
    ),
]
