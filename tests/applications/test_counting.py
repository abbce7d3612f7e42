"""Tests that compare the tally with the brute-force count in `tests/support/applications/reference_count.py`."""

from collections import Counter
from fractions import Fraction
from itertools import combinations_with_replacement

import pytest
from hypothesis import HealthCheck, example, given, settings
from hypothesis import strategies as st

from applications import counting
from applications.counting import Majority, Result
from applications.models.rule import MAJORITIES
from tests.support.applications import reference_count

HALF = Fraction(1, 2)
MAJORITY, TWO_THIRDS, UNANIMITY, SHARE, MORE_THAN_HALF, TWO_THIRDS_TAKING_PART = Majority
# A fraction means that share of all entitled founders.
THRESHOLDS = (MAJORITY, TWO_THIRDS, UNANIMITY, HALF, Fraction(2, 3), Fraction(1))


def counted(positions: dict[str, int], quorum: Fraction | str, threshold: str | Fraction) -> counting.Tally:
    """Return the portal's tally for the given number of founders in each position."""
    positions = Counter(positions)
    threshold, share = (SHARE, threshold) if isinstance(threshold, Fraction) else (threshold, counting.ALL)
    return counting.tally_votes(
        positions.total(),
        [choice for choice in reference_count.CAST for _founder in range(positions[choice])],
        quorum if isinstance(quorum, Fraction) else HALF,
        threshold,
        quorum_is_exclusive=quorum == MORE_THAN_HALF,
        share=share,
        recused=positions["recused"],
        recorded=[
            choice for position, choice in reference_count.RECORDED.items() for _founder in range(positions[position])
        ],
    )


def agrees(positions: dict[str, int], quorum: Fraction | str, threshold: str | Fraction) -> None:
    """Assert that the portal's tally and the brute-force count agree for these positions."""
    found = counted(positions, quorum, threshold)
    assert found.outcome == reference_count.outcome(positions, quorum, threshold), (positions, quorum, threshold)
    assert found.if_closed_now == reference_count.verdict(positions, quorum, threshold), (positions, quorum, threshold)


# Examples that a reader can check by hand


@pytest.mark.parametrize(
    ("choices", "outcome"),
    [
        ("", Result.OPEN),
        ("for for", Result.OPEN),
        ("for for for", Result.APPROVED),
        ("against against against", Result.REJECTED),
        ("for for against against", Result.OPEN),
        ("for against abstain abstain", Result.OPEN),
        ("for for against against abstain", Result.REJECTED),
        ("abstain abstain abstain abstain abstain", Result.REJECTED),
    ],
)
def test_a_simple_majority_of_five_with_a_quorum_of_half(choices, outcome):
    assert counting.tally_votes(5, choices.split(), HALF, MAJORITY).outcome == outcome


def test_two_of_five_votes_closed_now_have_no_quorum():
    assert counting.tally_votes(5, ["for", "for"], HALF, MAJORITY).if_closed_now == Result.INQUORATE


def test_half_of_four_is_two_and_half_of_five_is_three():
    assert [counting.votes_needed(entitled, HALF) for entitled in (1, 4, 5)] == [1, 2, 3]


@pytest.mark.parametrize(("recused", "needed"), [(0, 3), (1, 2), (2, 2), (3, 1), (4, 1)])
def test_a_recusal_leaves_the_quorums_denominator(recused, needed):
    assert counting.tally_votes(5, [], HALF, MAJORITY, recused=recused).needed == needed


def test_a_recusal_can_make_a_quorum_out_of_votes_that_were_too_few():
    assert counting.tally_votes(5, ["for", "for"], HALF, MAJORITY).if_closed_now == Result.INQUORATE
    assert counting.tally_votes(5, ["for", "for"], HALF, MAJORITY, recused=1).if_closed_now == Result.APPROVED


def test_a_tie_rejects():
    assert counting.tally_votes(4, ["for", "for", "against", "against"], HALF, MAJORITY).outcome == Result.REJECTED


@pytest.mark.parametrize(
    ("choices", "outcome"),
    [
        ("for for for for against", Result.APPROVED),
        # Exactly two thirds are in favour, because abstentions are not counted.
        ("for for against abstain abstain", Result.APPROVED),
        ("for for for against against", Result.REJECTED),
        ("for abstain abstain abstain abstain", Result.APPROVED),
        ("abstain abstain abstain abstain abstain", Result.REJECTED),
    ],
)
def test_two_thirds_are_of_the_votes_for_and_against(choices, outcome):
    assert counting.tally_votes(5, choices.split(), HALF, TWO_THIRDS).outcome == outcome


def test_unanimity_is_of_the_entitled_not_of_those_who_voted():
    assert counting.tally_votes(5, ["for"] * 4, HALF, UNANIMITY).if_closed_now == Result.REJECTED
    assert counting.tally_votes(5, ["for"] * 4, HALF, UNANIMITY, recused=1).outcome == Result.APPROVED
    assert counting.tally_votes(5, [*["for"] * 3, "abstain"], HALF, UNANIMITY).outcome == Result.REJECTED


@pytest.mark.parametrize(
    ("choices", "outcome"),
    [
        ("for for for", Result.OPEN),  # Two thirds of five founders rounds up to four.
        ("for for for for", Result.APPROVED),
        ("for for for abstain abstain", Result.REJECTED),  # This would pass if abstentions were ignored.
        ("against against", Result.REJECTED),
    ],
)
def test_a_share_of_all_is_of_the_entitled_founders(choices, outcome):
    found = counting.tally_votes(5, choices.split(), Fraction(0), SHARE, share=Fraction(2, 3))
    assert found.outcome == outcome
    assert counting.tally_votes(5, ["for"] * 3, HALF, SHARE, share=Fraction(2, 3), recused=1).outcome == Result.APPROVED


def test_recorded_votes_count_but_do_not_end_a_ballot_early():
    recorded = counting.tally_votes(5, [], HALF, MAJORITY, recorded=["for"] * 5)
    assert (recorded.outcome, recorded.if_closed_now) == (Result.OPEN, Result.APPROVED)
    assert (recorded.for_, recorded.missing) == (5, 0)


@pytest.mark.parametrize("threshold", Majority)
@pytest.mark.parametrize("quorum", [Fraction(0), HALF, Fraction(1)])
@pytest.mark.parametrize("founders", [1, 5, 7])
def test_all_founders_recused_decide_nothing(founders, quorum, threshold):
    found = counting.tally_votes(founders, [], quorum, threshold, recused=founders)
    assert (found.outcome, found.all_recused, found.can_change) == (Result.INQUORATE, True, False)
    assert not counting.tally_votes(founders, [], quorum, threshold, recused=founders - 1).all_recused


def test_nobody_entitled_decides_nothing():
    found = counting.tally_votes(0, [], HALF, UNANIMITY)
    assert (found.outcome, found.all_recused) == (Result.INQUORATE, False)


# Comparison with the brute-force count


@pytest.mark.slow
@pytest.mark.parametrize("founders", range(6))
def test_every_ballot_of_up_to_five_founders(founders):
    for positions in combinations_with_replacement(reference_count.POSITIONS, founders):
        for quorum in map(Fraction, ("0", "1/3", "1/2", "2/3", "3/4", "1")):
            for threshold in THRESHOLDS:
                agrees(Counter(positions), quorum, threshold)


@pytest.mark.slow
@pytest.mark.parametrize("quorum", [HALF, MORE_THAN_HALF, Fraction(2, 3), Fraction(1)], ids=str)
def test_under_every_offered_rule_a_ballot_of_up_to_seven_ends_early_exactly_when_it_is_decided(quorum):
    for founders in range(8):
        for positions in combinations_with_replacement(reference_count.WAYS_ON, founders):
            for threshold in MAJORITIES:
                agrees(Counter(positions), quorum, threshold)


@pytest.mark.parametrize("founders", range(6))
def test_all_entitled_in_favour_are_a_share_of_one(founders):
    for positions in combinations_with_replacement(reference_count.POSITIONS, founders):
        for quorum in (Fraction(0), HALF, Fraction(1)):
            assert counted(Counter(positions), quorum, UNANIMITY) == counted(Counter(positions), quorum, Fraction(1))


def test_an_early_end_waits_for_those_who_have_voted():
    """A decided ballot stays open for a while because in most cases one changed vote could still overturn it."""
    decided = turned = 0
    for positions in combinations_with_replacement(reference_count.POSITIONS, 5):
        for threshold in THRESHOLDS:
            if reference_count.outcome(Counter(positions), HALF, threshold) != "open":
                decided += 1
                turned += reference_count.turned(Counter(positions), HALF, threshold)
    assert (decided, turned) == (1871, 1359)


ballots = st.lists(st.sampled_from(reference_count.POSITIONS), max_size=7)
quorums = st.fractions(0, 1, max_denominator=8)
thresholds = st.one_of(
    st.sampled_from([kind for kind in Majority if kind != SHARE]), st.fractions("1/8", 1, max_denominator=8)
)


@pytest.mark.slow
@settings(max_examples=400, deadline=None, derandomize=True, suppress_health_check=list(HealthCheck))
@given(positions=ballots, quorum=quorums, threshold=thresholds)
@example(positions=["for"] * 3 + ["against"] * 3 + ["missing"], quorum=HALF, threshold=MAJORITY)
@example(positions=["for"] * 4 + ["against"] * 2 + ["recused"], quorum=Fraction(1), threshold=TWO_THIRDS)
@example(positions=["missing"] * 7, quorum=Fraction(0), threshold=UNANIMITY)
def test_a_ballot_of_up_to_seven_is_decided_exactly_when_no_completion_changes_it(positions, quorum, threshold):
    agrees(Counter(positions), quorum, threshold)


@pytest.mark.slow
@settings(max_examples=150, deadline=None, derandomize=True, suppress_health_check=list(HealthCheck))
@given(positions=ballots, quorum=quorums, threshold=thresholds, data=st.data())
def test_what_is_decided_stays_decided_and_what_is_open_can_be_turned(positions, quorum, threshold, data):
    """As the remaining founders vote, a decided ballot keeps its outcome. An open one can end in two ways."""
    before = counted(Counter(positions), quorum, threshold)
    ends = set()
    for _game in range(2):
        played = [
            data.draw(st.sampled_from(reference_count.WAYS_ON))
            if position in reference_count.OPEN_POSITIONS
            else position
            for position in positions
        ]
        ends.add(counted(Counter(played), quorum, threshold).if_closed_now)
    if before.outcome != Result.OPEN:
        assert ends == {before.outcome}
        assert before.if_closed_now == before.outcome
    else:
        settled = Counter(position for position in positions if position not in reference_count.OPEN_POSITIONS)
        all_ends = {
            counted(settled + Counter(dict(way)), quorum, threshold).if_closed_now
            for way in reference_count.completions(len(positions) - settled.total())
        }
        assert ends <= all_ends
        assert len(all_ends) > 1


@settings(max_examples=150, deadline=None, derandomize=True, suppress_health_check=list(HealthCheck))
@given(positions=ballots, quorum=quorums, threshold=thresholds)
def test_the_counts_add_up(positions, quorum, threshold):
    found = counted(Counter(positions), quorum, threshold)
    assert found.entitled == len(positions) - positions.count("recused") - positions.count("recorded recused")
    assert found.voted + found.missing == found.entitled
    assert found.missing == positions.count("missing")
    assert found.for_ == positions.count("for") + positions.count("recorded for")
    assert Fraction(found.needed) >= found.entitled * quorum
    assert found.needed == 1 or Fraction(found.needed - 1) < found.entitled * quorum
