"""Tests of recording an answer that an applicant sent outside the portal, with its files."""

from importlib import import_module

import pytest
from django.apps import apps
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from applications.models import Application, Attachment
from applications.workflow import balloting, joining
from cluster_portal.base.uploads.attachments import validate_attachment
from cluster_portal.desk.navigation import Subject
from tests.support import factories
from tests.support.applications.desk import url
from tests.support.applications.terms import WORD, pdf, take
from tests.support.clients import browser_of
from tests.support.uploads import PDF

pytestmark = pytest.mark.django_db


@pytest.fixture
def asked(applicant, coordinator):
    return joining.request_information(factories.submitted(applicant), coordinator, "Atsiųskite balansą.")


def test_the_voters_see_the_files(desk, asked, coordinator, founders):
    files = [pdf("Balansas.pdf"), SimpleUploadedFile("Planas.docx", WORD)]
    take(desk, asked, "record_answer", answer="Atsiuntė el. paštu.", documents=files)
    assert [name.split()[0] for name in asked.revisions.latest("number").files] == ["Balansas.pdf", "Planas.docx"]
    balloting.open_voting(asked, coordinator)
    voter = browser_of(founders[0].voter)
    ballot = voter.get(reverse("ballots:detail", args=[asked.pk])).text
    for file, content in zip(asked.attachments.all(), [PDF, WORD], strict=True):
        assert file.get_absolute_url() in ballot
        assert voter.get(file.get_absolute_url()).getvalue() == content


@pytest.mark.parametrize(("count", "content"), [(11, PDF), (1, b"<html>")], ids=["too many", "no PDF"])
def test_files_that_are_refused_keep_the_answer_on_the_page(desk, asked, count, content):
    files = [SimpleUploadedFile(f"{number}.pdf", content) for number in range(count)]
    page = take(desk, asked, "record_answer", answer="Atsiuntė el. paštu.", documents=files)
    assert list(page.context["step"].errors) == ["documents"]
    assert "Atsiuntė el. paštu." in page.text
    assert asked.status == "information_requested"
    assert not asked.attachments.exists()


def test_a_wrong_file_is_removed_with_its_name_in_a_logged_step(desk, asked, coordinator, founders):
    Attachment(application=asked).keep(*validate_attachment(pdf("Pristatymas.pdf")))
    take(desk, asked, "record_answer", answer="Atsiuntė.", documents=[pdf("Balansas.pdf"), pdf("Svetimas.pdf")])
    balloting.open_voting(asked, coordinator)
    own, right, wrong = asked.attachments.all()
    assert url(asked, "remove_files") in desk.get(url(asked)).text

    desk.post(url(asked, "remove_files"), {"removed": [own.pk, wrong.pk]})
    assert list(asked.attachments.all()) == [own, right]
    pages = [
        browser_of(founders[0].voter).get(reverse("ballots:detail", args=[asked.pk])),
        browser_of(asked.applicant).get(asked.get_absolute_url()),
        browser_of(asked.applicant).get(reverse("applications:copy", args=[asked.pk, 2])),
    ]
    for page in pages:
        assert "Balansas.pdf" in page.text
        assert "Svetimas.pdf" not in page.text
    assert "Pašalinti per klaidą pridėti failai" in desk.get(Subject(Application, asked.pk).log_url).text


def test_the_upgrade_finds_the_files_that_were_recorded_before(desk, asked):
    own = Attachment(application=asked)
    own.keep(*validate_attachment(pdf("Pristatymas.pdf")))
    take(desk, asked, "record_answer", answer="Atsiuntė.", documents=[pdf("Balansas.pdf")])
    Attachment.objects.update(is_recorded=False)
    import_module("applications.migrations.0016_recorded_files").mark_recorded_files(apps, None)
    assert Attachment.objects.get(is_recorded=True).name == "Balansas.pdf"
