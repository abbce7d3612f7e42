"""Finding records that may be the same organisation, so that staff do not admit it twice."""

from typing import cast

from django.contrib.postgres.search import TrigramSimilarity
from django.db.models import Q, QuerySet
from django.db.models.lookups import In
from django.utils.translation import gettext as _

from cluster_portal.country.lt.search import domain_expression, domain_of_url_or_email
from members.models import Organisation

SIMILAR_NAME_THRESHOLD = 0.6  # The trigram similarity at which two names count as similar.
MAX_RESULTS = 50
FIELDS_WITH_DOMAIN = ("website", "contact_email", "email")
# Email providers and sites that many organisations use. Sharing one of these domains means nothing.
SHARED_DOMAINS = frozenset(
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


def find_possible_duplicates[Record: Organisation](
    records: QuerySet[Record], organisation: Organisation, besides: Q | None = None
) -> list[tuple[Record, list[str]]]:
    """Return the `records` (members or applications) that may be duplicates of `organisation`.

    The result has at most MAX_RESULTS (record, reasons) pairs, best match first. The reasons are translated phrases
    such as "the same VAT code". Records that match the condition `besides` are returned even without a reason.
    """
    condition = _possible_duplicate_q(organisation, records.model)
    if besides:
        condition |= besides
    likeness = TrigramSimilarity("key_name", organisation.key_name)
    candidates = records.annotate(likeness=likeness).filter(condition).order_by("-likeness", "-pk")
    matches = [(cast(Record, record), _describe_similarities(organisation, record)) for record in candidates]

    def rank(match: tuple[Record, list[str]]) -> tuple[bool, int]:
        """Return a sort key that puts records with the same company code first, then those with the most reasons."""
        record, reasons = match
        return record.company_code != organisation.company_code, -len(reasons)

    return sorted(matches, key=rank)[:MAX_RESULTS]


def _possible_duplicate_q(organisation: Organisation, model: type[Organisation]) -> Q:
    """Return a filter for the records in which `_describe_similarities` finds a reason. Change the two together.

    It needs the annotation `likeness`.
    """
    # The same words in any order have a likeness of 1.
    condition = Q(likeness__gte=SIMILAR_NAME_THRESHOLD)
    if organisation.key_name.strip():
        condition |= Q(key_name=organisation.key_name)
    if organisation.company_code:
        condition |= Q(company_code__in=[organisation.company_code, *codes_one_typo_away(organisation.company_code)])
    if organisation.vat_code:
        condition |= Q(vat_code=organisation.vat_code)
    if domains := website_and_email_domains(organisation):
        for name in FIELDS_WITH_DOMAIN:
            if hasattr(model, name):
                condition |= Q(In(domain_expression(name), sorted(domains)))
    return condition


def website_and_email_domains(organisation: Organisation) -> set[str]:
    domains = {domain_of_url_or_email(getattr(organisation, name, "")) for name in FIELDS_WITH_DOMAIN}
    return domains - SHARED_DOMAINS - {""}


def codes_one_typo_away(code: str) -> set[str]:
    """Return all codes that differ from this one by one typo: a wrong digit, or two adjacent digits swapped."""
    codes = set()
    for index in range(len(code)):
        for digit in "0123456789":
            codes.add(code[:index] + digit + code[index + 1 :])
    for index in range(len(code) - 1):
        codes.add(code[:index] + code[index + 1] + code[index] + code[index + 2 :])
    return codes - {code}


def _describe_similarities(one: Organisation, other: Organisation) -> list[str]:
    """Return translated phrases that say how two organisations resemble each other, such as "the same name".

    Names that are similar but not equal are only noticed if `other` has the annotation `likeness`, the trigram
    similarity of the two names.
    """
    reasons = []
    if one.company_code and one.company_code == other.company_code:
        reasons.append(_("the same company code"))
    elif other.company_code in codes_one_typo_away(one.company_code):
        differing_digits = sum(a != b for a, b in zip(one.company_code, other.company_code, strict=True))
        if differing_digits == 1:
            message = _("the company code differs in one digit: %(one)s / %(other)s")
        else:
            message = _("two digits of the company code have changed places: %(one)s / %(other)s")
        reasons.append(message % {"one": one.company_code, "other": other.company_code})

    if one.vat_code and one.vat_code == other.vat_code:
        reasons.append(_("the same VAT code"))

    if one.key_name.strip() and set(one.key_name.split()) == set(other.key_name.split()):
        reasons.append(_("the same name"))
    elif getattr(other, "likeness", 0) >= SIMILAR_NAME_THRESHOLD:
        reasons.append(_("a similar name"))

    common_domains = website_and_email_domains(one) & website_and_email_domains(other)
    if common_domains:
        website_domain = domain_of_url_or_email(one.website)
        if website_domain in common_domains and website_domain == domain_of_url_or_email(other.website):
            reasons.append(_("the same website: %(domain)s") % {"domain": website_domain})
        else:
            reasons.append(_("the same domain in an address: %(domain)s") % {"domain": min(common_domains)})
    return reasons
