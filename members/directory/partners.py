"""Members that could work together, because one seeks what the other offers."""

from typing import NamedTuple
from urllib.parse import quote, urlencode

from django.utils.safestring import SafeString

from cluster_portal.base.addresses import address
from members.directory.tags import ShownTag, join_html, shown_tags
from members.models import Member


class Partner(NamedTuple):
    """Another member that seeks what this one offers, or offers what it seeks."""

    member: Member
    shared_tags: SafeString
    write_url: str  # The URL for writing to the partner about the shared tags.


class Demand(NamedTuple):
    """The best matches among the members that seek what some suppliers offer."""

    partners: list[Partner]
    more_url: str  # The URL of the directory's list of all of them. It is empty if `partners` has them all.


def as_partner(member: Member, side: str, tags: list[ShownTag]) -> Partner:
    """Return the member as a partner that has these tags among its "offers" or its "seeks", as `side` says."""
    query = _tags_query(side, [tag.value for tag in tags])
    return Partner(member, join_html(tags), f"{address('members:write', member.slug)}?{query}")


def demand_for(suppliers: list[Member], limit: int) -> Demand:
    """Return up to `limit` other active members that seek something that the suppliers offer.

    Those that seek the most come first. Among equals the one that was changed last comes first, as its needs are the
    most likely to be current.
    """
    offered = {name for supplier in suppliers for name in supplier.offers}
    others = Member.objects.public().exclude(pk__in=[supplier.pk for supplier in suppliers])
    seekers = list(
        others.filter(seeks__overlap=list(offered))
        .only("name", "slug", "logo", "takes_messages", "seeks")
        .order_by("-updated_at", "pk")
    )
    seekers.sort(key=lambda seeker: -len(offered.intersection(seeker.seeks)))
    sought = sorted({name for seeker in seekers for name in seeker.seeks if name in offered})
    tags = shown_tags(sought)
    partners = []
    for seeker in seekers[:limit]:
        partners.append(as_partner(seeker, "seeks", [tag for tag in tags if tag.value in seeker.seeks]))
    more_url = ""
    if len(seekers) > limit:
        more_url = f"{address('members:list')}?{_tags_query('seeks', sought)}"
    return Demand(partners, more_url)


def _tags_query(side: str, names: list[str]) -> str:
    """Return a query string that repeats the parameter `side` for each tag's name."""
    return urlencode({side: names}, doseq=True, quote_via=quote)
