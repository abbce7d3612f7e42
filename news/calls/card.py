"""The card of open calls for partners on the members' start page."""

from collections.abc import Sequence
from dataclasses import dataclass

from django.db.models import Count
from django.template.loader import render_to_string
from django.utils.safestring import SafeString

from cluster_portal.page_cache.parts import cached_part
from members.models import Member, Tag, User
from members.permissions import may_read_for_members
from news.models import CallAnswer, Post

CALLS_SHOWN = 4


@dataclass(frozen=True)
class _SharedCall:
    """What is the same about an open call for every reader."""

    sign: SafeString
    heading: SafeString
    # The offers that cover what it seeks: their names in the page's language, by their names in `Member.offers`.
    wanted: dict[str, str]


@dataclass(frozen=True)
class OpenCall:
    """An open call as one person sees it."""

    post: Post
    sign: SafeString
    heading: SafeString
    # The offers of the person's members that cover what the call seeks, in the page's language.
    offered: list[str]
    has_answered: bool
    # Whether one of the person's members proposed it.
    is_own: bool
    can_answer: bool
    # The number of answers if the person is the call's author, or else None.
    answer_count: int | None


def open_calls_for(user: User, members: Sequence[Member]) -> list[OpenCall]:
    """Return the first few open calls that the user may read, in a fixed number of queries.

    `members` are those for which the user has access. Calls that match their offers come first, then their own calls,
    then the rest. Each group is ordered by the last day.
    """
    calls = _open_calls(is_for_member=may_read_for_members(user))
    if not calls:
        return []
    answers = CallAnswer.objects.standing().filter(post__in=calls, member__in=members)
    answered = set(answers.values_list("post", "member"))
    answer_counts = _count_answers([post for post in calls if post.source in members and post.author_id == user.pk])

    rows = []
    for post, shared in calls.items():
        wanted = shared.wanted
        candidates = [member for member in members if member != post.source]
        matching = [member for member in candidates if any(name in wanted for name in member.offers)]
        offered = dict.fromkeys(wanted[name] for member in matching for name in member.offers if name in wanted)
        rows.append(
            OpenCall(
                post=post,
                sign=shared.sign,
                heading=shared.heading,
                offered=list(offered),
                # An answer for another of the user's members does not settle a call that one of them matches.
                has_answered=any((post.pk, member.pk) in answered for member in matching or candidates),
                is_own=post.source in members,
                can_answer=bool(candidates),
                answer_count=answer_counts.get(post.pk),
            )
        )
    rows.sort(key=lambda row: (not row.offered, not row.is_own))
    return rows[:CALLS_SHOWN]


@cached_part
def _open_calls(*, is_for_member: bool) -> dict[Post, _SharedCall]:
    """Return the open calls by their last day, each with what is the same for every reader."""
    posts = list(Post.objects.for_reader(is_for_member=is_for_member).open_calls().select_related("member"))
    covering = Tag.covering({name for post in posts for name in post.offers})
    tags = Tag.meant_by({offer for offers in covering.values() for offer in offers})
    calls = {}
    for post in posts:
        wanted = {offer for name in post.offers for offer in covering[name]}
        calls[post] = _SharedCall(
            sign=render_to_string("news/calls/row_sign.html", {"post": post}),
            heading=render_to_string("news/calls/row_heading.html", {"post": post}),
            wanted={offer: str(tags.get(offer, offer)) for offer in wanted},
        )
    return calls


def _count_answers(posts: list[Post]) -> dict[int, int]:
    """Map the primary key of each of these calls to the number of its answers that the call's author may read."""
    if not posts:
        return {}
    counts = dict(CallAnswer.objects.for_author().filter(post__in=posts).values_list("post").annotate(Count("pk")))
    return {post.pk: counts.get(post.pk, 0) for post in posts}
