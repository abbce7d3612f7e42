"""The filters with which the pages of "My organisation" mention fees to a member's main representatives."""

from decimal import Decimal

from django import template

from cluster_portal.base.money import ZERO
from members.fees.account import payable_fees
from members.models import FeeSettings, Member, User
from members.permissions import roles_of

register = template.Library()


@register.filter
def sees_fees_of(user: User, member: Member) -> bool:
    """Return whether the cluster charges fees, and the user may see those of this member."""
    return roles_of(user).owns(member) and FeeSettings.objects.exists()


@register.filter
def left_to_pay(member: Member) -> Decimal:
    """Return what is left to pay of the fees that the member is asked for."""
    return sum((fee.left for fee in payable_fees().filter(member=member)), ZERO)
