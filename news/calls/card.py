"""The card of open calls for partners on the members' start page."""

from collections.abc import Sequence
from dataclasses import dataclass

from django.db.models import OuterRef

from cluster_portal.base.database import count_of
from members.models import Member, Tag, User
from news.models import CallAnswer, Post
from news.permissions import readable_posts

SHOWN = 4


@dataclass(frozen=True)
class OpenCall:
    """An open call as one person sees it."""

    post: Post
    # The offers of the person's members that cover what the call seeks.
    offered: list[Tag]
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
    calls = readable_posts(user).open_calls().select_related("member")
    posts = list(calls.annotate(answer_count=count_of(CallAnswer.objects.for_author().filter(post=OuterRef("pk")))))
    covering = Tag.covering({name for post in posts for name in post.offers})
    own_offers = Tag.meant_by({name for member in members for name in member.offers})
    answers = CallAnswer.objects.standing().filter(post__in=posts, member__in=members)
    answered = set(answers.values_list("post", "member"))

    rows = []
    for post in posts:
        wanted = {offer for name in post.offers for offer in covering[name]}
        candidates = [member for member in members if member != post.source]
        matching = [member for member in candidates if wanted.intersection(member.offers)]
        offered = dict.fromkeys(name for member in matching for name in member.offers if name in wanted)
        is_own = post.source in members
        answer_count = None
        if is_own and post.author_id == user.pk:
            answer_count = post.answer_count
        rows.append(
            OpenCall(
                post=post,
                offered=[own_offers[name] for name in offered],
                # An answer for another of the user's members does not settle a call that one of them matches.
                has_answered=any((post.pk, member.pk) in answered for member in matching or candidates),
                is_own=is_own,
                can_answer=bool(candidates),
                answer_count=answer_count,
            )
        )
    rows.sort(key=lambda row: (not row.offered, not row.is_own))
    return rows[:SHOWN]
