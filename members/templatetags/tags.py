"""Filters such as `{{ application.offers|tags }}`, which list what an organisation offers or looks for."""

from django import template
from django.utils.safestring import SafeString

from cluster_portal.base.text.typed_lists import listed, separator
from members.directory.tags import capitalised, join_html, translate_tags

register = template.Library()
register.filter(listed)
register.filter(separator)
register.filter(join_html)
register.filter(capitalised, is_safe=True)


@register.filter
def tags(names: list[str]) -> SafeString:
    """Render an organisation's tags (what it offers or looks for) in the active language, as one line."""
    return join_html(translate_tags(names))
