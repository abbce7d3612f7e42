"""What about the mail waits for the coordinator: on the first page of the desk, and on the pages of people
and members.
"""

from collections.abc import Iterable
from datetime import timedelta
from typing import Any

from django import template
from django.db.models import Count, Q, QuerySet
from django.utils.timezone import now

from cluster_portal.mail.delivery import can_send
from cluster_portal.mail.models import BadAddress, OutgoingMail, Stoppage
from cluster_portal.mail.outbox import Recipient

register = template.Library()
LATE = timedelta(minutes=10)


@register.inclusion_tag("admin/mail/attention.html")
def mail_attention() -> dict[str, Any]:
    """Whether emails are late, go anywhere at all, and are taken by the server; nothing is shown where all is well."""
    numbers = OutgoingMail.objects.filter(status="queued").aggregate(
        queued=Count("pk"), late=Count("pk", filter=Q(created_at__lt=now() - LATE))
    )
    stoppage = Stoppage.objects.first() if numbers.pop("queued") else None
    return {**numbers, "goes_nowhere": not can_send(), "stoppage": stoppage}


@register.inclusion_tag("admin/mail/mails_to.html", takes_context=True)
def mails_to(context: Any, people: QuerySet | str, path: str = "", *others: str) -> dict[str, Any]:
    """A link to the emails to an address, or to all those that `path` leads to and `others`; and which of them take no
    email.
    """
    is_one = isinstance(people, str)
    found = {people} if isinstance(people, str) else {*people.values_list(path, flat=True), *others}
    addresses = sorted(found - {""})
    return {
        "is_one": is_one,
        "addresses": ",".join(addresses) if "settings" in context["areas"] else "",
        "bad": refusing(addresses),
        "areas": context["areas"],
    }


@register.inclusion_tag("admin/mail/bad_addresses.html", takes_context=True)
def bad_addresses(context: Any, recipients: Iterable[Recipient | str]) -> dict[str, Any]:
    """Which of those who are about to get an email have an address that takes none."""
    bad = refusing(to if isinstance(to, str) else to.email for to in recipients)
    return {"bad": bad, "warns": True, "areas": context["areas"]}


def refusing(addresses: Iterable[str]) -> QuerySet[BadAddress]:
    return BadAddress.objects.filter(address__in=[address.lower() for address in addresses])
