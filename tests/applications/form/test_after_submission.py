"""Tests that the desk and the voters read only what the applicant chose to send or to save."""

import pytest
from django.urls import reverse
from lxml import html

from applications.models import Application
from applications.workflow import joining
from cluster_portal.mail.models import OutgoingMail
from tests.support import factories
from tests.support.applications.desk import url
from tests.support.applications.own_questions import ask, save_section
from tests.support.applications.terms import pdf, take
from tests.support.clients import browser_of
from tests.support.forms import filled_in
from tests.support.uploads import jpeg

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
ISO = "Ar turite ISO 9001?"
DEBTS = "Ar turite mokestinių skolų?"
SUBMITTED_SUMMARY = "Gaminame tikslias detales."


@pytest.fixture
def asked(applicant, coordinator):
    return joining.request_information(factories.submitted(applicant), coordinator, ISO)


def stored(application):
    return Application.objects.get(pk=application.pk)


@pytest.mark.parametrize("edits_first", [False, True])
def test_an_answer_is_not_filed_under_a_question_that_its_page_did_not_show(asked, coordinator, edits_first):
    client = browser_of(asked.applicant)
    path = reverse("applications:answer", args=[asked.pk])
    typed = filled_in(client.get(asked.get_absolute_url()), "answer") | {"answer": "Taip"}
    joining.request_information(asked, coordinator, DEBTS)
    if edits_first:
        client.post(path, typed | {"change": "activity"})
        typed = filled_in(client.get(asked.get_absolute_url()), "answer")

    page = client.post(path, typed)
    assert stored(asked).status == "information_requested"
    assert DEBTS in page.text
    assert "Koordinatorius pakeitė klausimą" in page.text
    assert filled_in(page, "answer")["answer"].strip() == "Taip"

    client.post(path, filled_in(page, "answer") | {"answer": "Ne"})
    assert asked.revisions.values_list("question", "answer").last() == (DEBTS, "Ne")


def test_a_new_date_for_the_same_question_does_not_hold_up_the_answer(asked, coordinator):
    client = browser_of(asked.applicant)
    typed = filled_in(client.get(asked.get_absolute_url()), "answer") | {"answer": "Taip"}
    joining.request_information(asked, coordinator, ISO)
    client.post(reverse("applications:answer", args=[asked.pk]), typed)
    assert stored(asked).answer == "Taip"


@pytest.mark.parametrize("button", ["keep", "later", "back", "more", "_save"])
def test_no_part_of_an_incomplete_section_is_saved(asked, desk, button):
    save_section(asked, "activity", {"summary_lt": "Gaminame ti", "motivation": "", button: "1"})
    assert asked.summary_lt == SUBMITTED_SUMMARY
    assert asked.motivation == "Norime dirbti drauge."
    take(desk, asked, "record_answer", answer="Turi.")
    assert asked.status == "submitted"


def test_a_page_that_was_opened_as_a_draft_autosaves_nothing(asked):
    assert save_section(asked, "activity", {"summary_lt": "Gaminame ti", "keep": "1"}).status_code == 409
    assert asked.summary_lt == SUBMITTED_SUMMARY


def test_a_refused_section_keeps_what_was_typed_and_stores_no_file(asked):
    page = save_section(asked, "organisation", {"name": "Kitas", "website": "ne svetainė", "logo": jpeg("red")})
    assert filled_in(page, "name")["name"] == "Kitas"
    assert "Nieko neišsaugota" in page.text
    assert "pasirinkite jį dar kartą" in page.text
    assert asked.name != "Kitas"
    assert not asked.attachments.exists()


def test_a_sentence_for_the_announcement_is_not_saved_without_its_speaker(asked):
    page = save_section(asked, "activity", {"quotation": "Džiaugiamės."})
    assert list(page.context["form"].errors) == ["quotation_speaker"]
    assert asked.quotation == ""


def test_a_clash_with_a_colleague_saves_nothing_and_the_second_press_keeps_her_other_changes(asked):
    client = browser_of(asked.applicant)
    path = reverse("applications:section", args=[asked.pk, "contact"])
    typed = filled_in(client.get(path), "seen") | {"contact_name": "Ona", "contact_email": "ona@example.org"}
    Application.objects.update(contact_name="Rasa", contact_phone="+37061234567")

    page = client.post(path, typed)
    assert page.status_code == 409
    assert stored(asked).contact_email == asked.applicant.email

    client.post(path, filled_in(page, "seen"))
    contact = Application.objects.values_list("contact_name", "contact_email", "contact_phone").get(pk=asked.pk)
    assert contact == ("Ona", "ona@example.org", "+37061234567")


def test_a_whole_section_is_saved_with_its_documents(applicant, coordinator):
    name = ask("document", is_required=False).field_name
    asked = joining.request_information(factories.submitted(applicant), coordinator, ISO)
    assert save_section(asked, "questions", {name: pdf("ISO.pdf")}).status_code == 302
    assert asked.attachments.get().name == "ISO.pdf"


@pytest.mark.parametrize("section", ["code", "organisation", "activity", "contact", "attachments"])
def test_the_only_button_of_a_section_says_who_will_read_the_change(asked, section):
    page = html.fromstring(browser_of(asked.applicant).get(f"/prasymai/{asked.pk}/{section}/").text)
    [button] = page.xpath("//form[@class='form']//button[@type='submit']")
    assert "koordinatoriui bei sprendimą priimantiems asmenims" in button.text
    assert not page.xpath("//form[@data-keeps]")


def test_the_coordinator_sees_the_question_whose_answer_she_records(asked, desk):
    assert ISO in desk.get(url(asked, "record_answer")).text


def test_the_desk_is_told_what_an_incomplete_application_lacks(asked, desk):
    Application.objects.update(motivation="")
    page = desk.post(url(asked, "record_answer"), {"answer": "Turi."})
    assert str(joining.PROMPTS["motivation"]) in page.text


def test_only_an_unanswered_question_is_offered_to_be_asked_again(asked, desk, coordinator):
    joining.request_information(asked, coordinator, ISO, section="activity")
    form = filled_in(desk.get(url(asked, "request_information")), "question")
    assert (form["question"].strip(), form["section"]) == (ISO, "activity")
    joining.resubmit(asked, asked.applicant, "Taip")
    form = filled_in(desk.get(url(asked, "request_information")), "question")
    assert (form["question"].strip(), form["section"]) == ("", "")


def test_the_contact_person_gets_what_the_hint_promises(applicant, coordinator):
    draft = factories.application(applicant, contact_email="ona@example.org")
    hint = browser_of(applicant).get(f"/en/applications/{draft.pk}/contact/").text
    assert "The coordinator’s questions and the decision go there too." in hint
    joining.request_information(joining.submit(draft, applicant), coordinator, ISO)
    assert list(OutgoingMail.objects.filter(to="ona@example.org").values_list("kind", flat=True)) == [
        "information_requested"
    ]
