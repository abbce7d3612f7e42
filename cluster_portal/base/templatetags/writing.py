"""The filters `message` and `written`, which render user-written text as HTML (see `base/text/rendering.py`)."""

from django import template

from cluster_portal.base.text import rendering

register = template.Library()
register.filter("message", rendering.message)
register.filter("written", rendering.as_html)
