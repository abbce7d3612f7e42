"""The steps on an open written vote."""

from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from applications.models import Ballot, Vote
from applications.questions.desk.urls import STEPS
from applications.workflow.voting import cast_vote
from members.models import Member
from tests.support.applications.questions import reach_deadline
from tests.support.clock import in_days
from tests.support.forms import filled_in


def open_step(desk, question, name):
    """Open a step's page, and return a function that submits it."""
    url = reverse(f"admin:question-{name}", args=[question.pk])
    shown = filled_in(desk.get(url))
    return lambda **typed: desk.post(url, shown | typed, follow=True)


def paper(member, **changes):
    return {"member": member.pk, "choice": "for", "decided_on": in_days(0), "reference": "Biuletenis", **changes}


def test_nothing_is_preselected_and_namesakes_differ(desk, question):
    Member.objects.update(name="Alfa", company_code="")
    step = open_step(desk, question, "record")().context["step"]
    assert set(step.errors) == {"member", "choice", "decided_on", "reference"}
    assert len({label for pk, label in step.fields["member"].choices if pk}) == 3


def test_a_scan_survives_an_error_and_belongs_to_one_member(desk, question, members):
    submit = open_step(desk, question, "record")
    scan = SimpleUploadedFile("balsas.pdf", b"%PDF-1.4\n%%EOF")
    refused = submit(**paper(members[0], scan=scan, decided_on=in_days(-1)))
    assert list(refused.context["step"].errors) == ["decided_on"]
    submit(**filled_in(refused) | {"decided_on": in_days(0)})
    overview = open_step(desk, question, "record")(**paper(members[1]))
    first, second = Vote.objects.all()
    assert (first.scan.name, second.scan) == ("balsas.pdf", None)
    assert reverse("ballots:scan", args=[first.scan_id]) in overview.text


def test_a_stale_page_overwrites_neither_a_members_vote_nor_a_colleagues_record(desk, question, members):
    submit = open_step(desk, question, "record")
    cast_vote(question, members[0].owner, "against")
    assert list(submit(**paper(members[0])).context["step"].errors) == ["member"]
    submit(**paper(members[1], choice="abstain"))
    submit(**paper(members[1]))
    assert [vote.choice for vote in Vote.objects.all()] == ["against", "abstain"]


def test_a_paper_vote_is_removed(desk, question, members):
    open_step(desk, question, "record")(**paper(members[0]))
    submit = open_step(desk, question, "remove-vote")
    assert "balsas „už“ nebegalioja" in submit(member=members[0].pk).text
    assert Vote.objects.count() == 0
    assert len(submit(member=members[0].pk).context["obstacles"]) == 1


def test_a_vote_is_extended_to_a_later_day_once(desk, question):
    submit = open_step(desk, question, "extend")
    for days in (14, 105):
        assert list(submit(last_day=in_days(days), reason="Šventės").context["step"].errors) == ["last_day"]
    for _press in range(2):
        submit(last_day=in_days(20), reason="Šventės")
    assert Ballot.objects.get().last_day == in_days(20)


def test_a_vote_is_cancelled_with_a_reason(desk, question):
    page = open_step(desk, question, "cancel")(reason="Klaida sąmatoje")
    assert page.context["outcome"] == "Balsavimas atšauktas"
    assert "Klaida sąmatoje" in page.text


def test_no_step_is_offered_or_taken_after_the_deadline(desk, question):
    reach_deadline(question)
    overview = desk.get(reverse("admin:question", args=[question.pk])).text
    for name in STEPS:
        url = reverse(f"admin:question-{name}", args=[question.pk])
        assert url not in overview
        assert len(desk.post(url, {"reason": "Vėlu"}).context["obstacles"]) == 1
