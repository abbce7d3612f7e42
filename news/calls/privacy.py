"""Erases the personal data in the answers to calls and surveys, and in refusals of invitations."""

from collections.abc import Collection

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from news.calls import forwarding
from news.models import CallAnswer, Post


@transaction.atomic
def erase_answers(answers: QuerySet[CallAnswer]) -> int:
    """Clear the writer and texts of these answers, also in the outbox, and return their number.

    The member's interest stays on record. While the call is open, the answer is deleted, so the member can answer anew.
    Its choices in a survey stay, so that the counts do, and so do the texts that other people wrote.
    """
    # The lock spares an answer that a colleague rewrites at this moment.
    locked = list(answers.select_for_update(of=["self"]))
    forwarding.erase_answer_emails(locked)
    answers.filter(is_withdrawn=False, post__in=Post.objects.open_calls()).delete()
    answers.update(name="", email="", account=None, text="")
    for answer in locked:
        if answer.replies:
            _erase_texts(answer, [answer.email])
    return len(locked)


@transaction.atomic
def erase_earlier_texts(addresses: Collection[str]) -> int:
    """Erase these addresses' texts from the answers that somebody else has saved since, and return how many they are.

    Call this after `erase_answers`, so that it finds an answer that a colleague rewrote in between.
    """
    locked = CallAnswer.objects.filter(has_earlier_texts_q(addresses)).select_for_update()
    for answer in locked:
        _erase_texts(answer, addresses)
    return len(locked)


def has_earlier_texts_q(addresses: Collection[str]) -> Q:
    return Q(earlier_texts__has_any_keys=list(addresses))


def _erase_texts(answer: CallAnswer, writers: Collection[str]) -> None:
    """Erase the writers' texts. If that empties an answer to an open survey, delete it, so that the member is asked."""
    for label, reply in list(answer.replies.items()):
        if isinstance(reply, str) and answer.writer_of(label) in writers:
            del answer.replies[label]
    for writer in writers:
        answer.earlier_texts.pop(writer, None)
    if answer.replies or not answer.post.is_open_survey:
        answer.save(update_fields=["replies", "earlier_texts"])
    else:
        answer.delete()


def describe_erasure(answers: QuerySet[CallAnswer]) -> list[str]:
    sentences = []
    for answer in answers.filter(is_withdrawn=False).select_related("post", "member"):
        if answer.post.takes_answers:
            message = _(
                "The answer of “%(member)s” to the partner search “%(title)s” is removed, because this person wrote it."
                " The member can answer again."
            )
        elif answer.post.is_survey:
            message = _(
                "This person’s name and texts are erased from the answer of “%(member)s” to the survey “%(title)s”."
                " The choices and other people’s texts stay."
            )
        elif answer.post.is_event:
            message = _("It stays on record that “%(member)s” cannot come to “%(title)s”, but not who said so.")
        else:
            message = _("The answer of “%(member)s” to the partner search “%(title)s” loses its writer and its text.")
        sentences.append(message % {"member": answer.member, "title": answer.post.title})
    return sentences
