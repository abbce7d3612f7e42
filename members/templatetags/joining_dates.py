"""The yearly report's reminder of the members that have no joining date."""

from django import template

from members.figures.years import uncounted_members

register = template.Library()


@register.inclusion_tag("admin/members/member/undated.html")
def undated_members(report_year: int) -> dict[str, object]:
    """Name the members of which the report cannot tell whether they joined in its year, earlier or later."""
    members = uncounted_members(report_year - 1).filter(joined_on=None)
    return {"members": members.only("name")}
