"""The filters that render user-written text as HTML, and those that shorten it (see `base/text/`)."""

from django import template
from django.template.defaultfilters import stringfilter

from cluster_portal.base.text import rendering
from cluster_portal.base.text.shortening import first_words, shorten

register = template.Library()
register.filter("written", rendering.as_html)
register.filter("shorten", stringfilter(shorten))
register.filter("first_words", stringfilter(first_words))
