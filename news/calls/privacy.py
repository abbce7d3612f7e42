"""Erases the personal data in answers to calls."""

from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from news.calls import forwarding
from news.models import CallAnswer, Post


@transaction.atomic
def erase_answers(answers: QuerySet[CallAnswer]) -> int:
    """Clear the writer and text of these answers, also in the outbox, and return their number.

    The member's interest stays on record. While the call is open, the answer is deleted, so the member can answer anew.
    """
    # The lock spares an answer that a colleague rewrites at this moment.
    locked = list(answers.select_for_update(of=["self"]))
    forwarding.erase_answer_emails(locked)
    answers.filter(is_withdrawn=False, post__in=Post.objects.open_calls()).delete()
    answers.update(name="", email="", account=None, text="")
    return len(locked)


def describe_erasure(answers: QuerySet[CallAnswer]) -> list[str]:
    sentences = []
    for answer in answers.filter(is_withdrawn=False).select_related("post", "member"):
        if answer.post.takes_answers:
            message = _(
                "The answer of “%(member)s” to the partner search “%(title)s” is removed, because this person wrote it."
                " The member can answer again."
            )
        else:
            message = _("The answer of “%(member)s” to the partner search “%(title)s” loses its writer and its text.")
        sentences.append(message % {"member": answer.member, "title": answer.post.title})
    return sentences
