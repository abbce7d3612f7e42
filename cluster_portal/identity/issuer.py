"""How the cluster's papers name the cluster as their issuer."""

from django.utils.text import capfirst
from django.utils.translation import gettext as _

from cluster_portal.identity.current import identity
from cluster_portal.identity.models import Identity

CLUSTER_FIELDS = ("official_name_lt", "official_name_en", "company_code", "seat", "postal_address")


def describe_issuer(cluster: Identity) -> str:
    """Return the line below the cluster's name on a paper: its legal name, code and address, as far as it has them."""
    parts = []
    if cluster.official_name != cluster.name:
        parts.append(cluster.official_name)
    if cluster.company_code:
        parts.append(_("legal entity code %(code)s") % {"code": cluster.company_code})
    if cluster.seat:
        label = _("registered office")
        parts.append(f"{label}: {cluster.seat}")
    else:
        parts.append(cluster.postal_address)
    return capfirst(", ".join(part for part in parts if part))


def current_issuer() -> dict[str, str]:
    """Return the fields of the identity that a paper must store, if it is rendered again at each download."""
    cluster = identity()
    return {name: getattr(cluster, name) for name in ("name_lt", "name_en", *CLUSTER_FIELDS)}
