"""The files of posts: which are taken, how they are given out, and that they go with their post."""

from io import BytesIO
from zipfile import ZipFile

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from cluster_portal.base.uploads.inspection import OFFICE_KINDS, OLD_OFFICE
from members.files.downloads import workbook
from news.models import Document, Post
from tests import factories
from tests.news.events.people import edit

pytestmark = pytest.mark.django_db
PDF = b"%PDF-1.4 %%EOF"


def zipped(parts: dict[str, str]) -> bytes:
    with ZipFile(content := BytesIO(), "w") as file:
        for name, text in parts.items():
            file.writestr(name, text)
    return content.getvalue()


def open_xml(kind: str, **parts: str) -> bytes:
    return zipped({"[Content_Types].xml": f'<Override ContentType="{kind}.main+xml"/>', **parts})


def attach(client, post, *contents: bytes, **changes):
    return edit(client, post, new_files=[SimpleUploadedFile("Planas.exe", content) for content in contents], **changes)


@pytest.fixture
def post(db):
    return Post.objects.create(slug="planas", title_lt="Planas", body_lt="Tekstas", status="published")


def test_files_are_named_by_their_content_and_only_a_pdf_opens_in_the_browser(desk, client, post):
    contents = {
        "pdf": PDF,
        "xlsx": workbook([["Darbas"]]),
        "docx": open_xml(OFFICE_KINDS["docx"]),
        "pptx": open_xml(OFFICE_KINDS["pptx"], **{f"ppt/slides/{number}.xml": "" for number in range(300)}),
        "odt": zipped({"mimetype": OFFICE_KINDS["odt"], "Basic/": ""}),
    }
    attach(desk, post, *contents.values())
    page = client.get(post.get_absolute_url()).text
    for file, (ending, content) in zip(post.documents.all(), contents.items(), strict=True):
        given = client.get(file.get_absolute_url())
        how = "inline" if ending == "pdf" else "attachment"
        assert (given.getvalue(), given["Content-Disposition"]) == (content, f'{how}; filename="Planas.{ending}"')
        assert f'href="{file.get_absolute_url()}"' in page


@pytest.mark.parametrize(
    ("content", "why"),
    [
        (open_xml("application/vnd.ms-word.document.macroEnabled"), "makrokomandų"),
        (open_xml(OFFICE_KINDS["xlsx"], **{"xl/vbaProject.bin": ""}), "makrokomandų"),
        (zipped({"mimetype": OFFICE_KINDS["ods"], "Basic/Standard/Module1.xml": ""}), "makrokomandų"),
        (OLD_OFFICE + bytes(100), "seno formato"),
        (zipped({"a.txt": ""}), "archyvas"),
        (b"<html><script>", "formatas nepriimamas"),
        (b"", "tuščias"),
    ],
    ids=range(7),
)
def test_an_unfit_file_is_named_and_nothing_is_saved(desk, post, content, why):
    fault, _again = attach(desk, post, PDF, content).context["adminform"].form.errors["new_files"]
    assert (why in fault, "Planas.exe" in fault, Document.objects.count()) == (True, True, 0)


def test_a_form_that_comes_back_asks_for_its_files_again(desk, post):
    assert "Pasirinkite failus dar kartą" in attach(desk, post, PDF, title_lt="").text


def test_a_file_over_the_limit_needs_the_place_of_another(desk, post, settings):
    settings.ATTACHMENTS_MAX = 1
    old = factories.document(post)
    assert "ne daugiau kaip 1" in attach(desk, post, PDF).text
    attach(desk, post, PDF, removed_files=[old.pk, old.pk + 100])  # the second was removed by somebody else
    assert [file.name for file in post.documents.all()] == ["Planas.pdf"]


def test_files_go_with_their_draft(desk, post, django_capture_on_commit_callbacks):
    Post.objects.update(status="draft")
    file = factories.document(post).file
    with django_capture_on_commit_callbacks(execute=True):
        desk.post(f"/admin/news/post/{post.pk}/delete/", {"post": "yes"})
    assert not file.storage.exists(file.name)
