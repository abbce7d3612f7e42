"""The template filter that tells apart members with equal names."""

from django import template

from members.models import Member

register = template.Library()


@register.filter
def name_in(member: Member, names: dict[int, str]) -> str:
    """Return the member's name from the result of `distinct_names`, or its plain name if it is not there."""
    return names.get(member.pk, member.name)
