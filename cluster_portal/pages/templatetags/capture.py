"""The `{% capture as name %}…{% endcapture %}` tag, which renders its content into a variable."""

import re

from django import template
from django.utils.safestring import SafeString, mark_safe

register = template.Library()


@register.simple_block_tag
def capture(content: SafeString) -> SafeString:
    """Return the rendered content on one line, so that a template's indentation does not end up in an attribute."""
    return mark_safe(re.sub(r"[ \n]+", " ", content).strip())
