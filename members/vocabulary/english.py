"""English names for the offers and needs that the vocabulary lacks. Members give them, or else the coordinator."""

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery

from members.models import Member, Tag


def member_uses_outer_tag_q() -> Q:
    """Return the condition that a member offers or seeks the tag of the outer query."""
    name = OuterRef("name_lt")
    return Q(offers__contains=[name]) | Q(seeks__contains=[name])


def untranslated_tags() -> QuerySet[Tag]:
    """Return the tags of active members that have no English name.

    Each is annotated with `since`, the time at which the oldest of those members was entered.
    """
    members = Member.objects.public().filter(member_uses_outer_tag_q())
    since = Subquery(members.order_by("created_at").values("created_at")[:1])
    return Tag.objects.filter(Exists(members), name_en="").annotate(since=since)


def tags_member_may_translate(member: Member) -> list[Tag]:
    """Return the member's offers and needs that it may name in English, in its own order.

    All members share the tags. A member may therefore fill in a missing name, but correct one only if the tag is
    outside the vocabulary and no other member has it.
    """
    names = [*member.offers, *member.seeks]
    others = Member.objects.unmerged().exclude(pk=member.pk).filter(member_uses_outer_tag_q())
    is_its_own = Q(group=None) & ~Exists(others)
    tags = Tag.objects.filter(Q(name_en="") | is_its_own, name_lt__in=names)
    return sorted(tags, key=lambda tag: names.index(tag.name_lt))
