"""Type declarations for the history models that pghistory creates at run time.

Only the type checker reads these classes. Import the real models from `applications.models`. Each class
declares `_default_manager`, which django-stubs needs to type the reverse relation `history`.
"""

# These classes are never instantiated, so they need no `__str__`.
# ruff: noqa: DJ008

from datetime import date, datetime
from typing import TYPE_CHECKING, ClassVar, Self

from django.db import models
from pghistory.models import Context

from members.models import Member

if TYPE_CHECKING:

    class HistoryRow(models.Model):
        """The columns that every history table has."""

        pgh_id: int
        pgh_label: str
        pgh_created_at: datetime
        pgh_context: Context | None

        objects: ClassVar[models.Manager[Self]]

        class Meta:
            abstract = True

    class ApplicationHistory(HistoryRow):
        _default_manager: ClassVar[models.Manager[Self]]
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
        founder: Member
        comment: str
        manner: str
        decided_on: date | None
        reference: str
        objected_at: datetime | None
        objection: str

        def get_choice_display(self) -> str: ...

        def get_manner_display(self) -> str: ...

    class RecusalHistory(HistoryRow):
        _default_manager: ClassVar[models.Manager[Self]]
        founder: Member
        word: str

        def get_interest_display(self) -> str: ...

        def get_manner_display(self) -> str: ...
