"""Answers follow their people and members: to another address, into a merged record, out of the portal."""

from django.db.models import QuerySet

from members.models import Member
from news.models import CallAnswer


def erase(answers: QuerySet[CallAnswer]) -> int:
    """Forget who wrote these and what; that the member was interested stays. Returns how many."""
    return answers.update(name="", email="", text="")


def change_address(old: str, new: str) -> None:
    CallAnswer.objects.filter(email=old.lower()).update(email=new.lower())


def keep_one_answer(kept: Member, other: Member) -> None:
    """Before a merge: where both have answered a call, the later answer that was not withdrawn stays."""
    for post in other.call_answers.filter(post__answers__member=kept).values_list("post", flat=True):
        both = CallAnswer.objects.filter(post=post, member__in=[kept, other])
        both.order_by("is_withdrawn", "-changed_at", "-pk")[1].delete()
