"""Template tags and filters for the cluster's identity. `{{ cluster|mark:40 }}` shows the logo 40 pixels high."""

from django import template

from cluster_portal.identity.contact import contact_url
from cluster_portal.identity.current import last_known
from cluster_portal.identity.models import Identity

register = template.Library()
register.filter("mark", Identity.mark_in_page)
register.simple_tag(contact_url)
register.simple_tag(last_known, name="last_known_cluster")


@register.filter
def lines(text: str) -> list[str]:
    """Split a text into stripped lines, and drop the empty ones."""
    return [line.strip() for line in text.splitlines() if line.strip()]
