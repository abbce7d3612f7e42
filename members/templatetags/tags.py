"""The filter `{{ application.offers|tags }}`, which shows what an organisation offers or looks for."""

from django import template
from django.utils.html import format_html_join
from django.utils.safestring import SafeString

from members.directory.tags import shown_tags

register = template.Library()


@register.filter
def tags(names: list[str]) -> SafeString:
    """Render an organisation's tags (what it offers or looks for) in the active language, separated by commas."""
    return format_html_join(", ", "{}", ((tag.html,) for tag in shown_tags(names)))
