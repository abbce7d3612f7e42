"""What differs between a ballot on an application and a ballot on a question.

There is one ballot mechanism. Its verbs ask the subject's `Procedure` who votes, and how they are told.
"""

from abc import ABC, abstractmethod
from collections.abc import Iterable
from datetime import date, datetime

from django.utils.module_loading import import_string

from applications.counting import Tally
from applications.exceptions import VotingClosed
from applications.models import Application, Minutes, Question, Status, Subject
from applications.models.minutes import MinutesData
from members.models import Member, User

# These are import paths, because both classes use modules that import this one.
PROCEDURES = {
    Application: "applications.workflow.procedure.AdmissionProcedure",
    Question: "applications.questions.procedure.QuestionProcedure",
}


class Procedure(ABC):
    """The rules of the ballot on one subject. Those methods that write need the subject's row lock."""

    # Whether the ballot ends before its deadline once the result is clear.
    closes_early: bool
    # Whether somebody who votes while logged in gets the receipt too.
    always_sends_receipt: bool
    # The choices that the coordinator may record from paper.
    recordable_choices: tuple[str, ...]

    @abstractmethod
    def members_voted_for(self, user: User) -> list[Member]:
        """Return the active members in which the user has the role that votes, even if the user must still wait."""

    @abstractmethod
    def lock_and_check_votes_for(self, user: User, member: Member) -> bool:
        """Return whether the user still has that role in the member, and lock the rows that grant it."""

    @abstractmethod
    def require_voting_member(self, user: User, member_pk: int | None) -> Member:
        """Return the entitled member whose vote the user may cast now, or raise NotEntitled.

        `member_pk` says which one, if the user acts for several.
        """

    @abstractmethod
    def accepts_link(self, user: User, member_pk: int, made_at: datetime) -> bool:
        """Return whether a link that was emailed to the user at `made_at` still lets them in for this member."""

    @abstractmethod
    def closed_error(self) -> VotingClosed:
        """Return the exception for a vote that arrives too late."""

    @abstractmethod
    def check_paper_date(self, decided_on: date) -> None:
        """Raise Refused if a paper vote of this past day cannot be about the subject."""

    @abstractmethod
    def why_cannot_extend(self) -> str:
        """Return what keeps this kind of subject from getting more time, or an empty string."""

    @abstractmethod
    def restart_voting(self, **values: object) -> None:
        """Save these fields of the ballot, which give it a new deadline, and update the subject to match."""

    @abstractmethod
    def save_outcome(self, status: Status, closed_at: datetime) -> None:
        """Give the subject the status that follows from the ballot's outcome."""

    @abstractmethod
    def complete_minutes_content(self, content: MinutesData) -> MinutesData:
        """Return the `content` that all minutes store, with the facts about this subject added."""

    @abstractmethod
    def word_minutes(self, minutes: Minutes) -> MinutesData:
        """Return the heading, the decision and the sections in the active language, from the stored content alone."""

    @abstractmethod
    def announce_outcome(self, minutes: Minutes, tally: Tally) -> None:
        """Email the result to the staff and the electorate."""

    @abstractmethod
    def call_new_voters(self) -> bool:
        """Deal with those who have come to vote for a member since the last call, and return whether there were any."""

    @abstractmethod
    def email_voters(
        self,
        mail: str,
        members: Iterable[Member],
        *,
        without: User | None = None,
        after: datetime | None = None,
        **about: object,
    ) -> None:
        """Queue the email named `mail`, with personal links, to those who vote for the members, except `without`.

        `VoteLink.make` explains `after`. `about` is added to the email's context.
        """

    @abstractmethod
    def email_staff(self, mail: str, **about: object) -> None:
        """Tell the staff what a voter has done, with the email named `mail`."""

    @abstractmethod
    def recall_emails(self, *mails: str) -> None:
        """Recall the subject's unsent emails of these kinds."""


def procedure_of(subject: Subject) -> Procedure:
    """Return the rules of the ballot on this application or question."""
    procedure: Procedure = import_string(PROCEDURES[type(subject)])(subject)
    return procedure
