# Types of the history models that pghistory creates at run time (see `cluster_portal/base/history_types.pyi`).
# Each class declares `_default_manager`, which django-stubs needs to type the reverse relation to it.

from datetime import date, datetime
from typing import ClassVar, Self

from django.db import models

from applications.models.question import Decision
from cluster_portal.base.history_types import HistoryRow
from members.models import Member, User

class ApplicationHistory(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    answer_by: date | None
    status: str

    def get_status_display(self) -> str: ...

class BallotHistory(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    closes_at: datetime
    closed_at: datetime | None
    outcome: str
    reason: str

class VoteHistory(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    cast_at: datetime
    founder: Member
    founder_id: int
    voter: User
    choice: str
    choices: list[str]
    comment: str
    manner: str
    decided_on: date | None
    reference: str
    objected_at: datetime | None
    objection: str

    def get_manner_display(self) -> str: ...

class RecusalHistory(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    founder: Member
    word: str

    def get_interest_display(self) -> str: ...
    def get_manner_display(self) -> str: ...

class QuestionHistory(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    status: str
    cancellation_reason: str
    decisions: list[Decision]
    passed_count: int

    def get_status_display(self) -> str: ...
