"""schema.org data for the JSON-LD that pages embed with `json_ld`."""

from typing import Any

from django.conf import settings
from django.urls import reverse
from django.utils.translation import gettext as _

from cluster_portal.identity.current import identity


def cluster_json_ld() -> dict[str, Any]:
    ours = identity()
    alternate_name = ""
    if ours.short_name != ours.name:
        alternate_name = ours.short_name
    facts = {
        "name": ours.name,
        "alternateName": alternate_name,
        "legalName": ours.official_name,
        "url": ours.website or settings.SITE_URL + reverse("home"),
        "logo": settings.SITE_URL + reverse("mark", args=["light"]),
        "foundingDate": ours.formed_on.isoformat() if ours.formed_on else "",
        "email": ours.contact_email,
        "telephone": str(ours.contact_phone or ""),
        "address": ours.postal_address,
    }
    return {"@type": "Organization", **{name: value for name, value in facts.items() if value}}


def breadcrumbs_json_ld(*trail: tuple[str, str]) -> dict[str, Any]:
    """Return a schema.org BreadcrumbList from the home page along `trail`.

    Each item of `trail` is a name and a URL path. The last one is the current page, and its path is empty.
    """
    items = []
    for position, (name, path) in enumerate([(_("Home"), reverse("home")), *trail], start=1):
        item = {"@type": "ListItem", "position": position, "name": name}
        if path:
            item["item"] = settings.SITE_URL + path
        items.append(item)
    return {"@type": "BreadcrumbList", "itemListElement": items}
