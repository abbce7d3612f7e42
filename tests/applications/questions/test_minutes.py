"""Tests of what the minutes on a question state."""

import hashlib
import re

import pytest
from django.utils import timezone

from applications.minutes_text import build_minutes_text
from applications.workflow import voting
from tests.support.applications.questions import closed, opened, pdf

pytestmark = pytest.mark.django_db


def read_minutes(question):
    """Close the vote, and return the English text of its minutes with the sections by their headings."""
    words = build_minutes_text(closed(question).minutes.get(), "en")
    return words | {section["heading"]: section for section in words["sections"]}


def record(question, coordinator, choices):
    voting.record_votes(question, coordinator, choices, timezone.localdate(), "Raštas Nr. 1")


def test_the_minutes_state_what_was_decided_by_whom_and_by_which_rule(coordinator, founders):
    question = opened(coordinator, text="1. Pritarti.\n\n2. #panic()", files=[pdf()], is_example=True)
    for founder, choice in zip(founders, ["for", "for", "against", "abstain"], strict=False):
        voting.cast_vote(question, founder.voter, choice)
    words = read_minutes(question)
    assert (words["subject"], words["Proposed decision"]["text"]) == (question.title, "1. Pritarti.\n\n2. #panic()")
    assert words["example"].startswith("Example")
    assert words["decision"]["sentence"] == "The decision passed."
    (file,) = words["Files of the proposed decision"]["files"]
    assert file["name"] == "Biudžetas.pdf"
    assert file["sha256"].replace("\N{ZERO WIDTH SPACE}", "") == hashlib.sha256(pdf().content.read()).hexdigest()
    assert dict(words["How the vote was held"]["facts"])["Entitled to vote"].startswith("All active members")
    assert words["Decision rule"]["sentences"][0].startswith("At least 3 of 5 must take part")
    assert words["Count"]["figures"] == ["5", "2", "1", "1", "1"]
    assert re.findall("founder|applica|recus", str(words).lower()) == []
