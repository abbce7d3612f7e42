"""The card “Members who need what you offer”."""

from django.template.loader import render_to_string
from django.utils.safestring import SafeString

from cluster_portal.page_cache.parts import cached_part
from members.directory.partners import find_potential_customers
from members.models import Member

PARTNERS_SHOWN = 3


@cached_part
def demand_card(supplier_pks: tuple[int, ...]) -> SafeString:
    """Render the card for the people of the members with these primary keys."""
    suppliers = list(Member.objects.filter(pk__in=supplier_pks).only("offers"))
    return render_to_string(
        "pages/for_members/demand.html", {"demand": find_potential_customers(suppliers, PARTNERS_SHOWN)}
    )
