"""Template tags that warn the coordinator of rejected addresses and link to the emails sent to somebody."""

from collections.abc import Iterable
from typing import Any

from django import template
from django.db.models import QuerySet
from django.template import Context

from cluster_portal.mail.models import BadAddress
from cluster_portal.mail.outbox import Recipient

register = template.Library()


@register.inclusion_tag("admin/mail/mails_to.html", takes_context=True)
def mails_to(context: Context, people: Iterable[str] | str) -> dict[str, Any]:
    """Render a link to the emails sent to some addresses, and list those that a server has permanently rejected.

    `people` is either one email address or several.
    """
    found = {people} if isinstance(people, str) else set(people)
    addresses = sorted(found - {""})
    may_see_emails = "settings" in context["areas"]
    return {
        "is_one": isinstance(people, str),
        "addresses": ",".join(addresses) if may_see_emails else "",
        "bad": _bad_addresses_among(addresses),
        "areas": context["areas"],
    }


@register.inclusion_tag("admin/mail/bad_addresses.html", takes_context=True)
def bad_addresses(context: Context, recipients: Iterable[Recipient | str]) -> dict[str, Any]:
    """Render a warning about the recipients whose email address a server has permanently rejected."""
    addresses = []
    for recipient in recipients:
        if isinstance(recipient, str):
            addresses.append(recipient)
        else:
            addresses.append(recipient.email)
    return {"bad": _bad_addresses_among(addresses), "warns": True, "areas": context["areas"]}


def _bad_addresses_among(addresses: Iterable[str]) -> QuerySet[BadAddress]:
    return BadAddress.objects.filter(address__in=[address.lower() for address in addresses])
