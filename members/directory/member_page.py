"""One member's page."""

from collections.abc import Callable
from typing import Any, NamedTuple
from urllib.parse import quote, urlencode

from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.db.models import Q
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext as _
from django.views.decorators.http import require_safe

from cluster_portal.base.addresses import address
from cluster_portal.page_cache.pages import public_page
from members.directory import schema_org
from members.directory.picture import SIZE
from members.directory.tags import ShownTag, shown_tags
from members.models import Member
from members.permissions import organisations_of

PARTNERS_SHOWN = 12


class ExchangeSection(NamedTuple):
    """What a member offers, or seeks, under its heading; and the others that seek it, or offer it, with the tags."""

    heading: str
    name: str
    tags: list[ShownTag]
    others_heading: str
    why: str
    partners: list[tuple[Member, SafeString, str]]


# What the apps above tell of a member, by the name that the template has for it (see `contents.py`)
FACTS: dict[str, Callable[[Member], Any]] = {}


@login_not_required
@require_safe
@public_page()
def detail(request: HttpRequest, slug: str) -> HttpResponse:
    """One member's page; who left or is suspended has a short note in its place, an old address leads to
    the new one.
    """
    if found := Member.objects.public().select_related("municipality").filter(slug=slug).order_by():
        return page(request, found[0])
    member = Member.objects.filter(addresses=slug).first()  # who has or had an address is found by it for ever
    if member is None:
        raise Http404
    if member.status == Member.Status.ACTIVE:
        response = redirect(member, permanent=True)
        response["Cache-Control"] = "no-cache"  # the old address may be the present one again
        return response
    return render(request, "members/gone.html", status=410)


def preview(request: HttpRequest, slug: str, template: str = "members/preview.html") -> HttpResponse:
    """The page of a member as a caller's transaction has it so far."""
    return page(request, Member.objects.get(slug=slug), template)


def page(request: HttpRequest, member: Member, template: str = "members/detail.html") -> HttpResponse:
    """The member's page; its own people get a link to change it."""
    context = {
        "member": member,
        "is_own": request.user.is_authenticated and organisations_of(request.user).filter(pk=member.pk).exists(),
        "kind": member.get_kind_display(),
        "place": member.municipality,
        "areas": member.areas.all(),
        "sides": sides(member),
        **{name: tell(member) for name, tell in FACTS.items()},
        "linked_data": linked_data(member),
        "shared_picture": (address("members:picture", member.slug), *SIZE),
    }
    return render(request, template, context)


def sides(member: Member) -> list[ExchangeSection]:
    """What the member offers and what it seeks, each with others that seek it or offer it: those with the most of both
    first.
    """
    matching = Member.objects.public().filter(Q(seeks__overlap=member.offers) | Q(offers__overlap=member.seeks))
    others = list(matching.exclude(pk=member.pk).only("name", "slug", "takes_messages", "offers", "seeks"))
    for other in others:  # only what is shared, which a message to them is about
        other.offers = [tag for tag in member.seeks if tag in other.offers]
        other.seeks = [tag for tag in member.offers if tag in other.seeks]
    others = sorted(others, key=lambda other: -len(other.offers) - len(other.seeks))[:PARTNERS_SHOWN]
    tags = {tag.value: tag for tag in shown_tags([*member.offers, *member.seeks])}

    def partners(side: str) -> list[tuple[Member, SafeString, str]]:
        """Those of the others whose `side` has something shared, each with that, as HTML, and where to write to it
        about that.
        """
        return [
            (
                other,
                mark_safe(", ".join(tags[name].html for name in names)),
                f"{address('members:write', other.slug)}?{urlencode({side: names}, doseq=True, quote_via=quote)}",
            )
            for other in others
            if (names := getattr(other, side))
        ]

    offers, seeks = ([tags[name] for name in names] for names in (member.offers, member.seeks))
    return [
        ExchangeSection(_("Offers"), "offers", offers, _("Members who need this"), _("looks for:"), partners("seeks")),
        ExchangeSection(
            _("Looking for"), "seeks", seeks, _("Members who supply this"), _("offers:"), partners("offers")
        ),
    ]


def linked_data(member: Member) -> list[dict]:
    """The member and its place in the directory in schema.org's words; addresses of mail are left out."""
    page = settings.SITE_URL + member.get_absolute_url()
    organisation = {
        "@type": "Organization",
        "@id": page,
        "name": member.name,
        "legalName": member.legal_name,
        "url": member.website or page,
        "logo": settings.SITE_URL + member.logo_url if member.logo else "",
        "description": member.summary,
        "identifier": member.company_code,
        "vatID": member.vat_code,
        "foundingDate": str(member.founded or ""),
        "address": {
            "@type": "PostalAddress",
            "streetAddress": member.address,
            "addressLocality": str(member.municipality or ""),
            "addressCountry": "LT",
        },
        "memberOf": schema_org.cluster(),
    }
    crumbs = schema_org.breadcrumbs((_("Members"), address("members:list")), (member.name, ""))
    return [{name: value for name, value in organisation.items() if value}, crumbs]
