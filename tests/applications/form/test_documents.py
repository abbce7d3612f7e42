"""Tests of the files with which an applicant answers a question that asks for a document."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from lxml import html

from cluster_portal.base.uploads.inspection import OFFICE_KINDS
from tests.support.applications.desk import url
from tests.support.applications.own_questions import ask, save_section, submit
from tests.support.applications.terms import WORD, pdf
from tests.support.clients import browser_of
from tests.support.forms import filled_in
from tests.support.uploads import PDF, open_xml, zipped

pytestmark = pytest.mark.django_db


@pytest.fixture
def field():
    return ask("document").field_name


def kept(draft):
    return [file.name for file in draft.attachments.all()]


def test_pages_that_come_one_at_a_time_are_each_kept_once(draft, field, desk):
    for page in (b"1", b"2", b"2"):
        response = save_section(draft, "questions", {field: SimpleUploadedFile("scan.pdf", PDF + page), "more": "1"})
        assert response.url.endswith("/questions/")
    submit(draft)
    links = html.fromstring(desk.get(url(draft)).text).xpath("//dt[.='Registro išrašas']/following::dd[1]//@href")
    assert [desk.get(link).getvalue() for link in links] == [PDF + b"1", PDF + b"2"]


def test_an_eleventh_file_is_refused_until_another_is_removed(draft, field):
    names = [f"{number}.pdf" for number in range(11)]
    assert "todėl šie nepridėti" in save_section(draft, "questions", {field: list(map(pdf, names))}).text
    save_section(draft, "questions", {field: list(map(pdf, names[:10]))})
    assert "todėl šie nepridėti" in save_section(draft, "questions", {field: pdf(names[10])}).text
    assert kept(draft) == names[:10]
    save_section(draft, "questions", {field: pdf(names[10]), f"{field}-clear": draft.attachments.first().pk})
    assert kept(draft) == names[1:]


def test_a_file_with_macros_is_refused_and_costs_no_other_file_or_tick(draft, field):
    save_section(draft, "questions", {field: pdf("senas.pdf")})
    ticked = str(draft.attachments.get().pk)
    macros = SimpleUploadedFile("makro.docx", open_xml(OFFICE_KINDS["docx"], vbaProject=""))
    page = save_section(draft, "questions", {field: [macros, pdf("geras.pdf")], f"{field}-clear": ticked})
    assert "makro.docx" in page.context["form"].errors[field][0]
    assert "geras.pdf" in page.text
    assert (kept(draft), filled_in(page, "seen")[f"{field}-clear"]) == (["senas.pdf", "geras.pdf"], ticked)


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("a.docx", WORD),
        ("a.xlsx", open_xml(OFFICE_KINDS["xlsx"])),
        ("a.odt", zipped({"mimetype": OFFICE_KINDS["odt"]})),
    ],
    ids=["docx", "xlsx", "odt"],
)
def test_an_office_file_is_taken_only_as_an_answer_and_is_downloaded(draft, field, name, content):
    client = browser_of(draft.applicant)
    save_section(draft, "questions", {field: SimpleUploadedFile(name, content)})
    client.post(f"/prasymai/{draft.pk}/attachments/", {"file": SimpleUploadedFile(name, content)})
    response = client.get(draft.attachments.get().get_absolute_url())
    assert (response.getvalue(), response["Content-Disposition"]) == (content, f'attachment; filename="{name}"')


def test_the_file_picker_offers_what_is_taken(draft, field):
    page = html.fromstring(browser_of(draft.applicant).get(f"/prasymai/{draft.pk}/questions/").text)
    [accept] = page.xpath("//input[@multiple]/@accept")
    assert {".bdoc", ".docx", ".xlsx", ".ods", ".jpg"} <= set(accept.split(","))
