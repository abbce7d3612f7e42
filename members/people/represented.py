"""Which active members an email address speaks for: as a representative's, or as the member's own or contact address.

Whoever was removed as a representative is out, though the record may still name them as the contact.
"""

from django.apps import apps
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.db.models.functions import Lower

from members.models import Member, Representative


def roles_ever_held() -> QuerySet:
    return apps.get_model("members.RepresentativeEvent").objects.all()


def represented_by(address: str) -> QuerySet[Member]:
    if not address:
        return Member.objects.none()
    roles = Representative.objects.filter(user__email__iexact=address, user__is_active=True)
    ever = roles_ever_held().filter(user__email__iexact=address, member=OuterRef("pk"))
    is_listed = Q(contact_email__iexact=address) | Q(email__iexact=address)
    return Member.objects.public().filter(Q(pk__in=roles.values("member")) | is_listed & ~Exists(ever))


def members_addresses() -> set[str]:
    """All that speak for any, in lower case."""
    members = Member.objects.public().order_by()
    people = Representative.objects.filter(member__in=members, user__is_active=True)
    listed = {*members.values_list("pk", Lower("contact_email")), *members.values_list("pk", Lower("email"))}
    listed -= {*roles_ever_held().values_list("member", Lower("user__email"))}
    return {*people.values_list(Lower("user__email"), flat=True), *(address for _key, address in listed if address)}
