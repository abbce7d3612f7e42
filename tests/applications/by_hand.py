"""The founders' ballot counted by hand: the design's rule in its own words, and every way to go on, one founder at a
time.

Slow and simple on purpose; `applications/counting.py` is held against it.
"""

from collections import Counter
from fractions import Fraction
from functools import cache
from itertools import product

# The positions that one founder may be in. A recorded vote is the coordinator's word for the founder, who may still
# speak for itself.
CAST = ("for", "against", "abstain")
RECORDED = {f"recorded {choice}": choice for choice in (*CAST, "recused")}
OPEN_POSITIONS = ("missing", *RECORDED)
POSITIONS = (*CAST, "recused", *OPEN_POSITIONS)
WAYS_ON = (*CAST, "recused", "missing")  # to object to a recorded vote is to be missing again


def verdict(positions: dict[str, int], quorum: Fraction, threshold: str | Fraction) -> str:
    """What a ballot closed with so many founders in each position decides. A fraction as threshold is a share of all
    entitled.
    """
    positions = Counter(positions)
    for_, against, abstain = (positions[choice] + positions[f"recorded {choice}"] for choice in CAST)
    voted, entitled = for_ + against + abstain, positions.total() - positions["recused"] - positions["recorded recused"]
    if voted == 0 or Fraction(voted, entitled) < quorum:
        return "inquorate"
    if isinstance(threshold, Fraction):
        approved = Fraction(for_, entitled) >= threshold
    elif threshold == "simple_majority":
        approved = for_ > against
    elif threshold == "two_thirds":
        approved = for_ > 0 and Fraction(for_, for_ + against) >= Fraction(2, 3)
    else:
        assert threshold == "unanimity"
        approved = for_ == entitled
    return "approved" if approved else "rejected"


@cache
def completions(open_founders: int) -> frozenset[frozenset[tuple[str, int]]]:
    """Every way in which so many founders may each go on, as numbers of positions."""
    return frozenset(frozenset(Counter(way).items()) for way in product(WAYS_ON, repeat=open_founders))


def outcome(positions: dict[str, int], quorum: Fraction, threshold: str | Fraction) -> str:
    """The outcome that every completion has, or "open" where they differ.

    The votes that founders cast themselves stay; missing founders and those with a recorded vote may do anything.
    """
    settled = Counter({position: number for position, number in positions.items() if position not in OPEN_POSITIONS})
    return outcome_to_come(frozenset(settled.items()), sum(positions.values()) - settled.total(), quorum, threshold)


@cache
def outcome_to_come(
    settled: frozenset[tuple[str, int]], open_founders: int, quorum: Fraction, threshold: str | Fraction
) -> str:
    """`outcome` of what alone matters to it: the positions that stay, and how many founders have none of these."""
    ways = completions(open_founders)
    found = (verdict(Counter(dict(settled)) + Counter(dict(way)), quorum, threshold) for way in ways)
    first = next(found)
    return first if all(other == first for other in found) else "open"


def turned(positions: dict[str, int], quorum: Fraction, threshold: str | Fraction) -> bool:
    """Whether one founder that has voted or recused itself could turn a decided ballot, or open it, by saying something
    else.
    """
    decided = outcome(positions, quorum, threshold)
    return decided != "open" and any(
        outcome(Counter(positions) - Counter([said]) + Counter([other]), quorum, threshold) != decided
        for said in (*CAST, "recused")
        if positions.get(said)
        for other in WAYS_ON
    )
