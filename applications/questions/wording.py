"""Sentences about a written vote that its pages, emails and minutes share."""

from collections.abc import Sequence

from django.utils.text import capfirst
from django.utils.translation import gettext as _

from applications.counting import Majority, fewest_votes_in_favour
from applications.models import DecisionRule, Question
from applications.models.question import Decision
from applications.models.vote import cite_numbers


def describe_what_it_takes(rule: DecisionRule, entitled: int, decisions: Sequence[Decision] = ()) -> list[str]:
    """Say in numbers what a decision needs when `entitled` organisations may vote: the quorum and the majority.

    For several `decisions`, each majority is explained once, after the numbers of those that need it.
    """
    numbers = {"entitled": entitled, "needed": rule.votes_for_quorum(entitled)}
    needs_everybody = rule.threshold == Majority.UNANIMITY and not decisions
    quorum = _quorum_sentence(rule, needs_everybody) % numbers
    if decisions:
        return [quorum, *_describe_majorities(decisions, entitled)]
    majority = _describe_majority(rule.threshold, entitled)
    if needs_everybody:
        # The quorum then decides only how a vote fails, so it must not read as the number to reach.
        return [majority, quorum]
    return [quorum, majority]


def _quorum_sentence(rule: DecisionRule, needs_everybody: bool) -> str:
    if not rule.quorum:
        return _("No quorum is needed: the vote is valid if any of the %(entitled)d takes part.")
    if needs_everybody:
        return _("If fewer than %(needed)d of %(entitled)d take part, the vote counts as not held.")
    return _("At least %(needed)d of %(entitled)d must take part; an abstention counts as taking part.")


def _describe_majorities(decisions: Sequence[Decision], entitled: int) -> list[str]:
    majorities = [decision["majority"] for decision in decisions]
    sentences = []
    for majority in dict.fromkeys(majorities):
        sentence = _describe_majority(majority, entitled)
        sentences.append(f"{capfirst(cite_numbers(majority, majorities))}: {sentence[0].lower()}{sentence[1:]}")
    return sentences


def _describe_majority(majority: str, entitled: int) -> str:
    majorities: dict[str, str] = {
        Majority.SIMPLE_MAJORITY: _("The decision passes with more votes in favour than against, and fails on a tie."),
        Majority.TWO_THIRDS_TAKING_PART: _(
            "The decision passes if at least two thirds of those who take part vote for it."
        ),
        Majority.MORE_THAN_HALF: _(
            "The decision passes if more than half of all vote for it: at least %(of_all)d of %(entitled)d."
        ),
        Majority.UNANIMITY: _("The decision passes only if all vote for it: %(of_all)d of %(entitled)d."),
    }
    return majorities[majority] % {"entitled": entitled, "of_all": fewest_votes_in_favour(entitled, majority)}


def describe_outcome(question: Question) -> str:
    """Say plainly how the vote has ended, as a heading without a full stop. Return an empty string until it has."""
    if question.decisions and question.status in (Question.Status.APPROVED, Question.Status.REJECTED):
        numbers = {"passed": question.passed_count, "total": len(question.decisions)}
        return _("%(passed)d of %(total)d decisions passed") % numbers
    if question.decisions and question.status == Question.Status.LAPSED:
        return _("There was no quorum, so nothing was decided")
    outcomes: dict[str, str] = {
        Question.Status.APPROVED: _("The decision passed"),
        Question.Status.REJECTED: _("The decision did not pass"),
        Question.Status.LAPSED: _("The decision did not pass, because too few took part"),
        Question.Status.CANCELLED: _("The vote was cancelled"),
    }
    return outcomes.get(question.status, "")
