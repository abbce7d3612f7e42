"""Voting on an application, and reading what became of it."""

from applications.models import Application
from applications.workflow import voting
from members.models import Member


def cast_votes(application: Application, founders: list[Member], choices: str) -> None:
    """Let the first founders vote, one for each word of `choices`."""
    for founder, choice in zip(founders, choices.split(), strict=False):
        voting.cast_vote(application, founder.voter, choice)


def status_of(application: Application) -> str:
    return Application.objects.get(pk=application.pk).status
