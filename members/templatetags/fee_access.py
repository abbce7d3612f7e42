"""What templates outside `members/fees/` need to mention fees: `user|sees_fees`, and `{% public_fees as fees %}`."""

from django import template

from members.fees.classes import public_fees
from members.fees.permissions import sees_fees

register = template.Library()
register.filter(sees_fees)
register.simple_tag(public_fees)
