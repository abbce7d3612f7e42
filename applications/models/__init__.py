"""Models for joining the cluster: the application, the founders' ballot and the minutes of the decision."""

from typing import TYPE_CHECKING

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

if TYPE_CHECKING:
    # At run time, pghistory creates these models and adds them to this module.
    from applications.models.history_types import ApplicationHistory as ApplicationHistory
    from applications.models.history_types import BallotHistory as BallotHistory
    from applications.models.history_types import RecusalHistory as RecusalHistory
    from applications.models.history_types import VoteHistory as VoteHistory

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
