"""Withdraws answers to calls, and updates them when a person is erased, an address changes or members are merged."""

from django.db.models import QuerySet
from django.utils import timezone

from members.models import Member
from news.calls import forwarding
from news.models import CallAnswer


def withdraw(answers: QuerySet[CallAnswer]) -> None:
    """Mark these answers as withdrawn, and cancel their unsent emails to the calls' authors."""
    forwarding.recall(answers)
    answers.filter(is_withdrawn=False).update(is_withdrawn=True, changed_at=timezone.now())


def erase(answers: QuerySet[CallAnswer]) -> int:
    """Clear the writer and text of these answers, also in the outbox, and return their number.

    The member's interest stays on record.
    """
    forwarding.erase(answers)
    return answers.update(name="", email="", text="")


def change_address(old: str, new: str) -> None:
    """Move the answers that were given from the email address `old` to `new`."""
    CallAnswer.objects.filter(email=old.lower()).update(email=new.lower())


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
