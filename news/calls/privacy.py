"""Erases the personal data in answers to calls."""

from django.db.models import QuerySet

from news.calls import forwarding
from news.models import CallAnswer


def erase_answers(answers: QuerySet[CallAnswer]) -> int:
    """Clear the writer and text of these answers, also in the outbox, and return their number.

    The member's interest stays on record.
    """
    forwarding.erase_answer_emails(answers)
    return answers.update(name="", email="", account=None, text="")
