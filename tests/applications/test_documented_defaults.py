"""Tests that `docs/joining.md` states the defaults that the code has."""

import pytest
from django.conf import settings

from applications.counting import Majority
from applications.models import DecisionRule
from applications.models.ballot import TIME_TO_OBJECT_TO_RECORDED
from applications.questions.desk.forms import QuestionForm, suggest_last_day
from applications.questions.rules import build_rule
from applications.workflow.joining import DAYS_TO_ANSWER

pytestmark = pytest.mark.lint

QUORUMS = {"1/2": "At least half", ">1/2": "More than half"}
MAJORITIES = {Majority.SIMPLE_MAJORITY: "More votes in favour than against"}


def section(heading: str) -> str:
    """Return the text under a second-level heading, as one line."""
    text = (settings.BASE_DIR / "docs" / "joining.md").read_text("utf-8")
    return " ".join(text.split(f"\n## {heading}\n")[1].split("\n## ")[0].split())


def assert_states_rule(text: str, rule: DecisionRule) -> None:
    assert f"| Quorum | {QUORUMS[rule.quorum_choice]} " in text
    assert f"| Majority | {MAJORITIES[rule.threshold]}." in text
    assert f"| Voting period | {rule.voting_days} days," in text


def test_the_time_for_an_applicants_answer():
    assert f"has {DAYS_TO_ANSWER} days to answer" in section("Applying")


def test_the_rule_of_the_founders_vote():
    text = section("The founders' vote")
    rule = DecisionRule()
    assert_states_rule(text, rule)
    first, second = rule.reminder_days
    assert f"| Reminders | {first} days and {second} day before" in text
    assert f"| Early closing | {rule.objection_hours} hours after" in text
    assert f"“Close the vote” after {TIME_TO_OBJECT_TO_RECORDED.days} days" in text


def test_the_rule_of_a_written_vote(clock):
    clock.set(2026, 6, 1)
    text = section("Written votes")
    rule = build_rule(QuestionForm.base_fields["majority"].initial, suggest_last_day())
    assert_states_rule(text, rule)
    (days,) = rule.reminder_days
    assert f"| Reminder | {days} days before" in text
