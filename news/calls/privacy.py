"""Erases the personal data in the answers to calls and surveys, and in refusals of invitations."""

from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from news.calls import forwarding
from news.models import CallAnswer, Post


@transaction.atomic
def erase_answers(answers: QuerySet[CallAnswer]) -> int:
    """Clear the writer and texts of these answers, also in the outbox, and return their number.

    The member's interest stays on record. While the call is open, the answer is deleted, so the member can answer anew.
    Its choices in a survey stay, so that the counts do. An answer to an open survey that had only texts goes too.
    """
    # The lock spares an answer that a colleague rewrites at this moment.
    locked = list(answers.select_for_update(of=["self"]))
    forwarding.erase_answer_emails(locked)
    answers.filter(is_withdrawn=False, post__in=Post.objects.open_calls()).delete()
    answers.update(name="", email="", account=None, text="")
    with_replies = [answer for answer in locked if answer.replies]
    for answer in with_replies:
        answer.replies = {label: reply for label, reply in answer.replies.items() if isinstance(reply, list)}
    CallAnswer.objects.bulk_update(with_replies, ["replies"])
    emptied = [answer.pk for answer in with_replies if not answer.replies]
    CallAnswer.objects.filter(pk__in=emptied, post__in=Post.objects.open_surveys()).delete()
    return len(locked)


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
                "The answer of “%(member)s” to the survey “%(title)s” loses its writer and its texts. The choices stay."
            )
        elif answer.post.is_event:
            message = _("It stays on record that “%(member)s” cannot come to “%(title)s”, but not who said so.")
        else:
            message = _("The answer of “%(member)s” to the partner search “%(title)s” loses its writer and its text.")
        sentences.append(message % {"member": answer.member, "title": answer.post.title})
    return sentences
