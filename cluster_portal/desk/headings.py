"""The questions of the help page and the subheadings of the guide, to which the desk's search leads."""

import re
from html import unescape
from itertools import batched

from django.utils.safestring import SafeString, mark_safe
from django.utils.text import slugify

_HEADING = re.compile(r"<(?P<tag>dt|h3)>(?P<title>[^<]+)</(?:dt|h3)>")


def heading_anchor(title: str) -> str:
    return slugify(unescape(title))


def add_heading_anchors(html: str) -> SafeString:
    """Give an ID to each heading of a text that is already safe HTML."""
    return mark_safe(_HEADING.sub(_add_anchor, html))


def _add_anchor(heading: re.Match[str]) -> str:
    return f'<{heading["tag"]} id="{heading_anchor(heading["title"])}">{heading["title"]}</{heading["tag"]}>'


def split_at_headings(html: str) -> tuple[str, list[tuple[str, str]]]:
    """Return the HTML before the first heading, and each heading's plain title with the HTML that follows it."""
    opening, *parts = _HEADING.split(html)
    return opening, [(unescape(title), text) for _tag, title, text in batched(parts, 3, strict=True)]
