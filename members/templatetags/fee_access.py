"""The filter `user|sees_fees`, for the parts of the desk's pages that mention fees."""

from django import template

from members.fees.permissions import sees_fees

register = template.Library()
register.filter(sees_fees)
