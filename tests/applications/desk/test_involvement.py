"""Tests of how votes count as a member's activity."""

import pytest
from django.utils import timezone

from applications.workflow import voting
from members.desk.involvement import last_activity_time_expression
from members.models import Member
from tests.support import factories
from tests.support.clock import in_days
from tests.support.desk_pages import overview_url

pytestmark = pytest.mark.django_db


def last_day(member: Member):
    moment = Member.objects.values_list(last_activity_time_expression(), flat=True).get(pk=member.pk)
    return moment and timezone.localdate(moment)


def test_a_vote_counts_on_its_own_day_and_a_recusal_or_a_disowned_vote_does_not(
    applicant, coordinator, founders, clock
):
    application = factories.voting(applicant, coordinator)
    on_paper, in_portal, recused_on_paper, recused, disowning = founders
    clock.move(days=3)
    choices = {on_paper: "for", recused_on_paper: "recused", disowning: "against"}
    voting.record_votes(application, coordinator, choices, in_days(-2), "Protokolas Nr. 1")
    voting.object_to_vote(application, disowning.voter, "Nebalsavome.")
    voting.cast_vote(application, in_portal.voter, "abstain")
    voting.recuse(application, recused.voter, "competitor", "")
    assert [last_day(founder) for founder in founders] == [in_days(-2), in_days(0), None, None, None]


def test_the_timeline_names_neither_the_subject_nor_the_choice(desk, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator)
    voting.cast_vote(application, founders[0].voter, "against", "Netinka.")
    page = desk.get(overview_url(founders[0]), {"show": "votes"})
    [entry] = page.context["timeline"].entries
    assert (entry.what, entry.subject, entry.url, entry.who, entry.text) == ("Balsavo", "", "", "", "")
    assert application.name not in page.text
