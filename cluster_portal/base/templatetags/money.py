"""The template filter `euros`, which writes an amount of money in the reader's language."""

from django import template

from cluster_portal.base.money import euros

register = template.Library()
register.filter(euros)
