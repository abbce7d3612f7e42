"""Tests of what the coordinator is told shortly before a written vote ends."""

import pytest

from applications import tasks
from applications.questions.workflow import cancel_question
from applications.workflow.balloting import extend_voting
from applications.workflow.voting import cast_vote
from cluster_portal.mail.models import OutgoingMail
from tests.support.applications.questions import member_with_owner, opened
from tests.support.clock import in_days
from tests.support.desk_pages import waits

pytestmark = pytest.mark.django_db


def turnout_emails():
    tasks.remind_voters()
    return list(OutgoingMail.objects.filter(kind="turnout").order_by("pk"))


def test_one_email_covers_the_questions_of_a_day_and_an_extension_brings_another(coordinator, clock):
    clock.set(2040, 3, 1, 12)
    member = member_with_owner()
    report, budget, fees = (opened(coordinator, title=title, last_day=in_days(9)) for title in "ABC")
    opened(coordinator, title="D", last_day=in_days(20))
    cast_vote(report, member.owner, "for")
    clock.set(2040, 3, 8, 8)
    assert turnout_emails() == []
    clock.set(2040, 3, 8, 9)
    [email] = turnout_emails()
    assert email.to == coordinator.email
    for words in ("„A“: balsavo 1 iš 1, kvorumas yra.", "„B“: balsavo 0 iš 1, o kvorumui reikia 1.", "„C“"):
        assert words in email.content.text
    assert "„D“" not in email.content.text

    cancel_question(fees, coordinator, "Klaida")
    extend_voting(budget, coordinator, 5, "Atostogos")
    assert turnout_emails() == [email]
    clock.set(2040, 3, 13, 9)
    assert "„B“" in turnout_emails()[1].content.text


def test_a_short_vote_has_its_email_on_the_next_morning(coordinator, clock):
    clock.set(2040, 3, 1, 12)
    member_with_owner()
    opened(coordinator, last_day=in_days(2))
    assert turnout_emails() == []
    clock.set(2040, 3, 2, 9)
    assert len(turnout_emails()) == 1


def test_the_desk_asks_for_paper_votes_in_the_last_days_while_any_vote_is_missing(desk, coordinator, clock):
    member = member_with_owner()
    opened(coordinator, title="Later", last_day=in_days(4))
    opened(coordinator, title="Soon", last_day=in_days(1))
    cast_vote(opened(coordinator, title="Complete", last_day=in_days(1)), member.owner, "for")
    assert waits(desk)["questions-ending"] == ["Soon"]
