"""Tests of the status page: the reference number, copies of submissions, and changes after a question."""

from io import BytesIO
from typing import Any

import pytest
from django.core import signing
from django.db import DatabaseError, transaction
from django.urls import reverse
from django.utils import timezone
from pypdf import PdfReader

from applications.desk import applicant_checks
from applications.form.forms import ACCESS_SALT
from applications.models import Application, Attachment, Revision
from applications.models.revision import answered_questions
from applications.workflow import balloting, closing, joining
from cluster_portal.base.required import require_not_none
from cluster_portal.identity.current import clear_cached_identity
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail
from members.models import Area
from tests.support import factories
from tests.support.clients import log_in
from tests.support.markup import markup

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]


@pytest.fixture
def clarified(applicant, coordinator):
    """Create an application whose summary, areas and files changed in answer to the coordinator's question."""
    application = factories.submitted(applicant, summary_lt="Gaminame tikslias detales.", name="Alfa")
    joining.request_information(application, coordinator, "Kam skirtos detalės?", section="activity")
    application.refresh_from_db()
    application.summary_lt = "Gaminame tikslias detales laivams."
    application.save()
    application.areas.set(Area.objects.all()[:1])
    Attachment.objects.create(application=application, name="planas.pdf", content_type="application/pdf", size=4)
    return joining.resubmit(application, applicant, "Laivams.")


def test_what_was_submitted_stays_as_it_was(clarified):
    first, second = clarified.revisions.all()
    assert (first.number, first.question, first.answer, first.files) == (1, "", "", [])
    assert first.answers["summary_lt"] == "Gaminame tikslias detales."
    assert (second.question, second.section, second.answer) == ("Kam skirtos detalės?", "activity", "Laivams.")
    changes: list[dict[str, Any]] = [
        {"answer": "Kita."},
        {"answers": {**second.answers, "name": "Kita"}},
        {"files": ["Kitas.pdf"]},
    ]
    for change in changes:
        with pytest.raises(DatabaseError), transaction.atomic():
            Revision.objects.filter(pk=second.pk).update(**change)


def test_a_difference_is_only_what_changed(clarified, django_assert_num_queries):
    with django_assert_num_queries(3):
        ((revision, changes),) = answered_questions(clarified)
        found = {change.label: change.word_diff for change in changes}
    assert revision.number == 2
    assert found.keys() == {"Santrauka (lietuviškai)", "Interesai klasteryje", "Priedai"}
    summary = found["Santrauka (lietuviškai)"]
    assert summary["old"] == [("Gaminame tikslias ", False), ("detales. ", True)]
    assert summary["new"] == [("Gaminame tikslias ", False), ("detales laivams. ", True)]
    assert found["Priedai"]["old"] == []


def test_the_coordinator_and_the_founders_see_it(client, clarified, coordinator, founders):
    marked = "<ins>detales laivams. </ins>"
    log_in(client, coordinator)
    assert marked in markup(client.get(reverse("admin:applications_application_overview", args=[clarified.pk])))
    balloting.open_voting(clarified, coordinator)
    log_in(client, founders[0].voter)
    page = markup(client.get(reverse("ballots:detail", args=[clarified.pk])))
    assert (marked in page, "Kam skirtos detalės?" in page, "Laivams." in page) == (True, True, True)


def test_the_question_stands_in_its_section(client, applicant, coordinator):
    application = factories.submitted(applicant)
    joining.request_information(application, coordinator, "Kam skirtos detalės?", section="activity")
    log_in(client, applicant)
    sections = ["code", "organisation", "activity", "contact"]
    pages = [reverse("applications:section", args=[application.pk, name]) for name in sections]
    pages.append(reverse("applications:attachments", args=[application.pk]))
    asked = ["Kam skirtos detalės?" in client.get(page).content.decode() for page in pages]
    assert asked == [False, False, True, False, False]
    joining.request_information(application, coordinator, "Kodėl dabar?", section="motivation")
    why = client.get(reverse("applications:section", args=[application.pk, "motivation"]), follow=True)
    assert (why.redirect_chain, "Kodėl dabar?" in why.content.decode()) == ([(pages[2], 302)], True)
    joining.request_information(application, coordinator, "Kam skirtos detalės?")
    assert all("Kam skirtos detalės?" in client.get(page).content.decode() for page in pages)


def test_the_browser_asks_before_a_text_to_somebody_is_left_unsent(client, applicant, coordinator):
    application = factories.submitted(applicant)
    joining.request_information(application, coordinator, "Kam skirtos detalės?")
    log_in(client, applicant)
    code = factories.member("Alfa", company_code="301844044").company_code
    known_code = signing.Signer(salt=ACCESS_SALT).sign(code)
    for path, typed in (
        (reverse("members:write", args=["alfa"]), {}),
        (reverse("applications:ask", args=[application.pk]), {}),
        (reverse("applications:answer", args=[application.pk]), {}),
        (reverse("applications:access") + f"?code={known_code}", {"message": "a" * 1001}),
    ):
        for page, asks in (
            (client.get(path, follow=True), "data-asks>"),
            (client.post(path, typed), 'data-asks="changed">'),  # Rejected input still counts as unsaved.
        ):
            form = markup(page).split("<textarea")[0].rsplit("<form", 1)[1]
            assert asks in form, path


def test_a_copy_to_read_and_to_keep(client, clarified, applicant):
    log_in(client, applicant)
    status = markup(client.get(clarified.get_absolute_url()))
    for number, summary in ((1, "Gaminame tikslias detales."), (2, "Gaminame tikslias detales laivams.")):
        page = reverse("applications:copy", args=[clarified.pk, number])
        assert page in status
        assert f">{summary}<" in markup(client.get(page))
        assert client.get(f"{page}pdf/").content.startswith(b"%PDF")
    assert client.get(reverse("applications:copy", args=[clarified.pk, 3])).status_code == 404


def test_the_confirmation_brings_the_copy_for_archives_and_screen_readers(applicant):
    application = factories.submitted(applicant, motivation="Norime augti 🚀\n\n漢")
    mail = OutgoingMail.objects.get(to=applicant.email, key__contains=":application_submitted:")
    content = require_not_none(mail.content)
    assert content.file_name == f"{application.reference}.pdf"
    copy = bytes(require_not_none(content.file))
    assert [standard for standard in (b"pdfaid:part", b"pdfuaid:part") if standard not in copy] == []
    assert "Norime augti 🚀\n□" in PdfReader(BytesIO(copy)).pages[0].extract_text()
    assert application.reference in content.text


def test_the_number_finds_the_application(client, applicant, coordinator):
    application = factories.submitted(applicant)
    factories.submitted(factories.person())
    assert application.reference == f"P-{timezone.localdate().year}-{application.pk}"
    assert factories.application(factories.person()).reference == ""
    log_in(client, coordinator)
    listed = reverse("admin:applications_application_changelist")
    for words in (application.reference, f" {application.reference.lower()} ", application.reference[2:]):
        assert list(client.get(listed, {"q": words}).context["cl"].queryset) == [application]
        assert str(application) in client.get(reverse("admin:search"), {"q": words}).content.decode()
    for words in ("P-0000-1", f"P-2020-{application.pk}", "P-2026-999999999999999999"):
        assert not Application.objects.with_reference(words)


def test_the_number_is_to_be_given_only_where_somebody_can_be_asked_in_another_way(client, applicant):
    address = reverse("applications:detail", args=[factories.submitted(applicant).pk])
    log_in(client, applicant)
    for email, is_said in (("", False), ("klausk@example.org", True)):
        Identity.objects.update(contact_email=email, contact_phone="")
        clear_cached_identity()
        assert ("nurodykite prašymo numerį" in client.get(address).content.decode()) is is_said


def test_who_applies_again_is_known_with_the_reason(client, applicant, coordinator, founders):
    factories.submitted(factories.person(), name="Alfa", company_code="301844044")
    earlier = factories.rejected(applicant, coordinator, founders, name="Alfa", company_code="", without_code=True)
    closing.reject(earlier, coordinator, "Dar nieko negaminate.")
    again = factories.submitted(applicant, name="Alfa", company_code="301844044")
    first = applicant_checks.find_similar_records(again)[0]
    assert (first.record, first.reason) == (earlier, "Dar nieko negaminate.")
    log_in(client, coordinator)
    page = client.get(reverse("admin:applications_application_overview", args=[again.pk])).content.decode()
    assert "Dar nieko negaminate." in page


def test_an_erased_contact_person_is_in_no_copy(clarified):
    assert clarified.revisions.filter(answers__has_key="contact_name").count() == 2
    clarified.revisions.all().forget_contact()
    assert clarified.revisions.filter(answers__has_key="contact_name").count() == 0
    assert [change.label for change in answered_questions(clarified)[0].changes] != []
