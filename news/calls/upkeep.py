"""Answers follow their people and members: to another address, into a merged record, out of the portal."""

from django.db.models import QuerySet

from members.models import Member
from news.models import CallAnswer


def erase(answers: QuerySet[CallAnswer]) -> int:
    """Forget who wrote these and what; that the member was interested stays. Returns how many."""
    return answers.update(name="", email="", text="")


def change_address(old: str, new: str) -> None:
    CallAnswer.objects.filter(email=old.lower()).update(email=new.lower())


def join_answers(kept: Member, other: Member) -> None:
    """Before a merge: where both have answered a call, one answer stays, with both texts."""
    for second in other.call_answers.filter(post__answers__member=kept):
        first = kept.call_answers.get(post=second.post_id)
        if first.is_withdrawn:
            first.delete()
            continue
        if not second.is_withdrawn and second.text not in first.text:
            first.text = f"{first.text}\n{second.text}".strip()
            first.is_shared &= second.is_shared
            first.save()
        second.delete()
