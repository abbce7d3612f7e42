"""The emails that bring each answer to the person who proposed a call for partners.

Such an email is addressed to the call's author, but its text is the personal data of whoever answered. It is therefore
confidential, which hides its body at the desk and deletes it after sending. Its topic names the answer, so that a body
which is still stored can be deleted with the answer.
"""

from collections.abc import Iterable
from datetime import timedelta

from django.db.models.signals import post_delete
from django.dispatch import receiver
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail, OutgoingMailQuerySet
from cluster_portal.mail.outbox import queue_notification
from members.models import User
from members.people.emails import users_as_recipients
from news.calls.emails import call_series_key
from news.models import CallAnswer

Status = OutgoingMail.Status
# This many versions of one answer are emailed at once within `LIMIT_PERIOD`.
# Of further ones, only the last is sent, later.
IMMEDIATE_EMAILS_MAX = 3
LIMIT_PERIOD = timedelta(days=1)


def email_answer_to_call_author(answer: CallAnswer, author: User, *, has_changed: bool) -> None:
    """Email the answer to the call's author, in place of an earlier version that is still unsent.

    An unchanged answer is not emailed again, unless its last email was cancelled. The caller must hold the post's row
    lock.
    """
    mails = _emails_with_answers([answer])
    latest = mails.order_by("pk").last()
    if latest and not latest.recalled and not has_changed:
        return
    _cancel_and_erase_unsent(mails)
    # If every earlier version was cancelled, the answer is new to the author.
    is_known = mails.filter(status=Status.SENT).exists()
    recent = mails.exclude(status=Status.DISCARDED).filter(created_at__gt=timezone.now() - LIMIT_PERIOD).count()
    queue_notification(
        "news/emails/call_answer",
        users_as_recipients([author]),
        {"post": answer.post, "answer": answer, "is_known": is_known},
        topic=answer.topic,
        series=call_series_key(answer.post),
        roles=[f"person:{answer.post.member_id}"],
        reply_to=answer.email,
        confidential=True,
    )
    if recent >= IMMEDIATE_EMAILS_MAX:
        mails.filter(status=Status.QUEUED).update(due_at=timezone.now() + LIMIT_PERIOD)


def cancel_answer_emails(answers: Iterable[CallAnswer]) -> None:
    _cancel_and_erase_unsent(_emails_with_answers(answers))


def erase_answer_emails(answers: Iterable[CallAnswer]) -> None:
    """Cancel the unsent emails with these answers, and delete the bodies of all of them."""
    mails = _emails_with_answers(answers)
    mails.recall()
    mails.delete_bodies()


@receiver(post_delete, sender=CallAnswer)
def _erase_emails_of_deleted_answer(instance: CallAnswer, **kwargs: object) -> None:
    """Erase the emails of an answer that the coordinator has removed, or that went with its post or in a merge."""
    erase_answer_emails([instance])


def _emails_with_answers(answers: Iterable[CallAnswer]) -> OutgoingMailQuerySet:
    """Return the emails that carry any version of these answers."""
    return OutgoingMail.objects.filter(topic__in=[answer.topic for answer in answers])


def _cancel_and_erase_unsent(mails: OutgoingMailQuerySet) -> None:
    mails.recall()
    mails.filter(recalled=True).delete_bodies()
