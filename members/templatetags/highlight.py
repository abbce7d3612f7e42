"""The filter `{{ member.name|highlight:words }}`, which escapes a text and marks the search words in it."""

from django import template

from members.directory import highlight as marking

register = template.Library()
highlight = register.filter(marking.highlight)
