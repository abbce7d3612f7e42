"""The figures and the chapter about events in the yearly report."""

from collections import defaultdict
from datetime import date

from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _
from django.utils.translation import npgettext

from cluster_portal.base.required import require_not_none
from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.permissions import Account
from cluster_portal.reports.coverage import Coverage
from cluster_portal.reports.parts import BarChart, Chapter, ChapterPart, ChartPoint, Listing
from cluster_portal.reports.tables import ReportRow, list_url
from members.models import Member
from news.models import Post, Registration
from news.models.event import ATTENDANCE

CHARTED_MONTHS_MIN = 3


def figures(year: int) -> list[ReportRow]:
    """Return the report's rows that count the year's events, their participants and the members taking part.

    There are no rows for the years before the first event, and no participants unless they were marked or counted.
    """
    events = Post.objects.held().filter(starts_at__year__lte=year).annotate(present=ATTENDANCE)
    counted = list(events.values_list("pk", "starts_at__year", "present"))
    if not counted:
        return []
    attendance = {pk: present for pk, start_year, present in counted if start_year == year}
    held = list(attendance)
    key_label = npgettext("below a number", "Event", "Events", len(held))
    rows = [ReportRow(_("Events"), [len(held)], list_url(Post, id__in=held), is_key=True, key_label=key_label)]
    participants = sum(attendance.values())
    if held and not participants:
        return rows
    present = Registration.objects.filter(post__in=held, attended=True)
    # No list has the people of a head count, and it does not tell which members came.
    are_all_named = present.count() == participants
    participants_url = ""
    caveat = head_count_caveat()
    if are_all_named:
        caveat = ""
        participants_url = list_url(Registration, post__in=held, attended__exact=1)
    key_label = npgettext("below a number", "Participant in events", "Participants in events", participants)
    rows.append(
        ReportRow(_("Participants in events"), [participants], participants_url, is_key=True, key_label=key_label)
    )
    members = list(Member.objects.filter(pk__in=present.values("member")).values_list("pk", flat=True))
    if members or are_all_named:
        url = list_url(Member, id__in=members)
        rows.append(ReportRow(_("Members that took part in events"), [len(members)], url, shared_caveat=caveat))
    return rows


def head_count_caveat() -> str:
    """Return the sentence about the numbers of members, which lack those who are only in a head count."""
    return _("Some events have only a head count, so more members may have taken part than this report says.")


def chapter(year: int, reader: Account) -> Chapter | None:
    """Return the chapter that charts the participants by month, and names the year's events."""
    held = Post.objects.held().filter(starts_at__year=year).order_by("starts_at", "pk")
    events = held.annotate(present=ATTENDANCE)
    if not events:
        return None
    has_attendance = any(event.present for event in events)
    rows = []
    present_by_month: dict[int, int] = defaultdict(int)
    for event in events:
        day = timezone.localdate(require_not_none(event.starts_at))
        present_by_month[day.month] += event.present
        values: list[int | str | None] = [date_format(day, "MONTH_DAY_FORMAT")]
        if has_attendance:
            # An event at which nobody is marked as present had no list, rather than no participants.
            values.append(event.present or None)
        rows.append(ReportRow(event.title, values, Subject(Post, event.pk).url))

    parts: list[ChapterPart] = []
    columns = [_("Day")]
    notes = []
    if has_attendance:
        if chart := _participation_chart(year, present_by_month):
            parts.append(chart)
        columns.append(_("Participants"))
    if any(event.head_count for event in events):
        notes.append(_("Participants are an event’s head count, or else those marked as present."))
    elif has_attendance:
        notes.append(
            _(
                "Participants are those marked as present. A person counts once at each event,"
                " or once for each member that they represented there."
            )
        )
    parts.append(Listing(_("Events"), _("Event"), columns, rows))
    return Chapter(_("Events"), parts, notes)


def _participation_chart(year: int, present_by_month: dict[int, int]) -> BarChart | None:
    """Return the chart of the year's months so far, or None if too few are known.

    `present_by_month` has the months in which events were held.
    """
    coverage = Coverage()
    points = []
    for month in range(1, 13):
        first_day = date(year, month, 1)
        if first_day > timezone.localdate():
            break
        value = present_by_month.get(month) or None
        # A zero is certain only for a month in which the portal was in use and no event was held.
        if month not in present_by_month and first_day >= coverage.began:
            value = 0
        points.append(ChartPoint(date_format(first_day, "M"), date_format(first_day, "F"), value))
    known = [point for point in points if point.value is not None]
    if caveat := coverage.caveat(year):
        # A few quiet months at the end say nothing about a year whose beginning is unknown.
        known = [point for point in known if point.value]
    if len(known) < CHARTED_MONTHS_MIN:
        return None
    return BarChart(_("Participants by month"), _("Month"), _("Participants"), points, caveat)
