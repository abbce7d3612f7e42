"""Withdraws answers to calls."""

from django.db.models import QuerySet
from django.utils import timezone

from news.calls import forwarding
from news.models import CallAnswer


def withdraw(answers: QuerySet[CallAnswer]) -> None:
    forwarding.cancel_answer_emails(answers)
    answers.filter(is_withdrawn=False).update(is_withdrawn=True, changed_at=timezone.now())
