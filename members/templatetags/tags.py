"""`{{ application.offers|tags }}`: what an organisation offers or seeks, as the page's language calls it."""

from django import template
from django.utils.html import format_html_join
from django.utils.safestring import SafeString

from members.directory.tags import shown_tags

register = template.Library()


@register.filter
def tags(names: list[str]) -> SafeString:
    return format_html_join(", ", "{}", ((tag.html,) for tag in shown_tags(names)))
