"""Template tags for the components of the desk and of the pages for members.

Their styles are in `static/css/shared/cards.css` and `static/css/desk/base/components.css`. The site styles a
status in `static/css/site/base/statuses.css`.
"""

from datetime import date, datetime
from functools import cache

from django import template
from django.template import RequestContext
from django.utils import timezone
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.templatetags.lucide import lucide
from cluster_portal.desk.headings import add_heading_anchors
from cluster_portal.desk.navigation import Link, parent_page_link

register = template.Library()
register.filter(add_heading_anchors)
STATUS_ICONS = {"good": "check", "neutral": "circle", "decide": "circle-alert", "late": "triangle-alert"}


@register.simple_tag
@cache
def icon(name: str) -> SafeString:
    """Render the Lucide icon with this name. Screen readers skip it, so the text beside it must carry the meaning."""
    return SafeString(lucide(name, size=None, aria_hidden="true", **{"class": "i"}))


@register.inclusion_tag("admin/components/status.html")
def status(word: LazyText, tone: str = "neutral", shape: str = "") -> dict[str, object]:
    """Render a record's state as a word, a shape and a colour.

    `tone` is "good", "neutral", "late", or "decide" for a state that waits for the reader's decision. `shape`
    names an icon that replaces the tone's usual one.
    """
    return {"word": word, "tone": tone, "shape": shape or STATUS_ICONS[tone]}


@register.inclusion_tag("admin/components/date_tile.html")
def date_tile(day: date, classes: str = "") -> dict[str, object]:
    """Render a date as a calendar leaf. `classes` may contain "event", which colours it, and "large"."""
    if isinstance(day, datetime):
        day = timezone.localdate(day)
    return {"day": day, "classes": classes}


@register.filter
def initials(name: object) -> str:
    """Return the first letters of a person's first two names, for an avatar."""
    words = [word for word in str(name).split() if word[0].isalpha()]
    return "".join(word[0] for word in words[:2]).upper()


@register.simple_tag(takes_context=True)
def link_back(context: RequestContext) -> Link | None:
    """Return the link above the page's title, or None. A view chooses it by putting `back_link` into the context."""
    if link := context.get("back_link"):
        return link
    # The page of a step has the URL to go back to, and names its record below the title.
    if url := context.get("back"):
        return Link(_("Back"), url)
    return parent_page_link(context.request, context.get("navigation") or [], context.get("original"))


@register.simple_tag(takes_context=True)
def menu_section(context: RequestContext) -> str:
    """Return the name of the section that the bar marks, or "".

    It follows from the page's URL, unless the view puts a section's name into the context as `section`.
    """
    if section := context.get("section"):
        return section
    return next((section.name for section in context.get("navigation") or [] if section.is_current), "")
