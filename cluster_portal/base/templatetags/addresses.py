"""The tag `{% address "name" %}`, a cached `{% url %}` for the links that every page has.

Other links use `{% url %}`, because the cache would keep their arguments, which may be secret.
"""

from django import template

from cluster_portal.base.cached_urls import address

register = template.Library()
register.simple_tag(address)
