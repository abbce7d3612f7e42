"""Template tags that bring yearly figures to the pages of other packages."""

from django import template

from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.reports.permissions import selectable_years
from members.figures.publishing import years_awaiting_publication
from members.figures.totals import figure_label, format_figure
from members.figures.years import open_request_or_latest_figures
from members.models import Member, User, YearlyFigures
from members.permissions import roles_of

register = template.Library()
register.filter("figure", format_figure)


@register.simple_tag
def own_figures(user: User, member: Member) -> YearlyFigures | None:
    """Return the member's open request or latest figures, but only to one of its main representatives."""
    if not roles_of(user).owns(member):
        return None
    return open_request_or_latest_figures(member)


@register.inclusion_tag("admin/members/figures/card.html")
def figures_card(member: Member) -> dict[str, object]:
    """Render the card with the member's latest known figures for its overview at the desk, if it has any."""
    for figures in member.yearly_figures.order_by("-year"):
        if figures.known:
            pairs = [(figure_label(name), format_figure(value)) for name, value in figures.known.items()]
            return {"figures": figures, "pairs": pairs}
    return {}


@register.inclusion_tag("admin/members/figures/unpublished.html")
def unpublished_totals(user: User, report_year: int) -> dict[str, object]:
    """Remind those who may publish totals that the report lacks some which are ready."""
    if not works_on(user, DeskArea.MEMBERS):
        return {}
    years = [year for year in selectable_years() if year in (report_year, report_year - 1)]
    return {"years": years_awaiting_publication(years)}
