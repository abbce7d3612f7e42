"""Writing, correcting and recording a vote on several decisions at the desk."""

import pytest
from django.urls import reverse

from applications.models import Question, Vote
from tests.support.applications.questions import AGENDA, marked, opened
from tests.support.clock import in_days
from tests.support.forms import filled_in

NEW = "/admin/questions/new/"
TYPED = {"decision_1": "1. Pritarti\r\n<b>planui</b>.", "decision_3": "Keisti.", "majority_3": "unanimity"}
pytestmark = pytest.mark.usefixtures("members")


def preview(desk, typed):
    return desk.post(NEW, filled_in(desk.get(NEW)) | {"title": "Susirinkimas"} | typed)


def test_the_previewed_decisions_are_opened_once_and_need_no_introduction(desk):
    page = preview(desk, TYPED | {"majority": "two_thirds_of_cast"})
    assert "Pritarti &lt;b&gt;planui" in page.text
    confirmed = filled_in(page)
    assert desk.post(NEW, confirmed).url == desk.post(NEW, confirmed).url
    assert "jis nebuvo pakeistas" in desk.post(NEW, confirmed | {"majority_3": "more_than_half"}).text
    assert Question.objects.get().decisions == [
        {"text": "Pritarti <b>planui</b>.", "majority": "two_thirds_of_cast"},
        {"text": "Keisti.", "majority": "unanimity"},
    ]


@pytest.mark.parametrize(
    ("typed", "field"),
    [({}, "text"), ({"decision_2": "Keisti."}, "decision_2"), (TYPED | {"decision_3": "a" * 501}, "decision_3")],
)
def test_too_few_or_too_long_decisions_are_refused_at_their_field(desk, typed, field):
    assert list(preview(desk, typed).context["form"].errors) == [field]


def test_a_correction_begins_with_every_decision(desk, coordinator):
    question = opened(coordinator, decisions=AGENDA)
    url = reverse("admin:question-correct", args=[question.pk])
    page = desk.post(url, filled_in(desk.get(url)) | {"reason": "Klaida.", "decision_1": ""})
    desk.post(url, filled_in(page))
    assert Question.objects.get(corrects=question).decisions == AGENDA[1:]


def test_paper_votes_are_recorded_and_corrected_with_every_answer(desk, coordinator, members):
    url = reverse("admin:question-record", args=[opened(coordinator, decisions=AGENDA).pk])
    for member, last in [(members[0], "for"), (members[1], "for"), (members[1], "abstain")]:
        typed = {"member": member.pk, "decided_on": in_days(0), "reference": "Lapas"}
        page = desk.post(url, filled_in(desk.get(url)) | typed | marked(["for", "for", "for", last]), follow=True)
    assert Vote.objects.get(founder=members[1]).answer == ["for", "for", "for", "abstain"]
    assert "3 iš 4" in page.context["forecast"]
    assert [one.number for one in page.context["decisions"] if one.result] == [4]
    assert len(page.context["figures"]) == 1
    assert page.context["vote_filters"][1].title.endswith("(1)")
