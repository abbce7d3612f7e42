"""Erases the personal data in the answers to calls and surveys, and in refusals of invitations."""

from collections.abc import Collection

from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from news.calls import forwarding
from news.models import CallAnswer, Post, TextWriter


@transaction.atomic
def erase_answers(answers: QuerySet[CallAnswer]) -> int:
    """Clear the sender and the text of these answers, also in the outbox, and return their number.

    The member's interest stays on record. While the call is open, the answer is deleted, so the member can answer anew.
    The replies to a survey are left to `erase_texts_of`.
    """
    # The lock spares an answer that a colleague rewrites at this moment.
    locked = list(answers.select_for_update(of=["self"]))
    forwarding.erase_answer_emails(locked)
    answers.filter(is_withdrawn=False, post__in=Post.objects.open_calls()).delete()
    answers.update(name="", email="", account=None, text="")
    return len(locked)


@transaction.atomic
def erase_texts_of(writers: QuerySet[TextWriter]) -> int:
    """Erase what these writers wrote in surveys, and return the number of texts."""
    count = 0
    for answer in CallAnswer.objects.filter(pk__in=writers.values("answer")).select_for_update():
        questions = list(writers.filter(answer=answer).values_list("question", flat=True))
        erase_texts(answer, questions)
        count += len(questions)
    return count


def erase_texts(answer: CallAnswer, questions: Collection[str]) -> None:
    """Erase the texts for these questions from a survey's answer, which the caller must have locked.

    If nothing remains and the survey is open, the answer is deleted, so that the member is asked again.
    """
    answer.writers.filter(question__in=questions).delete()
    answer.replies = {label: reply for label, reply in answer.replies.items() if label not in questions}
    if answer.replies or not answer.post.is_open_survey:
        answer.save(update_fields=["replies"])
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
            message = _("This person’s name is erased from the answer of “%(member)s” to the survey “%(title)s”.")
        elif answer.post.is_event:
            message = _("It stays on record that “%(member)s” cannot come to “%(title)s”, but not who said so.")
        else:
            message = _("The answer of “%(member)s” to the partner search “%(title)s” loses its writer and its text.")
        sentences.append(message % {"member": answer.member, "title": answer.post.title})
    return sentences


def describe_erased_texts(writers: QuerySet[TextWriter]) -> list[str]:
    message = _(
        "In the survey “%(title)s”, each text that this person wrote or changed is erased whole. Other texts stay."
    )
    return [message % {"title": post.title} for post in Post.objects.filter(pk__in=writers.values("answer__post"))]
