"""Members that could work together, because an offer of one covers a need of the other (`Tag.covering`)."""

from collections import defaultdict
from collections.abc import Iterable
from typing import NamedTuple
from urllib.parse import quote, urlencode

from django.db.models import F, Func, IntegerField, Q, QuerySet
from django.urls import reverse
from django.utils.html import format_html_join
from django.utils.safestring import SafeString

from cluster_portal.base.text.typed_lists import separator
from cluster_portal.country.lt.search import text_array_expression
from members.directory.tags import ShownTag, join_html, translate_tags, without_redundant_tags
from members.models import Member, Tag

# What one member has in common with another: each of its offers or needs that fits, with the other's tags that it fits.
_Fits = dict[str, list[str]]


class Partner(NamedTuple):
    """Another member that seeks what this one offers, or offers what it seeks."""

    member: Member
    shared_tags: SafeString  # The partner's tags. Where this member's own are called differently, they are in brackets.
    write_url: str  # The URL for writing to the partner about the shared tags.


class Demand(NamedTuple):
    """The best matches among the members that seek what some suppliers offer."""

    partners: list[Partner]
    more_url: str  # The URL of the directory's list of all of them. It is empty if `partners` has them all.


class Partners(NamedTuple):
    """The possible partners of one member, and its own offers and needs by their Lithuanian names."""

    customers: list[Partner]
    suppliers: list[Partner]
    tags: dict[str, ShownTag]


def find_potential_partners(member: Member, limit: int) -> Partners:
    """Return the members that need what this one offers, and those that supply what it needs.

    There are at most `limit` different members in all. Those that have the most in common with it come first.
    """
    covering = Tag.covering(member.seeks, and_covered_by=member.offers)
    met = list(_needs_covered_by_offers(list(covering), member.offers, covering))
    wanted = list({offer for need in member.seeks for offer in covering[need]})
    fitting = _other_active_members([member]).filter(Q(seeks__overlap=met) | Q(offers__overlap=wanted))
    in_common = _matching_tag_count_expression("seeks", met) + _matching_tag_count_expression("offers", wanted)
    others = list(fitting.order_by(in_common.desc(), "sort_key", "pk")[:limit])
    needs = {other: _needs_covered_by_offers(sorted(other.seeks), member.offers, covering) for other in others}
    offers = {other: _offers_covering_needs(other.offers, member.seeks, covering) for other in others}
    tags = _translated_tags_by_name(name for each in (member, *others) for name in (*each.offers, *each.seeks))
    return Partners(
        customers=[_as_partner(other, "seeks", needs[other], tags) for other in others if needs[other]],
        suppliers=[_as_partner(other, "offers", offers[other], tags) for other in others if offers[other]],
        tags=tags,
    )


def find_potential_customers(suppliers: list[Member], limit: int) -> Demand:
    """Return up to `limit` other active members that seek something that the suppliers offer.

    Those that seek the most come first. Among equals the one that was changed last comes first, as its needs are the
    most likely to be current.
    """
    offered = sorted({name for supplier in suppliers for name in supplier.offers})
    if not offered:
        return Demand([], "")
    covering = Tag.covering([], and_covered_by=offered)
    met = list(_needs_covered_by_offers(list(covering), offered, covering))
    fitting = _other_active_members(suppliers).filter(seeks__overlap=met)
    seekers = list(fitting.order_by(_matching_tag_count_expression("seeks", met).desc(), "-updated_at", "pk"))
    needs = {seeker: _needs_covered_by_offers(sorted(seeker.seeks), offered, covering) for seeker in seekers}
    sought = sorted({need for seeker in seekers for need in needs[seeker]})
    tags = _translated_tags_by_name([*sought, *offered])
    partners = [_as_partner(seeker, "seeks", needs[seeker], tags) for seeker in seekers[:limit]]
    more_url = ""
    if len(seekers) > limit:
        more_url = directory_url_for_tags("seeks", sought)
    return Demand(partners, more_url)


def directory_url_for_tags(side: str, names: list[str]) -> str:
    """Return the URL of the members that have any of these tags among their "offers" or "seeks", as `side` says."""
    return f"{reverse('members:list')}?{_tags_query_string(side, names)}"


def message_form_url(member: Member, side: str, names: list[str]) -> str:
    """Return the URL for writing to the member about these of its "offers" or its "seeks", as `side` says."""
    return f"{reverse('members:write', args=[member.slug])}?{_tags_query_string(side, names)}"


def _other_active_members(members: list[Member]) -> QuerySet[Member]:
    """Return the other active members, with only the fields that a list of partners needs."""
    others = Member.objects.public().exclude(pk__in=[member.pk for member in members])
    return others.only("name", "slug", "takes_messages", "offers", "seeks")


def _matching_tag_count_expression(side: str, names: list[str]) -> Func:
    """Return an SQL expression for how many of a member's "offers" or "seeks", as `side` says, are among the names."""
    in_both = Func(
        Func(F(side), function="unnest"),
        Func(text_array_expression(names), function="unnest"),
        template="ARRAY(SELECT %(expressions)s)",
        arg_joiner=" INTERSECT SELECT ",
    )
    return Func(in_both, function="cardinality", output_field=IntegerField())


def _needs_covered_by_offers(needs: list[str], offers: list[str], covering: dict[str, set[str]]) -> _Fits:
    """Return each of the needs that one of the offers covers, with the offers that do."""
    fits = {need: [offer for offer in offers if offer in covering.get(need, ())] for need in needs}
    return {need: fitting for need, fitting in fits.items() if fitting}


def _offers_covering_needs(offers: list[str], needs: list[str], covering: dict[str, set[str]]) -> _Fits:
    """Return each of the offers that covers one of the needs, with the needs that it covers."""
    fits = {offer: [need for need in needs if offer in covering[need]] for offer in offers}
    return {offer: fitting for offer, fitting in fits.items() if fitting}


def _translated_tags_by_name(names: Iterable[str]) -> dict[str, ShownTag]:
    """Return the tags with these Lithuanian names in the page's language."""
    return {tag.value: tag for tag in translate_tags(set(names))}


def _as_partner(member: Member, side: str, fits: _Fits, tags: dict[str, ShownTag]) -> Partner:
    """Return the member as a partner that has the keys of `fits` among its "offers" or its "seeks", as `side` says."""
    exact = [tags[name] for name, counterparts in fits.items() if name in counterparts]
    # Tags that fit the same counterparts share one pair of brackets.
    by_counterparts: dict[tuple[str, ...], list[ShownTag]] = defaultdict(list)
    for name, counterparts in fits.items():
        if name not in counterparts:
            by_counterparts[tuple(counterparts)].append(tags[name])
    reasons = []
    if exact:
        reasons.append(join_html(exact))
    for names, fitting in by_counterparts.items():
        reasons.append(_join_with_counterparts(fitting, [tags[name] for name in names]))
    shared_tags = format_html_join("; ", "{}", ([reason] for reason in reasons))
    return Partner(member, shared_tags, message_form_url(member, side, list(fits)))


def _join_with_counterparts(fitting: list[ShownTag], counterparts: list[ShownTag]) -> SafeString:
    """Return a partner's tags, and in one pair of brackets those of their counterparts that read differently."""
    *others, last = without_redundant_tags(fitting)
    shown = {text.casefold() for tag in fitting for text in (tag.name, tag.note)}
    different = [tag._replace(note="") for tag in counterparts if tag.name.casefold() not in shown]
    tags = [*others, last.with_reason(join_html(different))]
    # The commas within the brackets do not call for semicolons between the tags.
    mark = separator(tag.name for tag in fitting)
    return format_html_join(f"{mark} ", "{}", ([tag.html] for tag in tags))


def _tags_query_string(side: str, names: list[str]) -> str:
    return urlencode({side: names}, doseq=True, quote_via=quote)
