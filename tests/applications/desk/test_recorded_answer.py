"""Tests of recording an answer that an applicant sent outside the portal, with its files."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from applications.workflow import balloting, joining
from tests.support import factories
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
