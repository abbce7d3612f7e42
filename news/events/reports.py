"""The figures and the chapter about events in the yearly report."""

from collections import defaultdict
from dataclasses import replace
from datetime import date

from django.db.models import Count, Q, QuerySet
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
from members.figures.years import members_during
from members.models import Member
from news.models import Post, Registration
from news.models.event import ATTENDANCE

CHARTED_MONTHS_MIN = 3


def figures(year: int) -> list[ReportRow]:
    """Return the report's rows that count the year's events, their participants and the members taking part.

    There are no rows for the years before the first event, and no participants unless they were marked or counted.
    """
    events = held_events().filter(starts_at__year__lte=year).annotate(present=ATTENDANCE)
    counted = list(events.values_list("pk", "starts_at__year", "present", "head_count", "marked", named=True))
    if not counted:
        return []
    of_year = [event for event in counted if event.starts_at__year == year]
    held = [event.pk for event in of_year]
    key_label = npgettext("below a number", "Event", "Events", len(held))
    rows = [ReportRow(_("Events"), [len(held)], list_url(Post, id__in=held), is_key=True, key_label=key_label)]
    participants = sum(event.present for event in of_year)
    if held and not participants:
        return rows
    present = Registration.objects.filter(post__in=held, attended=True)
    # No list has the people of a head count, and it does not tell which members came.
    are_all_named = sum(event.marked for event in of_year) == participants
    participants_url = ""
    if are_all_named:
        participants_url = list_url(Registration, post__in=held, attended__exact=1)
    key_label = npgettext("below a number", "Participant in events", "Participants in events", participants)
    row = ReportRow(_("Participants in events"), [participants], participants_url, is_key=True, key_label=key_label)
    caveat = attendance_caveat(year)
    if any(_is_unrecorded(event.head_count, event.marked) for event in of_year):
        row = replace(row, shared_caveat=caveat)
    rows.append(row)
    members = list(members_during(year).filter(pk__in=present.values("member")).values_list("pk", flat=True))
    if members or are_all_named:
        url = list_url(Member, id__in=members)
        rows.append(ReportRow(_("Members that took part in events"), [len(members)], url, shared_caveat=caveat))
    return rows


def held_events() -> QuerySet:
    """Return the events that were held, each with the number of people who are `marked` as present."""
    return Post.objects.held().annotate(marked=Count("registrations", filter=Q(registrations__attended=True)))


def attendance_caveat(year: int) -> str:
    """Return why more members may have come to the year's events than are marked as present, or ""."""
    counts = held_events().filter(starts_at__year=year).values_list("head_count", "marked")
    if any(_is_unrecorded(head_count, marked) for head_count, marked in counts):
        return _("Attendance at some events was not recorded, so more may have taken part than this report says.")
    if any(head_count and head_count > marked for head_count, marked in counts):
        return _("Some events have only a head count, so more members may have taken part than this report says.")
    return ""


def _is_unrecorded(head_count: int | None, marked: int) -> bool:
    return head_count is None and not marked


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
