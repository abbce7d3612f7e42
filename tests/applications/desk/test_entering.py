"""Tests of an application that came as a letter, and of the list of open applications."""

from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone

from applications.desk.log import history_entries
from applications.models import Application, Status
from applications.permissions import may_see_attachments
from applications.submitted_copy import render_revision_pdf
from applications.workflow import admission, balloting, closing, joining, voting
from applications.workflow.minutes import word_content
from cluster_portal.mail.models import OutgoingMail
from members.models import Area, Member, User
from tests.support import factories
from tests.support.applications.desk import url
from tests.support.applications.own_questions import ask, save_section
from tests.support.applications.terms import pdf, take
from tests.support.applications.verbs import record, steps
from tests.support.forms import filled_in
from tests.support.members.accounts import by_code
from tests.support.pdf import text as pdf_text

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
ENTER = "/admin/applications/application/enter/"
OPEN = "/admin/applications/application/open/"
ONA = "ona@prekyba.example"


def letter(**changes):
    return {
        "received_on": timezone.localdate() - timedelta(days=3),
        "document": SimpleUploadedFile("raštas.pdf", b"%PDF-1.4 %%EOF"),
        "name": 'UAB "Prekyba"',
        "kind": "company",
        "contact_name": "Ona Smilgytė",
        "contact_email": ONA,
        "language": "en",
        "previewed": ONA,
        **changes,
    }


def approve(application, coordinator, founders):
    balloting.open_voting(application, coordinator)
    for founder in founders[:3]:
        voting.cast_vote(application, founder.voter, "for")


def test_a_letter_becomes_a_submitted_application_of_its_contact_person(desk, coordinator):
    desk.post(ENTER, letter(address="Liepų al. 7-12"))
    entered = Application.objects.get(status=Status.SUBMITTED)
    assert (entered.name, entered.legal_name, entered.applicant.email) == ("Prekyba", "UAB „Prekyba“", ONA)
    assert timezone.localdate(entered.submitted_at) == timezone.localdate() - timedelta(days=3)
    assert [entry.who for entry in history_entries(entered)] == [coordinator]
    assert entered.revisions.get().files[0].startswith("raštas.pdf")
    receipt = OutgoingMail.objects.get(topic=entered.topic)
    assert (receipt.to, receipt.language) == (ONA, "en")
    assert "Address: Liepų al. 7-12" in receipt.text
    assert "Contact person" not in receipt.text
    assert "įvedė koordinatorius" in by_code(ONA).get(reverse("applications:copy", args=[entered.pk, 1])).text


@pytest.mark.parametrize("previewed", ["", "kita@prekyba.example"])
def test_nothing_is_saved_until_the_preview_has_shown_the_address(desk, previewed):
    page = desk.post(ENTER, letter(previewed=previewed))
    assert f"<strong>{ONA}</strong>" in page.text
    assert not User.objects.filter(email=ONA).exists()
    desk.post(ENTER, filled_in(page, "previewed"))
    assert Application.objects.get().attachments.get().name == "raštas.pdf"


def test_mistakes_are_named_at_their_fields(desk):
    member = factories.member(company_code=factories.company_code(5))
    mistakes = {
        "received_on": timezone.localdate() + timedelta(days=2),
        "document": "",
        "name": "x" * 121,
        "contact_name": "x" * 121,
        "contact_email": "ona",
        "company_code": member.company_code,
    }
    assert set(desk.post(ENTER, letter(**mistakes)).context["step"].errors) == set(mistakes)


def test_a_page_that_is_chosen_after_the_preview_joins_the_first(desk):
    second = SimpleUploadedFile("priedas.pdf", b"%PDF-1.5 %%EOF")
    desk.post(ENTER, filled_in(desk.post(ENTER, letter(previewed="")), "previewed") | {"document": second})
    assert [file.name for file in Application.objects.get().attachments.all()] == ["raštas.pdf", "priedas.pdf"]


def test_closing_a_mistake_takes_the_letter_away_from_that_mailbox(desk, coordinator):
    desk.post(ENTER, letter())
    entered = Application.objects.get()
    assert may_see_attachments(entered.applicant, entered)
    closed = closing.close(entered, coordinator, "mistake")
    assert [may_see_attachments(user, closed) for user in (entered.applicant, coordinator)] == [False, True]
    assert OutgoingMail.objects.get(kind="application_entered").recalled


def test_a_corrected_address_gets_the_application_its_receipt_and_the_question(desk, coordinator):
    desk.post(ENTER, letter())
    entered = joining.request_information(Application.objects.get(), coordinator, "Ką gaminate?")
    path = reverse("admin:members_user_change", args=[entered.applicant_id])
    desk.post(path, filled_in(desk.get(path), "email") | {"email": "tikra@example.org"})
    assert Application.objects.get().addresses == {"tikra@example.org"}
    assert set(OutgoingMail.objects.filter(topic=entered.topic, recalled=False).values_list("to", "kind")) == {
        ("tikra@example.org", "application_entered"),
        ("tikra@example.org", "information_requested"),
    }


def test_the_preview_warns_if_nothing_says_what_the_firm_does(desk):
    pages = [
        desk.post(ENTER, letter(previewed="", **more)) for more in ({}, {"offers": "stalai"}, {"summary_lt": "A."})
    ]
    assert ["ką organizacija veikia" in page.text for page in pages] == [True, False, False]


def test_a_letter_is_asked_no_questions_and_its_copy_is_no_request(desk):
    ask("tick")
    assert "Laikysimės" in desk.post(ENTER, letter(previewed="")).text
    desk.post(ENTER, letter(offers="stalai"))
    text = pdf_text(render_revision_pdf(Application.objects.get().revisions.get(), "lt").content)
    assert [word in text for word in ("stalai", "Laikysimės", "Prašome priimti")] == [True, False, False]


def test_a_correction_is_recorded_as_a_new_copy_and_emails_nobody(desk, coordinator):
    desk.post(ENTER, letter())
    entered = joining.request_information(Application.objects.get(), coordinator, "Ką gaminate?")
    joining.record_answer(entered, coordinator, "Stalus.")
    emails = OutgoingMail.objects.count()
    day = timezone.localdate() - timedelta(days=9)
    wrong_file = entered.attachments.get().pk
    take(desk, entered, "correct", name="Gamyba", offers="stalai", received_on=day, removed=wrong_file, document=pdf())
    assert (entered.name, entered.offers, entered.attachments.get().name) == ("Gamyba", ["stalai"], "pasirašyta.pdf")
    assert {timezone.localdate(entered.submitted_at), timezone.localdate(entered.consented_at)} == {day}
    copies = [(copy.answers["name"], copy.answer) for copy in entered.revisions.all()]
    assert copies == [("Prekyba", ""), ("Prekyba", "Stalus."), ("Gamyba", "")]
    assert history_entries(entered)[-1].what == "Įvesti duomenys pataisyti"
    assert OutgoingMail.objects.count() == emails


def test_a_correction_must_leave_a_letter_and_does_not_silently_undo_another(desk):
    desk.post(ENTER, letter())
    entered = Application.objects.get()
    opened_before = filled_in(desk.get(url(entered, "correct")), "seen")
    refused = take(desk, entered, "correct", name="", received_on="", removed=entered.attachments.get().pk)
    assert set(refused.context["step"].errors) == {"name", "received_on", "document"}
    take(desk, entered, "correct", name="Gamyba")
    assert desk.post(url(entered, "correct"), opened_before).context["step"].non_field_errors()


def test_a_day_in_another_year_is_in_the_copy_and_the_desk_hears_of_the_new_number(desk):
    desk.post(ENTER, letter())
    entered = Application.objects.get()
    assert f"yra P-2020-{entered.pk}" in desk.get(take(desk, entered, "correct", received_on="2020-03-09").url).text
    assert "9 March 2020" in pdf_text(render_revision_pdf(entered.revisions.last(), "en").content)


def test_a_correction_waits_while_the_applicant_has_unsent_changes(desk, coordinator):
    desk.post(ENTER, letter())
    entered = joining.request_information(Application.objects.get(), coordinator, "Kur esate?")
    assert "correct" in steps(entered)
    save_section(entered, "organisation", {"address": "Sodų g. 1"})
    assert "correct" not in steps(entered)


def test_only_a_letter_can_be_corrected_and_only_before_the_vote(desk, applicant, coordinator, founders):
    desk.post(ENTER, letter())
    entered = Application.objects.get()
    cases = [entered, balloting.open_voting(entered, coordinator), factories.submitted(applicant)]
    assert ["correct" in steps(application) for application in cases] == [True, False, False]


def test_a_second_press_enters_nothing(desk):
    desk.post(ENTER, letter())
    assert desk.post(ENTER, letter()).context["obstacles"]
    assert Application.objects.count() == 1


def test_an_existing_account_keeps_its_language_and_its_draft(desk, applicant):
    factories.application(applicant)
    desk.post(ENTER, letter(contact_email=applicant.email, previewed=applicant.email))
    applicant.refresh_from_db()
    assert applicant.language == "lt"
    assert sorted(applicant.applications.values_list("status", flat=True)) == ["draft", "submitted"]


def test_answers_and_changes_do_not_fail_for_what_the_letter_lacked(desk, coordinator):
    desk.post(ENTER, letter())
    entered = joining.request_information(Application.objects.get(), coordinator, "Ką gaminate?")
    joining.record_answer(entered, coordinator, "Stalus.")
    joining.request_information(entered, coordinator, "Kokius?")
    desk.force_login(entered.applicant)
    for section in ("code", "organisation", "activity", "contact"):
        path = reverse("applications:section", args=[entered.pk, section])
        assert desk.post(path, filled_in(desk.get(path), "seen")).status_code == 302
    assert joining.resubmit(entered, entered.applicant, "Ąžuolinius.").status == Status.SUBMITTED


def test_the_minutes_give_a_letter_no_time_of_day(desk, coordinator, founders):
    desk.post(ENTER, letter())
    entered = Application.objects.get()
    approve(entered, coordinator, founders)
    _label, submitted = word_content(entered.minutes.get())["sections"][0]["facts"][-1]
    assert submitted.endswith("d.")


def test_a_member_that_returns_by_letter_keeps_what_no_letter_has(desk, coordinator, founders):
    code = factories.company_code(5)
    former = factories.member(company_code=code, offers=["stalai"], address="Sena g. 1", status=Member.Status.FORMER)
    former.areas.add(Area.objects.first())
    desk.post(ENTER, letter(company_code=code))
    approve(Application.objects.get(), coordinator, founders)
    member = admission.admit(Application.objects.get(), coordinator).member
    assert (member, member.offers, member.areas.count(), member.address) == (former, ["stalai"], 1, "")


def statuses_by_group(desk):
    groups = desk.get(OPEN).context["groups"]
    return {heading: [Application.objects.get(pk=row.key).status for row in rows] for heading, rows in groups}


def test_each_open_application_is_listed_once_under_those_it_waits_for(desk, applicant, coordinator, founders):
    assert "Nagrinėjamų prašymų nėra" in desk.get(OPEN).text
    for status in Status.values:
        factories.in_status(status, applicant, coordinator, founders)
    assert list(statuses_by_group(desk).values()) == [
        ["approved", "submitted", "lapsed", "rejected"],
        ["voting"],
        ["information_requested"],
    ]


def test_a_vote_that_can_be_closed_waits_only_for_the_coordinator(desk, clock, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator)
    for founder in founders:
        record(application, coordinator, founder)
    clock.move(days=3)
    desk.force_login(coordinator)
    assert statuses_by_group(desk) == {"Laukia Jūsų": ["voting"]}
