"""Creates the demo's yearly figures. They are invented, so only the example members get any."""

from collections.abc import Sequence
from datetime import timedelta
from decimal import Decimal

from django.utils import timezone

from members.figures.publishing import publish_totals
from members.figures.years import members_at_year_end
from members.models import Kind, Member, YearlyFigures

# The members take turns at these: the turnover for each employee in euros, and exports and R&D as percentages of it.
PROFILES = ((84_300, 35, 1), (71_900, 20, 2), (112_600, 48, 9), (65_400, 12, 6), (96_800, 64, 3))
# The first members have these sizes and activity codes. The others have stated none.
DETAILS = (("small", "25.11"), ("small", "25.51"), ("small", "28.99"), ("small", "71.20"), ("medium", "26.12"))


def create_example_figures(members: Sequence[Member]) -> None:
    """Create and publish the figures of the last two years. The first member has yet to answer for the last one."""
    now = timezone.now()
    this_year = timezone.localdate().year
    rows = []
    for years_ago in (2, 1):
        year = this_year - years_ago
        # Nobody is asked about a year before it has ended.
        year_ended = timezone.localtime().replace(year=year + 1, month=1, day=1, hour=0, minute=0)
        asked_at = max(year_ended, now - timedelta(days=20 + 365 * (years_ago - 1)))
        belonged = set(members_at_year_end(year))
        for position, member in enumerate(members):
            if member not in belonged:
                continue
            row = YearlyFigures(member=member, year=year, asked_at=asked_at)
            if position or years_ago > 1:
                if member.kind == Kind.COMPANY and position < len(DETAILS):
                    row.size_class, row.activity_code = DETAILS[position]
                _fill_in_scaled_figures(row, PROFILES[position % len(PROFILES)], percent=104 - 6 * years_ago)
                row.answered_at = min(now, asked_at + timedelta(days=position + 1))
            rows.append(row)
    YearlyFigures.objects.bulk_create(rows)
    for year in sorted({row.year for row in rows}):
        publish_totals(year)


def _fill_in_scaled_figures(row: YearlyFigures, profile: tuple[int, int, int], percent: int) -> None:
    """Fill in the figures of a year in which the member had this percentage of its present size."""
    for_each_employee, exports, research = profile
    row.employees = round((row.member.employees or 1) * percent / 100)
    turnover = round(row.employees * for_each_employee * percent // 100, -3)
    row.turnover = Decimal(turnover)
    row.exports = Decimal(round(turnover * exports // 100, -3))
    row.research = Decimal(round(turnover * research // 100, -3))
