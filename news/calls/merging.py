"""What becomes of answers and partnerships when two records of one member are merged."""

from members.models import Member
from news.models import CallAnswer


def keep_one_answer(kept: Member, other: Member) -> None:
    """Before two members are merged, leave only one answer to each call that both have answered.

    An answer that was not withdrawn is kept in preference to a withdrawn one. Otherwise the later answer is kept.
    """
    for post in other.call_answers.filter(post__answers__member=kept).values_list("post", flat=True):
        both = CallAnswer.objects.filter(post=post, member__in=[kept, other])
        _preferred, surplus = both.order_by("is_withdrawn", "-changed_at", "-pk")
        surplus.delete()


def keep_one_partnership(kept: Member, other: Member) -> None:
    """Before two members are merged, list only `kept` in the outcome of each call that lists both."""
    other.partnerships.filter(post__in=kept.partnerships.values("post")).delete()
