"""What becomes of answers and partnerships when two records of one member are merged."""

from django.utils.translation import gettext as _

from members.models import Member
from news.models import CallAnswer


def describe_dropped_answers(kept: Member, other: Member) -> list[str]:
    """Return a sentence for each standing answer that the merge deletes. Of two refusals, nothing is lost."""
    message = _("Both have answered “%(title)s”. The earlier answer, that of “%(name)s”, is deleted for good.")
    return [
        message % {"title": answer.post.title, "name": answer.member}
        for answer in _surplus_answers(kept, other)
        if not answer.is_withdrawn and not answer.post.is_event
    ]


def keep_one_answer(kept: Member, other: Member) -> None:
    """Before two members are merged, leave only one answer to each post that both have answered."""
    for answer in _surplus_answers(kept, other):
        answer.delete()


def _surplus_answers(kept: Member, other: Member) -> list[CallAnswer]:
    """Return the answer that gives way in each post that both members have answered.

    An answer that was not withdrawn is kept in preference to a withdrawn one. Otherwise the later answer is kept.
    """
    answers = []
    for post in other.call_answers.filter(post__answers__member=kept).values_list("post", flat=True):
        both = CallAnswer.objects.filter(post=post, member__in=[kept, other])
        _preferred, surplus = both.order_by("is_withdrawn", "-changed_at", "-pk")
        answers.append(surplus)
    return answers


def keep_one_partnership(kept: Member, other: Member) -> None:
    """Before two members are merged, list only `kept` in each project that lists both."""
    other.partnerships.filter(post__in=kept.partnerships.values("post")).delete()
