"""Template tags for an invitation to join: `{% fee_card %}` and `{% person_to_call %}`. They need `joining.css`."""

from django import template
from django.conf import settings

from cluster_portal.identity.current import identity
from members.fees.classes import public_fees

register = template.Library()


@register.inclusion_tag("includes/fee_card.html")
def fee_card(*, asks_for_missing_fee: bool = False, is_brief: bool = False) -> dict[str, object]:
    """Render what membership costs, with the button to apply.

    The cluster's own text about the fee replaces the classes of fee, but not the entry fee. If the cluster
    states no fee, `asks_for_missing_fee` adds a link for asking about it. If it `is_brief`, a class that depends on
    size is called only by its range of employees.
    """
    return {
        "cluster": identity(),
        "fees": public_fees(),
        "asks_for_missing_fee": asks_for_missing_fee,
        "is_brief": is_brief,
        "demo": settings.DEMO,
    }


@register.inclusion_tag("includes/person_to_call.html")
def person_to_call() -> dict[str, object]:
    """Render the cluster's contact person, phone and email address. The form for messages stands in for an address."""
    return {"cluster": identity()}
