"""Organisations that may be one and the same: shown to the coordinator before one of them is admitted a second time."""

from typing import Any, TypeVar

from django.contrib.postgres.search import TrigramSimilarity
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from cluster_portal.country.lt.search import domain
from members.models import Organisation

Record = TypeVar("Record", bound=Organisation)
ALIKE = 0.6  # the share of common letter triples from which on names are alike
MOST = 50
# Providers of email and pages of many: an address there does not tell whose it is.
OF_MANY = frozenset(
    (
        "gmail.com",
        "googlemail.com",
        "yahoo.com",
        "outlook.com",
        "hotmail.com",
        "live.com",
        "msn.com",
        "icloud.com",
        "me.com",
        "proton.me",
        "protonmail.com",
        "gmx.com",
        "gmx.net",
        "aol.com",
        "mail.com",
        "inbox.lt",
        "one.lt",
        "takas.lt",
        "zebra.lt",
        "splius.lt",
        "balticum-tv.lt",
        "mail.lt",
        "facebook.com",
        "linkedin.com",
        "lt.linkedin.com",
        "instagram.com",
        "youtube.com",
        "sites.google.com",
        "rekvizitai.vz.lt",
        "example.org",
        "example.com",
        "example.net",
    )
)


def resembling(
    records: QuerySet[Record], organisation: Organisation, besides: Q | None = None
) -> list[tuple[Record, list[str]]]:
    """Those of the `records` (members or applications) that may be of the same organisation, each with what they have
    in common or what differs, in words; the most alike first. `besides` finds others, which may have nothing in common.
    """
    others = set(records.filter(besides).values_list("pk", flat=True)) if besides else set()
    likeness: Any = TrigramSimilarity("key_name", organisation.key_name)
    found = [
        (record, reasons(organisation, record))
        for record in records.annotate(likeness=likeness).order_by("-likeness", "-pk")
    ]
    alike = [(record, words) for record, words in found if words or record.pk in others]
    return sorted(alike, key=lambda pair: (pair[0].company_code != organisation.company_code, -len(pair[1])))[:MOST]


ADDRESSES = ("website", "contact_email", "email")


def domains_of(organisation: Organisation) -> set[str]:
    """The domains of its addresses that are its own."""
    return {domain(getattr(organisation, name, "")) for name in ADDRESSES} - OF_MANY - {""}


def near_codes(code: str) -> set[str]:
    """All codes that a slip makes of this one: another digit, or two neighbours that have changed places."""
    changed = {code[:place] + digit + code[place + 1 :] for place in range(len(code)) for digit in "0123456789"}
    swapped = {code[:place] + code[place + 1] + code[place] + code[place + 2 :] for place in range(len(code) - 1)}
    return (changed | swapped) - {code}


def reasons(one: Organisation, other: Organisation) -> list[str]:
    """What the two have in common, or what differs, in words."""
    found = []
    if one.company_code and one.company_code == other.company_code:
        found.append(_("the same company code"))
    elif other.company_code in near_codes(one.company_code):
        differing = sum(a != b for a, b in zip(one.company_code, other.company_code, strict=True))
        words = _("two digits of the company code have changed places: %(one)s / %(other)s")
        if differing == 1:
            words = _("the company code differs in one digit: %(one)s / %(other)s")
        found.append(words % {"one": one.company_code, "other": other.company_code})
    if one.vat_code and one.vat_code == other.vat_code:
        found.append(_("the same VAT code"))
    if one.key_name.strip() and set(one.key_name.split()) == set(other.key_name.split()):
        found.append(_("the same name"))
    elif getattr(other, "likeness", 0) >= ALIKE:
        found.append(_("a similar name"))
    if shared := domains_of(one) & domains_of(other):
        site = domain(one.website)
        if site in shared and site == domain(other.website):
            found.append(_("the same website: %(domain)s") % {"domain": site})
        else:
            found.append(_("the same domain in an address: %(domain)s") % {"domain": min(shared)})
    return found
