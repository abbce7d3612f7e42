"""Finding the figures that are so far from a member's earlier ones that they may be typing slips."""

from collections import defaultdict
from collections.abc import Iterable
from decimal import Decimal

from django.utils.translation import gettext as _

from members.figures.totals import figure_label, format_figure
from members.figures.years import figures_by_member
from members.models import YearlyFigures

# A figure that is this many times larger or smaller than the year before is probably a slip.
DOUBTFUL_FACTOR = 10


def describe_tenfold_change(name: str, value: int | Decimal, earlier_years: Iterable[YearlyFigures]) -> str:
    """Say how far the value is from the member's latest earlier one, or return "" if that is near, zero or unknown.

    `earlier_years` has the newest year first.
    """
    earlier = next((figures for figures in earlier_years if name in figures.known), None)
    if earlier is None or not earlier.known[name]:
        return ""
    before = earlier.known[name]
    if value >= before * DOUBTFUL_FACTOR:
        message = _("This is at least ten times more than in %(year)s (%(figure)s).")
    elif value * DOUBTFUL_FACTOR <= before:
        message = _("This is at least ten times less than in %(year)s (%(figure)s).")
    else:
        return ""
    return message % {"year": earlier.year, "figure": format_figure(before)}


def describe_doubtful_answers(year: int) -> list[str]:
    """Return a line for each of the year's figures that has changed tenfold. The lines are for the desk only."""
    earlier_years = defaultdict(list)
    for figures in YearlyFigures.objects.filter(year__lt=year).order_by("-year"):
        earlier_years[figures.member_id].append(figures)
    lines = []
    for figures in figures_by_member(year):
        for name, value in figures.known.items():
            if comparison := describe_tenfold_change(name, value, earlier_years[figures.member_id]):
                lines.append(f"{figures.member.name} – {figure_label(name)}: {format_figure(value)}. {comparison}")
    return lines
