"""The filter that shows a user's plain text. The settings make it a built-in, so no template has to load it."""

from django import template
from django.template.defaultfilters import stringfilter

from cluster_portal.base.text import rendering

register = template.Library()
register.filter("as_typed", stringfilter(rendering.as_typed))
