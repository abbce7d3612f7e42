"""Withdraws answers to calls, and moves them to their writer's new email address."""

from django.db.models import QuerySet
from django.utils import timezone

from members.people.email_addresses import stays_at_mailbox
from news.calls import forwarding
from news.models import CallAnswer


def withdraw(answers: QuerySet[CallAnswer]) -> None:
    """Mark these answers as withdrawn, and cancel their unsent emails to the calls' authors."""
    forwarding.cancel_answer_emails(answers)
    answers.filter(is_withdrawn=False).update(is_withdrawn=True, changed_at=timezone.now())


def move_answers_to_address(old: str, new: str) -> None:
    """Move the answers that were given from the email address `old` to `new`, except another reader's."""
    answers = CallAnswer.objects.filter(email=old.lower())
    staying_pks = [answer.pk for answer in answers if stays_at_mailbox(answer.name, old, new)]
    answers.exclude(pk__in=staying_pks).update(email=new.lower())
