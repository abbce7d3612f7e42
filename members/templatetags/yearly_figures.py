"""Template tags that bring yearly figures to the pages of other packages."""

from django import template

from members.figures.totals import label_of, write_figure
from members.models import Member, User, YearlyFigures
from members.permissions import is_owner

register = template.Library()


@register.simple_tag
def own_latest_figures(user: User, member: Member) -> YearlyFigures | None:
    """Return the member's latest figures or open request, but only to one of its main representatives."""
    latest = member.yearly_figures.order_by("year").last()
    if latest and is_owner(user, member):
        return latest
    return None


@register.inclusion_tag("admin/members/figures/card.html")
def figures_card(member: Member) -> dict[str, object]:
    """Render the card with the member's latest known figures for its overview at the desk, if it has any."""
    for figures in member.yearly_figures.order_by("-year"):
        if figures.known:
            pairs = [(label_of(name), write_figure(value)) for name, value in figures.known.items()]
            return {"figures": figures, "pairs": pairs}
    return {}
