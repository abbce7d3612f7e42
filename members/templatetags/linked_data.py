"""The filter `{{ linked_data|json_ld }}`, which embeds structured data for search engines in a page."""

import json

from django import template
from django.utils.html import format_html
from django.utils.safestring import SafeString, mark_safe

register = template.Library()


@register.filter
def json_ld(graph: list[dict]) -> SafeString:
    """Render schema.org data as a JSON-LD script element.

    Browsers do not execute this type of script, so the Content Security Policy allows it inline.
    """
    text = json.dumps({"@context": "https://schema.org", "@graph": graph}, ensure_ascii=False)
    # Escape these characters so that no value can close the script element.
    for character in "<>&":
        text = text.replace(character, f"\\u{ord(character):04x}")
    return format_html('<script type="application/ld+json">{}</script>', mark_safe(text))
