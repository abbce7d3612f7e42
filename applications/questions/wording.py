"""Sentences about a written vote that its pages, emails and minutes share."""

from django.utils.translation import gettext as _

from applications.counting import Majority, fewest_votes_in_favour
from applications.models import DecisionRule, Question


def describe_what_it_takes(rule: DecisionRule, entitled: int) -> list[str]:
    """Say in numbers what a decision needs when `entitled` organisations may vote: the quorum and the majority."""
    numbers = {
        "entitled": entitled,
        "needed": rule.votes_for_quorum(entitled),
        "of_all": fewest_votes_in_favour(entitled, rule.threshold),
    }
    quorum = _quorum_sentence(rule) % numbers
    majority = _majority_sentence(rule) % numbers
    if rule.threshold == Majority.UNANIMITY:
        # The quorum then decides only how a vote fails, so it must not read as the number to reach.
        return [majority, quorum]
    return [quorum, majority]


def _quorum_sentence(rule: DecisionRule) -> str:
    if not rule.quorum:
        return _("No quorum is needed: the vote is valid if any of the %(entitled)d takes part.")
    if rule.threshold == Majority.UNANIMITY:
        return _("If fewer than %(needed)d of %(entitled)d take part, the vote counts as not held.")
    return _("At least %(needed)d of %(entitled)d must take part; an abstention counts as taking part.")


def _majority_sentence(rule: DecisionRule) -> str:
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
    return majorities[rule.threshold]


def describe_outcome(question: Question) -> str:
    """Say plainly how the vote has ended, as a heading without a full stop. Return an empty string until it has."""
    outcomes: dict[str, str] = {
        Question.Status.APPROVED: _("The decision passed"),
        Question.Status.REJECTED: _("The decision did not pass"),
        Question.Status.LAPSED: _("The decision did not pass, because too few took part"),
        Question.Status.CANCELLED: _("The vote was cancelled"),
    }
    return outcomes.get(question.status, "")
