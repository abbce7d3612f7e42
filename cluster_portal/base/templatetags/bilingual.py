"""The filter `{{ member|text_language:"summary" }}`, which gives the `lang` attribute for a bilingual text."""

from django import template

from cluster_portal.base.text.bilingual import text_language

register = template.Library()
register.filter(text_language)
