"""Tests of files attached to posts: which are accepted, how they are served, and their deletion with the post."""

import re
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from cluster_portal.base.models import ChosenFile
from cluster_portal.base.tasks import forget_expired
from cluster_portal.base.uploads.attachments import validate_attachment
from cluster_portal.base.uploads.inspection import OFFICE_KINDS, OLD_OFFICE
from cluster_portal.reports.workbooks import build_workbook
from news.models import Document, Post
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.markup import markup
from tests.support.news.registrations import edit
from tests.support.uploads import open_xml, zipped

pytestmark = pytest.mark.django_db
PDF = b"%PDF-1.4 %%EOF"


def attach(client, post, *contents: bytes, **changes):
    return edit(client, post, new_files=[SimpleUploadedFile("Planas.exe", content) for content in contents], **changes)


@pytest.fixture
def post(db):
    return Post.objects.create(slug="planas", title_lt="Planas", body_lt="Tekstas", status="published")


def test_files_are_named_by_their_content_and_only_a_pdf_opens_in_the_browser(desk, client, post):
    contents = {
        "pdf": PDF,
        "xlsx": build_workbook({"Sheet": [["Darbas"]]}),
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


SLIDES = "application/vnd.openxmlformats-officedocument.presentationml"
TEXT = "application/vnd.oasis.opendocument.text"
UNUSED_TYPE = f"""<Default Extension="bin" ContentType="application/vnd.ms-office.vbaProject"/>
    <Override ContentType="{OFFICE_KINDS["xlsx"]}.main+xml"/>"""
ORDINARY = {
    "slide show.ppsx": open_xml(f"{SLIDES}.slideshow"),
    "template.potx": open_xml(f"{SLIDES}.template"),
    "tick box.docx": open_xml(OFFICE_KINDS["docx"], **{"word/activeX/activeX1.bin": ""}),
    "a type for macros that no part has.xlsx": zipped({"[Content_Types].xml": UNUSED_TYPE}),
    "repacked.odt": zipped({"content.xml": "", "mimetype": f"{TEXT}\n"}),
    "without mimetype.odt": zipped({"META-INF/manifest.xml": f'<m:e m:media-type="{TEXT}" m:full-path="/"/>'}),
    "empty library.odt": zipped({"mimetype": TEXT, "Basic/script-lc.xml": "", "Basic/Standard/script-lb.xml": ""}),
}


@pytest.mark.parametrize("name", ORDINARY)
def test_an_ordinary_document_is_taken(name):
    assert validate_attachment(SimpleUploadedFile(name, ORDINARY[name]), takes_office=True).name == name


def test_a_name_with_quotation_marks_is_shown_and_downloaded_as_it_was_saved(desk, client, post):
    edit(desk, post, new_files=[SimpleUploadedFile("UAB %22Žiedas%22.pdf", PDF)])
    assert "UAB &quot;Žiedas&quot;.pdf" in client.get(post.get_absolute_url()).text
    given = client.get(post.documents.get().get_absolute_url())
    assert given.getvalue() == PDF
    assert given["Content-Disposition"] == "inline; filename*=utf-8''UAB%20%22%C5%BDiedas%22.pdf"


@pytest.mark.parametrize(
    ("content", "why"),
    [
        (open_xml("application/vnd.ms-word.document.macroEnabled"), "makrokomandas leidžiančiu formatu"),
        (open_xml(OFFICE_KINDS["xlsx"], **{"xl/vbaProject.bin": ""}), "yra makrokomandų"),
        (zipped({"[Content_Types].xml": UNUSED_TYPE, "xl/renamed.bin": ""}), "yra makrokomandų"),
        (zipped({"Basic/Standard/Module1.xml": "", "mimetype": TEXT}), "yra makrokomandų"),
        (zipped({"mimetype": TEXT, "META-INF/manifest.xml": "<manifest:encryption-data/>"}), "slaptažodžiu"),
        (OLD_OFFICE + "EncryptedPackage".encode("utf-16-le"), "slaptažodžiu"),
        (OLD_OFFICE + bytes(100), "seno formato"),
        (open_xml(OFFICE_KINDS["docx"])[:-30], "sugadintas"),
        (open_xml("application/vnd.ms-visio.drawing"), "formatas nepriimamas"),
        (zipped({"a.txt": ""}), "yra archyvas"),
        (b"<html><script>", "formatas nepriimamas"),
        (b"", "tuščias"),
    ],
    ids=range(12),
)
def test_an_unfit_file_is_named_and_nothing_is_saved(desk, post, content, why):
    (fault,) = attach(desk, post, PDF, content).context["adminform"].form.errors["new_files"]
    assert (why in fault, "Planas.exe" in fault, Document.objects.count()) == (True, True, 0)


def sent_again(desk, post, refused, **changes):
    """Resubmit the form from the `refused` response, with `changes` applied."""
    typed = filled_in(refused, "title_lt") | {"new_files-kept": kept_on(refused)}
    return desk.post(f"/admin/news/post/{post.pk}/change/", typed | changes)


def kept_on(page) -> list[str]:
    return re.findall('name="new_files-kept" value="([^"]+)"', markup(page))


def pdf(name: str, version: bytes = b"") -> SimpleUploadedFile:
    return SimpleUploadedFile(f"{name}.pdf", PDF + name.encode() + version)


def test_a_refused_form_keeps_its_good_files_and_each_can_be_left_out_or_replaced(desk, post):
    refused = edit(desk, post, new_files=[pdf("a"), pdf("b"), pdf("c"), SimpleUploadedFile("d.txt", b"d")])
    refused = sent_again(desk, post, refused, title_lt="")
    dropped = {"new_files-dropped": kept_on(refused)[1]}
    assert sent_again(desk, post, refused, title_lt="A", _preview="lt").status_code == 200
    assert not Document.objects.exists()
    sent_again(desk, post, refused, title_lt="A", new_files=[pdf("c", b"2")], **dropped)
    saved = {file.name: desk.get(file.get_absolute_url()).getvalue() for file in post.documents.all()}
    assert saved == {"a.pdf": PDF + b"a", "c.pdf": PDF + b"c2"}


def test_files_wait_while_the_form_asks_whether_everybody_may_see_the_post(desk, post):
    post.members_only = True
    post.save()
    asked = edit(desk, post, members_only=None, new_files=[pdf("a")])
    assert not Document.objects.exists()
    sent_again(desk, post, asked)
    assert post.documents.get().name == "a.pdf"


def test_a_kept_file_expires_and_the_form_is_not_saved_without_it(desk, post):
    refused = edit(desk, post, title_lt="", new_files=[pdf("a")])
    ChosenFile.objects.update(kept_at=timezone.now() - timedelta(days=1))
    forget_expired()
    assert "a.pdf: Anksčiau pasirinktas failas nebesaugomas" in sent_again(desk, post, refused, title_lt="A").text


def test_kept_files_count_towards_the_files_of_one_request(desk, post, settings):
    refused = edit(desk, post, title_lt="", new_files=[pdf("a"), pdf("b")])
    settings.DATA_UPLOAD_MAX_NUMBER_FILES = 1
    assert sent_again(desk, post, refused, title_lt="A").status_code == 400


def test_a_file_over_the_limit_needs_the_place_of_another(desk, post, settings):
    settings.ATTACHMENTS_MAX = 1
    old = factories.document(post)
    assert "ne daugiau kaip 1" in attach(desk, post, PDF).text
    # The second primary key stands for a file that someone else has already removed.
    attach(desk, post, PDF, removed_files=[old.pk, old.pk + 100])
    assert [file.name for file in post.documents.all()] == ["Planas.pdf"]


def test_files_go_with_their_draft(desk, post, django_capture_on_commit_callbacks):
    Post.objects.update(status="draft")
    file = factories.document(post).file
    with django_capture_on_commit_callbacks(execute=True):
        desk.post(f"/admin/news/post/{post.pk}/delete/", {"post": "yes"})
    assert not file.storage.exists(file.name)
