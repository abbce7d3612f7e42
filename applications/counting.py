"""Count the founders' votes. These are pure functions that do not use the database.

A vote or recusal that the coordinator recorded from paper or a meeting is counted, but the founder may still object to
it. When deciding whether the outcome can still change, it is therefore treated like a missing vote. Votes and recusals
that founders submitted themselves are treated as final.
"""

import math
from bisect import bisect_left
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
    MORE_THAN_HALF = "more_than_half", _("more than half of all entitled founders in favour")
    TWO_THIRDS_TAKING_PART = "two_thirds_of_cast", _("at least two thirds of those who take part in favour")


ALL = Fraction(1)


@dataclass(frozen=True)
class Tally:
    """The state of a ballot, in numbers of founders.

    `needed` is the number of votes required for a quorum. `outcome` is OPEN while the missing votes could still change
    it. `if_closed_now` is the result of the votes counted so far.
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
    def passes(self) -> bool:
        """Return whether the votes counted so far approve."""
        return self.if_closed_now == Result.APPROVED

    @property
    def can_change(self) -> bool:
        """Return whether the missing votes could still change the outcome."""
        return self.outcome == Result.OPEN

    @property
    def all_recused(self) -> bool:
        """Return whether every founder has recused itself, so the decision must be taken outside the portal."""
        return self.founders > 0 and self.entitled == 0


def votes_needed(entitled: int, share: Fraction, *, exclusive: bool = False) -> int:
    """Return how many votes make up at least `share` of `entitled`, and at least one.

    With `exclusive`, they must make up more than the share.
    """
    if exclusive:
        return math.floor(entitled * share) + 1
    return max(1, math.ceil(entitled * share))


def _has_majority(entitled: int, for_: int, against: int, abstain: int, threshold: str, share: Fraction = ALL) -> bool:
    """Return whether these votes reach the `Majority` named by `threshold`. A tie does not.

    For SHARE_OF_ENTITLED, `share` is the share of `entitled` that must vote in favour.
    """
    passes_by_majority = {
        Majority.SIMPLE_MAJORITY: for_ > against,
        Majority.TWO_THIRDS: for_ > 0 and 3 * for_ >= 2 * (for_ + against),
        Majority.TWO_THIRDS_TAKING_PART: for_ > 0 and 3 * for_ >= 2 * (for_ + against + abstain),
        Majority.UNANIMITY: for_ == entitled,
        Majority.SHARE_OF_ENTITLED: for_ >= votes_needed(entitled, share),
        Majority.MORE_THAN_HALF: 2 * for_ > entitled,
    }
    return passes_by_majority[Majority(threshold)]


def fewest_votes_in_favour(entitled: int, threshold: str) -> int:
    """Return how many must vote in favour if all the others of the `entitled` vote against."""
    return bisect_left(
        range(entitled + 1), True, key=lambda for_: _has_majority(entitled, for_, entitled - for_, 0, threshold)
    )


def _decide_result(
    entitled: int, for_: int, against: int, abstain: int, needed: int, threshold: str, share: Fraction
) -> Result:
    """Return whether these numbers of votes mean approval, rejection or no quorum. A quorum is `needed` votes."""
    if for_ + against + abstain < needed:
        return Result.INQUORATE
    if _has_majority(entitled, for_, against, abstain, threshold, share):
        return Result.APPROVED
    return Result.REJECTED


def tally_votes(
    founders: int,
    choices: Sequence[str],
    quorum: Fraction,
    threshold: str,
    *,
    share: Fraction = ALL,
    quorum_is_exclusive: bool = False,
    recused: int = 0,
    recorded: Sequence[str] = (),
) -> Tally:
    """Count a ballot and work out whether its outcome can still change.

    `founders` is the number of founders on the ballot, and `recused` is how many of them recused themselves. `choices`
    are the votes that founders cast themselves. `recorded` are the choices that the coordinator recorded for other
    founders, which may include "recused". These are counted but not treated as final, because a founder may object.

    `quorum` is the share of founders that must vote, and `threshold` is the required `Majority`. For SHARE_OF_ENTITLED,
    `share` is the share that must vote in favour. With `quorum_is_exclusive`, more than the `quorum` must vote.
    """
    entitled = founders - recused
    cast = Counter(choices)
    undecided = entitled - len(choices)

    # Three scenarios cover every possible outcome: the undecided founders stay silent, all vote for, or all vote
    # against. If any mix of votes, abstentions and recusals approves, then all voting for approves too. If any mix
    # rejects, then all voting against rejects too. If any mix misses the quorum, then silence misses it too.
    possible_outcomes = set()
    for extra_for, extra_against in ((0, 0), (undecided, 0), (0, undecided)):
        possible_outcomes.add(
            _decide_result(
                entitled=entitled,
                for_=cast["for"] + extra_for,
                against=cast["against"] + extra_against,
                abstain=cast["abstain"],
                needed=votes_needed(entitled, quorum, exclusive=quorum_is_exclusive),
                threshold=threshold,
                share=share,
            )
        )
    outcome = Result.OPEN
    if len(possible_outcomes) == 1:
        outcome = possible_outcomes.pop()

    counted = cast + Counter(recorded)
    total_recused = recused + counted["recused"]
    needed = votes_needed(founders - total_recused, quorum, exclusive=quorum_is_exclusive)
    if_closed_now = _decide_result(
        entitled=founders - total_recused,
        for_=counted["for"],
        against=counted["against"],
        abstain=counted["abstain"],
        needed=needed,
        threshold=threshold,
        share=share,
    )
    return Tally(
        founders=founders,
        recused=total_recused,
        for_=counted["for"],
        against=counted["against"],
        abstain=counted["abstain"],
        needed=needed,
        outcome=outcome,
        if_closed_now=if_closed_now,
    )
