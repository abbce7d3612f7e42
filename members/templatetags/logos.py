"""The filter `logo_or_initials`. A list has dozens of logos, and including a template for each would be slow."""

from django import template
from django.utils.html import format_html
from django.utils.safestring import SafeString

from cluster_portal.base.templatetags.photos import light
from members.models import Member

register = template.Library()


@register.filter
def logo_or_initials(member: Member) -> SafeString:
    if member.logo:
        url = light(member.logo_url)
        return format_html('<img class="logo" src="{}" alt="" width="48" height="48" loading="lazy">', url)
    return format_html('<span class="initials" aria-hidden="true">{}</span>', member.initials)
