"""A brute-force reference count of a ballot, which tries every way that the open founders could vote.

It is slow and simple on purpose. The tests compare `applications/counting.py` with it.
"""

from collections import Counter
from fractions import Fraction
from functools import cache
from itertools import product

# These are the positions that a founder can be in. A recorded vote was entered by the coordinator, and the founder may
# still replace it.
CAST = ("for", "against", "abstain")
RECORDED = {f"recorded {choice}": choice for choice in (*CAST, "recused")}
OPEN_POSITIONS = ("missing", *RECORDED)
POSITIONS = (*CAST, "recused", *OPEN_POSITIONS)
WAYS_ON = (*CAST, "recused", "missing")  # A founder that objects to a recorded vote is "missing" again.


def has_quorum(voted: int, entitled: int, quorum: Fraction | str) -> bool:
    """Return whether enough have voted. A quorum is the least share that must vote, or "more_than_half"."""
    if isinstance(quorum, Fraction):
        return voted > 0 and Fraction(voted, entitled) >= quorum
    assert quorum == "more_than_half"
    return voted > entitled - voted


def verdict(positions: dict[str, int], quorum: Fraction | str, threshold: str | Fraction) -> str:
    """Return the result of closing a ballot with the given number of founders in each position.

    A threshold that is a fraction means that share of all entitled founders.
    """
    positions = Counter(positions)
    for_, against, abstain = (positions[choice] + positions[f"recorded {choice}"] for choice in CAST)
    voted = for_ + against + abstain
    entitled = positions.total() - positions["recused"] - positions["recorded recused"]
    if not has_quorum(voted, entitled, quorum):
        return "inquorate"
    if isinstance(threshold, Fraction):
        approved = Fraction(for_, entitled) >= threshold
    elif threshold == "simple_majority":
        approved = for_ > against
    elif threshold == "two_thirds":
        approved = for_ > 0 and Fraction(for_, for_ + against) >= Fraction(2, 3)
    elif threshold == "two_thirds_of_cast":
        approved = Fraction(for_, voted) >= Fraction(2, 3)
    elif threshold == "more_than_half":
        approved = for_ > against + abstain + positions["missing"]
    else:
        assert threshold == "unanimity"
        approved = for_ == entitled
    return "approved" if approved else "rejected"


@cache
def completions(open_founders: int) -> frozenset[frozenset[tuple[str, int]]]:
    """Return every combination of final positions for `open_founders` founders, as counts by position."""
    return frozenset(frozenset(Counter(way).items()) for way in product(WAYS_ON, repeat=open_founders))


def outcome(positions: dict[str, int], quorum: Fraction | str, threshold: str | Fraction) -> str:
    """Return the outcome that all completions of the ballot share, or "open" if they differ.

    Votes that founders cast themselves are fixed. Founders with no vote or a recorded vote may end in any position.
    """
    settled = Counter({position: number for position, number in positions.items() if position not in OPEN_POSITIONS})
    return outcome_to_come(frozenset(settled.items()), sum(positions.values()) - settled.total(), quorum, threshold)


@cache
def outcome_to_come(
    settled: frozenset[tuple[str, int]], open_founders: int, quorum: Fraction | str, threshold: str | Fraction
) -> str:
    """Compute `outcome` from the fixed positions and the number of founders that are still open."""
    ways = completions(open_founders)
    found = (verdict(Counter(dict(settled)) + Counter(dict(way)), quorum, threshold) for way in ways)
    first = next(found)
    return first if all(other == first for other in found) else "open"


def turned(positions: dict[str, int], quorum: Fraction | str, threshold: str | Fraction) -> bool:
    """Return whether one founder could change or reopen a decided outcome by changing its vote or recusal."""
    decided = outcome(positions, quorum, threshold)
    return decided != "open" and any(
        outcome(Counter(positions) - Counter([said]) + Counter([other]), quorum, threshold) != decided
        for said in (*CAST, "recused")
        if positions.get(said)
        for other in WAYS_ON
    )
