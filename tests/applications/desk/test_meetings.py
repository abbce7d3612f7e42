"""Tests of the pages that turn meetings on, record one, add its minutes and take a record back."""

from copy import deepcopy
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse, reverse_lazy
from django.utils import timezone

from applications.models import Application, DecisionRule, Meeting, MeetingScan
from applications.workflow import admission, balloting, closing, joining
from applications.workflow.meetings import take_back_record
from cluster_portal.mail.models import OutgoingMail
from tests.support import factories
from tests.support.applications import meetings
from tests.support.applications.desk import url, votes_form_data
from tests.support.applications.verbs import steps
from tests.support.forms import filled_in
from tests.support.uploads import PDF

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
PAGE = reverse_lazy("admin:applications_application_meeting")


@pytest.fixture(scope="module", autouse=True)
def submitted(cast, module_rows):
    with module_rows():
        return [factories.submitted(cast.applicant, name=name) for name in ("Alfa", "Beta", "Gama")]


@pytest.fixture
def three(submitted):
    meetings.adopt("both")
    return deepcopy(submitted)


def preview(desk, three, **changed):
    """Return the preview of a meeting that approved the first application and rejected the second."""
    typed = {
        "day": timezone.localdate(),
        "number": "Protokolas Nr. 4",
        "scan": SimpleUploadedFile("posedis.pdf", PDF),
        f"outcome_{three[0].pk}": "approved",
        f"outcome_{three[1].pk}": "rejected",
    }
    return desk.post(PAGE, typed | changed)


def statuses():
    return list(Application.objects.order_by("pk").values_list("status", flat=True))


def test_the_rule_needs_the_body_and_tells_the_voters(desk, founders):
    address = reverse("admin:applications_decisionrule_add")
    typed = filled_in(desk.get(address)) | {"way": "meetings"}
    unnamed = typed | {"body_lt": "", "body_en": ""}
    assert set(desk.post(address, unnamed).context["form"].errors) == {"body_lt", "body_en"}
    desk.post(address, filled_in(desk.post(address, typed | {"body_lt": "Taryba", "body_en": "Council"})))
    email = OutgoingMail.objects.get(kind="rule_changed", to=founders[0].voter.email)
    assert "sprendžia Taryba." in email.content.text
    assert "14 d" not in email.content.text
    rule = DecisionRule.current()
    assert (rule.way, rule.body_en) == ("meetings", "Council")


def test_without_meetings_none_is_offered_or_recorded(desk, three):
    typed = filled_in(preview(desk, three))
    meetings.adopt("email")
    for address in (url(three[0]), reverse("admin:applications_application_open")):
        assert str(PAGE) not in desk.get(address).text
    assert desk.post(PAGE, typed).context["obstacles"]
    assert statuses() == ["submitted"] * 3


def test_a_form_that_is_sent_again_records_nothing_even_after_a_taking_back(desk, three, coordinator, founders):
    typed = filled_in(preview(desk, three))
    assert not Meeting.objects.exists()
    desk.post(PAGE, typed)
    assert desk.post(PAGE, typed).context["obstacles"][1:] == ["Alfa – pritarta", "Beta – atmesta"]
    assert statuses() == ["approved", "rejected", "submitted"]
    assert Meeting.objects.values_list("number", "scan__name").get() == ("4", "posedis.pdf")
    text = OutgoingMail.objects.get(kind="meeting_recorded", to=founders[0].voter.email).content.text
    for words in (str(coordinator), "Prezidiumas", "Alfa – pritarta", "Beta – atmesta"):
        assert words in text
    assert "Gama" not in text

    for application in three[:2]:
        take_back_record(application, coordinator)
    desk.post(PAGE, typed)
    assert statuses() == ["submitted"] * 3


@pytest.mark.parametrize("status", ["withdrawn", "voting"])
def test_an_application_that_moved_on_is_left_out_after_a_new_preview(status, desk, three, applicant, coordinator):
    typed = filled_in(preview(desk, three))
    if status == "withdrawn":
        joining.withdraw(three[0], applicant)
    else:
        balloting.open_voting(three[0], coordinator)
    page = desk.post(PAGE, typed)
    assert not Meeting.objects.exists()
    assert "Alfa – <strong>sprendimas nebus įrašytas" in page.text
    again = filled_in(page)
    assert {name for name in typed if typed[name] != again[name]} == {"previewed", "csrfmiddlewaretoken"}
    desk.post(PAGE, again)
    assert statuses() == [status, "rejected", "submitted"]


@pytest.mark.parametrize("days", [-1, 1])
def test_the_day_lies_between_the_submission_and_today(days, desk, three):
    page = preview(desk, three, day=timezone.localdate() + timedelta(days=days))
    wrong_fields = {"day"} if days > 0 else {f"outcome_{one.pk}" for one in three[:2]}
    assert set(page.context["step"].errors) == wrong_fields
    assert "previewed" not in filled_in(page)


def test_two_applications_of_one_organisation_leave_the_whole_meeting_unrecorded(desk, three):
    twin = factories.submitted(factories.person(), name="Dvynys", company_code=three[1].company_code)
    page = desk.post(PAGE, filled_in(preview(desk, three, **{f"outcome_{twin.pk}": "approved"})))
    assert page.context["obstacles"] == ["Dvynys: Jau svarstomas kitas šios organizacijos prašymas."]
    assert statuses() == ["submitted"] * 4
    assert not Meeting.objects.exists()


def test_a_forgotten_decision_joins_its_meeting(desk, three, coordinator):
    meeting = meetings.decide(three[2], coordinator).meeting
    desk.post(PAGE, filled_in(preview(desk, three, number="", scan="")))
    assert meeting.applications.count() == 3
    assert Meeting.objects.values_list("number", "scan__name").get() == ("4", "posedis.pdf")


def test_the_minutes_can_be_changed_after_the_admission_but_not_from_a_stale_page(desk, three, coordinator):
    application = admission.admit(meetings.decide(three[0], coordinator), coordinator)
    address = url(application, "minutes")
    typed = filled_in(desk.get(address))
    desk.post(address, typed | {"number": "NR-5", "scan": SimpleUploadedFile("pasirasytas.pdf", PDF)})
    assert desk.post(address, typed).context["step"].errors
    assert MeetingScan.objects.get().name == "pasirasytas.pdf"
    assert "protokolas Nr.\xa0NR-5" in desk.get(application.member.get_absolute_url()).text
    assert "protokolo numeris" in desk.get(reverse("admin:log")).text.lower()
    desk.post(address, filled_in(desk.get(address)) | {"remove_scan": "on"})
    assert not MeetingScan.objects.exists()


def test_one_record_is_taken_back_until_the_applicant_is_admitted_or_told(desk, three, coordinator, founders):
    alfa, beta, gama = map(meetings.decide, three, [coordinator] * 3, ["approved", "approved", "rejected"], strict=True)
    address = url(alfa, "take_back_record")
    page = desk.post(address, filled_in(desk.get(address)), follow=True)
    assert statuses() == ["submitted", "approved", "rejected"]
    assert "Įrašytas posėdžio sprendimas: pritarta" in page.text
    assert "Posėdžio sprendimo įrašas atšauktas" in page.text
    assert OutgoingMail.objects.filter(kind="record_taken_back").count() == len(founders)
    assert steps(admission.admit(beta, coordinator)) == []
    assert steps(closing.reject(gama, coordinator, "Ne.")) == []


def test_recording_votes_warns_while_the_missing_ones_can_change_the_result(desk, three, coordinator, founders):
    other_way = "rinkitės „Įrašyti posėdžio sprendimus“"
    assert other_way in desk.get(url(three[0], "open_voting")).text
    address = url(balloting.open_voting(three[0], coordinator), "record_votes")
    assert other_way in desk.get(address).text
    votes = {founders[0]: "for", founders[1]: "for", founders[2]: "against"}
    assert "Sprendimo dar nėra" in desk.post(address, votes_form_data(votes), follow=True).text
    assert "Sprendimo dar nėra" not in desk.post(address, votes_form_data({founders[3]: "for"}), follow=True).text
