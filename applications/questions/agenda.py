"""A question's several decisions as pages, emails and minutes show them. A question with one decision has none."""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import zip_longest
from typing import TypedDict

from django.utils.text import capfirst
from django.utils.translation import gettext as _

from applications.models import Ballot, Question
from applications.questions.rules import name_majority

# This is one decision's count, as the minutes store it.
Count = TypedDict("Count", {"for": int, "against": int, "abstain": int, "has_passed": bool})


@dataclass(frozen=True)
class NumberedDecision:
    """A decision, with its count if the reader may see that."""

    question: Question
    number: int
    text: str
    majority: str
    count: Count | None

    def __str__(self) -> str:
        return f"{self.number}. {self.text}"

    @property
    def rule(self) -> str:
        return name_majority(self.majority)

    @property
    def votes(self) -> str:
        if self.count is None:
            return ""
        return _("For – %(for)d, against – %(against)d, abstained – %(abstain)d.") % self.count

    @property
    def result(self) -> str:
        """Whether the decision passed, or that there was no quorum. An open vote only warns of one that would fail."""
        if self.count is None or self.question.status == Question.Status.CANCELLED:
            return ""
        if self.question.status == Question.Status.VOTING:
            return "" if self.count["has_passed"] else _("Not enough votes so far")
        if self.question.status == Question.Status.LAPSED:
            return capfirst(self.question.get_status_display())
        return _("The decision passed") if self.count["has_passed"] else _("The decision did not pass")


def count_decisions(ballot: Ballot) -> list[Count]:
    if not ballot.decisions:
        return []
    return [
        {"for": tally.for_, "against": tally.against, "abstain": tally.abstain, "has_passed": tally.passes}
        for tally in ballot.tallies()
    ]


def number_decisions(question: Question, counts: Sequence[Count] = ()) -> list[NumberedDecision]:
    return [
        NumberedDecision(question, number, decision["text"], decision["majority"], count)
        for number, (decision, count) in enumerate(zip_longest(question.decisions, counts), start=1)
    ]
