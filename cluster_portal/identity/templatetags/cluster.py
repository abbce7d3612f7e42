"""Template tags and filters for the cluster's identity. `{{ cluster|mark:40 }}` shows the logo 40 pixels high."""

from django import template

from cluster_portal.base.text.cleaning import lines
from cluster_portal.identity.contact import contact_url
from cluster_portal.identity.current import last_known_identity
from cluster_portal.identity.models import Identity

register = template.Library()
register.filter("mark", Identity.mark_in_page)
register.filter(lines)
register.simple_tag(contact_url)
register.simple_tag(last_known_identity, name="last_known_cluster")
