"""Tests that each rule counts as `reference_count.py` states it, and is described as it counts."""

import re
from collections import Counter
from fractions import Fraction
from itertools import product

import pytest
from django.utils import translation

from applications.counting import tally_votes
from applications.models import DecisionRule
from applications.models.rule import MAJORITIES, QUORUMS
from applications.questions.rules import NamedRule, build_rule
from applications.questions.wording import describe_what_it_takes
from tests.support.applications import reference_count
from tests.support.applications.questions import opened
from tests.support.clock import in_days

SIZES = (*range(1, 8), 24, 300)


def admission_rule(quorum, majority):
    rule = DecisionRule()
    rule.quorum_choice, rule.approves_by = quorum, majority
    return rule


def positions(entitled, for_, against=0, abstain=0):
    return {"for": for_, "against": against, "abstain": abstain, "missing": entitled - for_ - against - abstain}


def result(rule, votes):
    choices = [choice for choice in Counter(votes).elements() if choice != "missing"]
    options = {"share": rule.share, "quorum_is_exclusive": rule.quorum_is_exclusive}
    return tally_votes(sum(votes.values()), choices, rule.quorum, rule.threshold, **options).if_closed_now


def near_thresholds(total):
    """Return the numbers around none, half, two thirds and all of `total`. Up to seven, these are all numbers."""
    marks = (0, total // 2, 2 * total // 3, total)
    return {mark + step for mark, step in product(marks, (-1, 0, 1)) if 0 <= mark + step <= total}


def outcomes(entitled):
    """Yield every outcome of a small electorate, and those at the thresholds of a large one."""
    for voted in near_thresholds(entitled):
        for abstain in range(voted + 1) if entitled <= 7 else {0, min(1, voted), voted // 3}:
            for for_ in near_thresholds(voted - abstain) | near_thresholds(voted) | near_thresholds(entitled):
                if for_ + abstain <= voted:
                    yield positions(entitled, for_, voted - for_ - abstain, abstain)


def numbers_in(sentence):
    return [int(number) for number in re.findall(r"\d+", sentence)]


def fewest_to_take_part(entitled, quorum):
    return next(voted for voted in range(entitled + 1) if reference_count.has_quorum(voted, entitled, quorum))


def test_no_outcome_of_up_to_seven_voters_is_left_out():
    assert [len(list(outcomes(entitled))) for entitled in range(1, 8)] == [4, 10, 20, 35, 56, 84, 120]


@pytest.mark.parametrize("majority", MAJORITIES)
@pytest.mark.parametrize("choice", QUORUMS)
def test_a_rule_for_admissions_counts_as_stated(choice, majority):
    rule = admission_rule(choice, majority)
    quorum = "more_than_half" if choice == ">1/2" else Fraction(choice)
    for entitled in SIZES:
        for votes in outcomes(entitled):
            assert result(rule, votes) == reference_count.verdict(votes, quorum, majority), votes
        assert numbers_in(rule.in_words(entitled)[0]) == [fewest_to_take_part(entitled, quorum), entitled]


@pytest.mark.parametrize("majority", NamedRule.values)
@pytest.mark.parametrize("quorum", ["more_than_half", Fraction(0)], ids=str)
def test_a_named_rule_counts_as_stated_and_says_what_it_takes(quorum, majority):
    rule = build_rule(majority, in_days(14), has_quorum=bool(quorum))
    for entitled in SIZES:
        for votes in outcomes(entitled):
            assert result(rule, votes) == reference_count.verdict(votes, quorum, majority), votes
        to_be_valid, to_pass = map(numbers_in, describe_what_it_takes(rule, entitled))
        if majority == NamedRule.UNANIMITY:
            to_be_valid, to_pass = to_pass, to_be_valid
        assert to_be_valid == ([fewest_to_take_part(entitled, quorum), entitled] if quorum else [entitled])
        if majority in ("simple_majority", "two_thirds_of_cast"):
            # The votes that these need depend on the turnout, so no number is promised.
            assert to_pass == []
            continue
        for for_, verdict in ((to_pass[0], "approved"), (to_pass[0] - 1, "rejected")):
            assert reference_count.verdict(positions(entitled, for_, entitled - for_), quorum, majority) == verdict


@pytest.mark.parametrize(
    ("quorum", "majority", "votes", "expected"),
    [
        ("1/2", "simple_majority", positions(6, 3), "approved"),
        (">1/2", "simple_majority", positions(6, 3), "inquorate"),
        ("1/2", "two_thirds", positions(9, 4, 2, 3), "approved"),
        ("1/2", "two_thirds_of_cast", positions(9, 4, 2, 3), "rejected"),
        ("1/2", "51/100", positions(300, 152), "rejected"),
        ("1/2", "51/100", positions(300, 153), "approved"),
        ("1/2", "more_than_half", positions(300, 150), "rejected"),
        ("1/2", "more_than_half", positions(300, 151), "approved"),
    ],
)
def test_where_the_rules_of_an_association_differ_from_their_lookalikes(quorum, majority, votes, expected):
    assert result(admission_rule(quorum, majority), votes) == expected


@pytest.mark.parametrize(
    ("majority", "entitled", "needed", "share"),
    [
        ("more_than_half", 300, 151, "more than half"),
        ("51/100", 50, 26, "more than half"),
        ("51/100", 51, 27, "51/100"),
        ("51/100", 300, 153, "51/100"),
    ],
)
def test_a_majority_is_called_more_than_half_only_where_it_is(majority, entitled, needed, share):
    with translation.override("en"):
        sentence = admission_rule("1/2", majority).in_words(entitled)[1]
    assert sentence.endswith(f"at least {needed} of the {entitled} entitled founders vote in favour ({share} of all).")


def test_the_rule_in_the_minutes_of_an_earlier_release_keeps_its_quorum():
    stored = {"version": 1, **DecisionRule().as_data()}
    del stored["quorum_is_exclusive"]
    assert DecisionRule.from_data(stored).votes_for_quorum(6) == 3


@pytest.mark.django_db
def test_the_rule_of_a_question_never_becomes_the_rule_for_admissions(client, coordinator, founders):
    rule = DecisionRule.in_force()
    opened(coordinator, majority="unanimity")
    assert (DecisionRule.current(), DecisionRule.in_force()) == (rule, rule)
    assert rule.majority in client.get("/kaip-prisijungti/").text
