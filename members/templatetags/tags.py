"""The filter `{{ application.offers|tags }}`, which shows what an organisation offers or looks for."""

from django import template
from django.utils.safestring import SafeString

from members.directory.tags import join_html, shown_tags

register = template.Library()


@register.filter
def tags(names: list[str]) -> SafeString:
    """Render an organisation's tags (what it offers or looks for) in the active language, separated by commas."""
    return join_html(shown_tags(names))
