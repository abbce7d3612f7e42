"""Counting the founders' votes. Pure: everything goes in as arguments, nothing is read or written.

What was recorded from paper or a meeting, a vote or a recusal, counts, but its founder may still object to it; so, for
the question whether a missing vote can change the outcome, it is as open as one. What founders have said themselves is
taken as it stands.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from fractions import Fraction

from django.db.models import TextChoices
from django.utils.translation import gettext_lazy as _


class Result(StrEnum):
    OPEN = "open"
    APPROVED = "approved"
    REJECTED = "rejected"
    INQUORATE = "inquorate"


class Majority(TextChoices):
    SIMPLE_MAJORITY = "simple_majority", _("more votes in favour than against")
    TWO_THIRDS = "two_thirds", _("at least two thirds in favour, not counting abstentions")
    UNANIMITY = "unanimity", _("all entitled founders in favour")
    SHARE_OF_ENTITLED = "share_of_entitled", _("a share of all entitled founders in favour")


ALL = Fraction(1)


@dataclass(frozen=True)
class Tally:
    """The state of a ballot, in numbers of founders; `outcome` is OPEN while the missing votes could still
    change it.
    """

    founders: int
    recused: int
    for_: int
    against: int
    abstain: int
    needed: int
    outcome: Result
    if_closed_now: Result

    @property
    def entitled(self) -> int:
        return self.founders - self.recused

    @property
    def voted(self) -> int:
        return self.for_ + self.against + self.abstain

    @property
    def missing(self) -> int:
        return self.entitled - self.voted

    @property
    def can_change(self) -> bool:
        return self.outcome == Result.OPEN

    @property
    def all_recused(self) -> bool:
        """Whether every founder recused itself, so that the decision must be taken outside the portal."""
        return self.founders > 0 and self.entitled == 0


def votes_needed(entitled: int, share: Fraction) -> int:
    """How many votes a share of the entitled founders is, that of the quorum or of the threshold: rounded up, and at
    least one.
    """
    return max(1, -(-entitled * share.numerator // share.denominator))


def result(
    entitled: int, for_: int, against: int, abstain: int, quorum: Fraction, threshold: str, share: Fraction = ALL
) -> Result:
    """The outcome of a ballot closed with these votes; a tie rejects. `share` is that of the threshold
    SHARE_OF_ENTITLED.
    """
    if for_ + against + abstain < votes_needed(entitled, quorum):
        return Result.INQUORATE
    passed = {
        Majority.SIMPLE_MAJORITY: for_ > against,
        Majority.TWO_THIRDS: for_ > 0 and 3 * for_ >= 2 * (for_ + against),
        Majority.UNANIMITY: for_ == entitled,
        Majority.SHARE_OF_ENTITLED: for_ >= votes_needed(entitled, share),
    }[Majority(threshold)]
    return Result.APPROVED if passed else Result.REJECTED


def count(
    founders: int,
    choices: Sequence[str],
    quorum: Fraction,
    threshold: str,
    *,
    share: Fraction = ALL,
    recused: int = 0,
    recorded: Sequence[str] = (),
) -> Tally:
    """Count the ballot of `founders`, of which `recused` stepped aside: `choices` are the votes that founders cast
    themselves, `recorded` what the coordinator recorded for others ("recused" as well).
    """
    entitled, said = founders - recused, Counter(choices)
    # Three ways to go on show every end there is: nobody votes, all that are open vote for, all vote against. Whatever
    # else they do, abstaining and recusing themselves included: if that approves, all voting for does; if it rejects,
    # all voting against does; and if it leaves no quorum, silence does.
    open_ = entitled - len(choices)
    possible = {
        result(entitled, said["for"] + f, said["against"] + a, said["abstain"], quorum, threshold, share)
        for f, a in ((0, 0), (open_, 0), (0, open_))
    }
    counted = said + Counter(recorded)
    votes = counted["for"], counted["against"], counted["abstain"]
    all_recused = recused + counted["recused"]
    return Tally(
        founders,
        all_recused,
        *votes,
        needed=votes_needed(founders - all_recused, quorum),
        outcome=possible.pop() if len(possible) == 1 else Result.OPEN,
        if_closed_now=result(founders - all_recused, *votes, quorum, threshold, share),
    )
