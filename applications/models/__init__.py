"""Joining the cluster: the application, the founders' ballot on it, and the minutes of the decision."""

from typing import Any

from applications.models.application import (
    ONE_OPEN_APPLICATION,
    OPEN_STATUSES,
    Application,
    Attachment,
    ClosingReason,
    Section,
    Status,
    private_storage,
)
from applications.models.ballot import Ballot, Scan
from applications.models.colleagues import ApplicationAccessRequest, Colleague, ColleagueRole, DraftEdit
from applications.models.minutes import Minutes
from applications.models.revision import Revision
from applications.models.rule import DecisionRule
from applications.models.vote import HistoryContext, Recusal, Vote

# Made by pghistory
ApplicationHistory: Any
BallotHistory: Any
RecusalHistory: Any
VoteHistory: Any

__all__ = [
    "ONE_OPEN_APPLICATION",
    "OPEN_STATUSES",
    "Application",
    "ApplicationAccessRequest",
    "Attachment",
    "Ballot",
    "ClosingReason",
    "Colleague",
    "ColleagueRole",
    "DecisionRule",
    "DraftEdit",
    "HistoryContext",
    "Minutes",
    "Recusal",
    "Revision",
    "Scan",
    "Section",
    "Status",
    "Vote",
    "private_storage",
]
