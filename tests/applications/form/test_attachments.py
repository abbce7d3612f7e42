"""Tests of attachments: type detection by content, re-encoding of pictures, limits and private storage."""

import io
from zipfile import ZIP_DEFLATED, ZIP_STORED, ZipFile

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from lxml import html
from PIL import Image

from applications.models import Attachment
from applications.vote_links import VoteLink
from applications.workflow import balloting, joining
from tests.support import factories
from tests.support.applications import meetings
from tests.support.applications.own_questions import save_section
from tests.support.applications.terms import take
from tests.support.clients import browser_of
from tests.support.markup import markup
from tests.support.paths import CASES
from tests.support.uploads import PDF, locked_pdf, png_bomb

pytestmark = pytest.mark.django_db
HTML = b"<!DOCTYPE html><script>alert(1)</script>"


@pytest.fixture
def attach(client, applicant, draft):
    """Return a function that uploads one file to the attachments page and returns the response."""
    client.force_login(applicant)

    def send(name: str, content: bytes, prefix: str = "/prasymai", **more):
        return client.post(
            f"{prefix}/{draft.pk}/attachments/", {"file": SimpleUploadedFile(name, content, "application/pdf"), **more}
        )

    return send


def picture(image_format: str, mode: str = "RGB", **options) -> bytes:
    output = io.BytesIO()
    Image.new(mode, (8, 6)).save(output, image_format, **options)
    return output.getvalue()


def kept(draft) -> list[str]:
    return list(draft.attachments.values_list("name", flat=True))


@pytest.mark.parametrize(
    ("name", "content", "kept_as"),
    [
        ("apie mus.pdf", PDF, "apie mus.pdf"),
        ("UAB „Alfa“ – apie  mus .pdf", PDF, "UAB „Alfa“ – apie mus.pdf"),
        ((CASES / "attachment-name-nfd.txt").read_text().strip(), PDF, "Įmonės įstatai (2024), Šiauliai.pdf"),
        ('a<b>: "c" | d?*.pdf', PDF, 'a<b>: "c" | d?*.pdf'),
        ("UAB %22Šviesos žiedas%22.pdf", PDF, 'UAB "Šviesos žiedas".pdf'),  # Browsers send quotation marks as %22.
        ("_R&D; 100%, 10.30.pdf", PDF, "_R&D; 100%, 10.30.pdf"),
        ("Sutartis Nr. 5", PDF, "Sutartis Nr. 5.pdf"),
        ("\u202efdp.exe\u200b.pdf", PDF, "fdp.exe.pdf"),
        ("blank.pdf", (CASES / "pdf-blank-line-before-header-refused.pdf").read_bytes(), "blank.pdf"),
        ("mark.pdf", b" " * 1019 + PDF, "mark.pdf"),
        ("owner.pdf", locked_pdf(""), "owner.pdf"),
        ("judantis.png", (CASES / "apng-refused-as-not-png.png").read_bytes(), "judantis.png"),
        ("nuotrauka.jpeg", picture("JPEG"), "nuotrauka.jpeg"),
        ("ženklas.PNG", picture("PNG", "RGBA"), "ženklas.PNG"),
        ("x.webp", picture("WEBP"), "x.webp"),
        ("tikrai.txt", picture("PNG", "P"), "tikrai.png"),
        ("...pdf", PDF, "file.pdf"),
        ("漢" * 300 + ".pdf", PDF, "漢" * 190 + ".pdf"),
        ("../../../etc/passwd", PDF, "passwd.pdf"),
    ],
)
def test_pdf_and_pictures_are_kept_under_the_name_that_the_person_gave(attach, draft, name, content, kept_as):
    assert attach(name, content).status_code == 302
    assert kept(draft) == [kept_as]


def container(kind: bytes = b"application/vnd.etsi.asic-e+zip", name: str = "mimetype", **files: bytes) -> bytes:
    """Return a ZIP container like those that e-signature programs produce."""
    output = io.BytesIO()
    with ZipFile(output, "w", ZIP_DEFLATED) as file:
        file.writestr(name, kind, ZIP_STORED)
        for inner, content in (files or {"sutartis": PDF}).items():
            file.writestr(f"{inner}.pdf", content)
        file.writestr("META-INF/signatures0.xml", "<signature/>")
    return output.getvalue()


@pytest.mark.parametrize(
    ("name", "kind", "kept_as"),
    [
        ("Sutartis.asice", b"application/vnd.etsi.asic-e+zip", "Sutartis.asice"),
        ("Įgaliojimas.adoc", b"application/vnd.lt.archyvai.adoc-2008", "Įgaliojimas.adoc"),
        ("Iesniegums.edoc", b"application/vnd.etsi.asic-e+zip", "Iesniegums.edoc"),
        ("Avaldus.bdoc", b"application/vnd.etsi.asic-e+zip", "Avaldus.bdoc"),
        ("pasirašyta.zip", b"application/vnd.etsi.asic-e+zip", "pasirašyta.asice"),
    ],
)
def test_signed_documents_are_kept_as_they_are_and_only_downloaded(attach, client, draft, name, kind, kept_as):
    content = container(kind, Sutartis=PDF, Priedas=PDF)
    assert attach(name, content).status_code == 302
    attachment = draft.attachments.get()
    assert (attachment.name, attachment.inner_files) == (kept_as, ["Sutartis.pdf", "Priedas.pdf"])
    answer = client.get(f"/prasymai/{draft.pk}/attachments/{attachment.pk}/")
    assert (b"".join(answer), answer["Content-Disposition"][:10]) == (content, "attachment")
    assert "Priedas.pdf" in markup(client.get(f"/prasymai/{draft.pk}/attachments/"))


@pytest.mark.parametrize("encoding", ["utf-8", "cp775"])
def test_a_signed_documents_name_is_read_without_the_flag_for_utf8(attach, client, draft, encoding):
    name = "Prašymas".encode(encoding)
    # Python sets the flag for every name outside ASCII, so the name is put in afterwards.
    placeholder = "x" * len(name)
    attach("a.adoc", container(**{placeholder: PDF}).replace(placeholder.encode(), name))
    attachment = draft.attachments.get()
    assert attachment.inner_files == ["Prašymas.pdf"]
    assert client.get(attachment.get_absolute_url(), {"pdf": 0}).getvalue() == PDF


def test_a_voter_opens_a_signed_pdf_through_the_emailed_link(attach, client, draft, coordinator, founders):
    attach("a.adoc", container(**{"priedai/Priedas": PDF + b"1", "Prašymas": PDF}))
    ballot = balloting.open_voting(joining.submit(draft, draft.applicant), coordinator).ballot
    client.logout()
    page = client.get(VoteLink.make(ballot, founders[0], founders[0].voter).path, follow=True)
    assert "parašo netikrino" in page.text
    [link] = html.fromstring(page.text).xpath("//a[contains(., 'Prašymas.pdf')]/@href")
    opened = client.get(link)
    assert (b"".join(opened), opened["Content-Type"]) == (PDF, "application/pdf")
    assert opened["Content-Disposition"].startswith("inline")
    assert "default-src 'none'" in opened["Content-Security-Policy"]


@pytest.mark.parametrize(
    ("inner", "index"),
    [(HTML, 0), (picture("PNG"), 0), (locked_pdf("x"), 0), (PDF + bytes(5000), 0), (PDF, 1), (PDF, "x")],
    ids=["page", "picture", "locked", "too large", "missing", "no number"],
)
def test_a_container_without_an_acceptable_pdf_stays_a_download(attach, client, draft, settings, inner, index):
    settings.ATTACHMENT_MAX_BYTES = 5000
    content = container(a=inner)
    attach("a.asice", content)
    answer = client.get(draft.attachments.get().get_absolute_url(), {"pdf": index})
    assert (b"".join(answer), answer["Content-Disposition"][:10]) == (content, "attachment")


BAD = {
    "a Word document": ("Apie mus.docx", container(name="[Content_Types].xml"), "„Apie mus.docx“ dar galima keisti"),
    "an old Word document": ("a.doc", b"\xd0\xcf\x11\xe0" + bytes(100), "PDF"),
    "a text of LibreOffice": ("a.odt", container(b"application/vnd.oasis.opendocument.text"), "PDF"),
    "a HEIC photo": ("IMG_1.heic", b"\0\0\0\x18ftypheic" + bytes(100), "JPEG"),
    "an archive with a container in a folder": ("a.asice", container(name="a/mimetype"), "archyvas"),
    "a container with a bomb": ("a.asice", container(a=bytes(60_000_000)), "daugiau, nei"),
    "an empty file": ("a.pdf", b"", "tuščias"),
    "HTML as PDF": ("a.pdf", HTML, "nepriimame"),
    "HTML behind the mark of a PDF": ("a.pdf", b"%PDF-1.4\n" + HTML, "PDF failas sugadintas"),
    "a PDF cut short": ("a.pdf", PDF[:30], "PDF failas sugadintas"),
    "an SVG": ("a.svg", b"<svg xmlns='http://www.w3.org/2000/svg'/>", "nepriimame"),
    "an SVG as PNG": ("a.png", b"<svg xmlns='http://www.w3.org/2000/svg'/>", "nepriimame"),
    "a GIF": ("a.gif", picture("GIF", "P"), "nepriimame"),
    "a program": ("a.pdf", b"MZ" + bytes(200), "nepriimame"),
    "a document cut short": ("a.docx", b"PK\x03\x04" + bytes(200), "sugadintas"),
    "a PNG cut short": ("a.png", picture("PNG")[:40], "nepavyksta perskaityti"),
    "a JPEG of a mark alone": ("a.jpg", b"\xff\xd8\xff\xe0" + bytes(50), "nepavyksta perskaityti"),
    "a broken WebP": ("a.webp", picture("WEBP")[:16] + b"\xff" * 40, "nepavyksta perskaityti"),
    "a PDF whose mark comes late": ("a.pdf", b" " * 1020 + PDF, "nepriimame"),
    "a PDF that needs a password": (
        "a.pdf",
        (CASES / "pdf-password-locked-accepted.pdf").read_bytes(),
        "be slaptažodžio",
    ),
    "a PDF that needs a password, of today": ("a.pdf", locked_pdf("slapta"), "be slaptažodžio"),
    "a bomb": ("a.png", png_bomb(), "Paveikslėl"),
}


@pytest.mark.parametrize("what", BAD)
def test_anything_else_is_refused_in_plain_words(attach, draft, what):
    name, content, words = BAD[what]
    response = attach(name, content)
    assert response.status_code == 422
    assert words in response.context["form"].errors["file"][0]
    assert kept(draft) == []
    assert "cannot" not in response.content.decode()


@pytest.mark.parametrize("what", {words: what for what, (_name, _content, words) in BAD.items()}.values())
def test_each_refusal_comes_in_english_too(attach, what):
    name, content, _words = BAD[what]
    response = attach(name, content, "/en/applications")
    assert response.status_code == 422
    assert not set(response.context["form"].errors["file"][0]) & set("ąčęėįšųūž„")


@pytest.mark.parametrize(("image_format", "options"), [("PNG", {}), ("JPEG", {"comment": HTML}), ("WEBP", {})])
def test_whatever_hides_in_a_picture_is_gone(attach, draft, image_format, options):
    polyglot = picture(image_format, icc_profile=HTML, **options) + HTML
    assert attach("a.png", polyglot).status_code == 302
    with draft.attachments.get().file.open() as file:
        content = file.read()
    assert b"script" not in content
    assert Image.open(io.BytesIO(content)).info.get("icc_profile") is None


def test_a_transparent_picture_stays_so_and_a_turned_one_is_upright(attach, draft):
    palette = Image.new("P", (8, 6))
    output = io.BytesIO()
    palette.save(output, "PNG", transparency=0)
    attach("a.png", output.getvalue())
    exif = Image.Exif()
    exif[0x0112] = 6
    attach("b.jpg", picture("JPEG", exif=exif))
    first, second = draft.attachments.all()
    with first.file.open() as file:
        assert Image.open(file).getchannel("A").getpixel((0, 0)) == 0
    with second.file.open() as file:
        assert Image.open(file).size == (6, 8)


def test_the_limit_of_size_is_the_settings_and_the_form_says_it(attach, client, draft, settings):
    settings.ATTACHMENT_MAX_BYTES = 3 * 512 * 1024
    page = client.get(f"/prasymai/{draft.pk}/attachments/").content.decode()
    assert "ne didesnis kaip 1,5\N{NO-BREAK SPACE}MB." in page
    response = attach("a.pdf", PDF + bytes(3 * 512 * 1024))
    assert response.context["form"].errors["file"] == ["Failas per didelis: daugiausia 1,5\N{NO-BREAK SPACE}MB."]
    settings.ATTACHMENT_MAX_BYTES = 10 * 1024 * 1024
    assert "10\N{NO-BREAK SPACE}MB" in client.get(f"/prasymai/{draft.pk}/attachments/").content.decode()


def test_a_picture_that_grows_as_it_is_drawn_again_keeps_to_the_limit(attach, draft, settings):
    output = io.BytesIO()
    Image.effect_noise((600, 400), 90).quantize(8).save(output, "PNG")
    settings.ATTACHMENT_MAX_BYTES = len(output.getvalue())
    attach("a.png", output.getvalue())
    assert 0 < draft.attachments.get().file.size <= settings.ATTACHMENT_MAX_BYTES


def test_no_more_than_the_settings_allow(attach, client, draft, settings):
    settings.ATTACHMENTS_MAX = 2
    statuses = [attach(f"{number}.pdf", PDF).status_code for number in range(3)]
    assert statuses == [302, 302, 422]
    assert kept(draft) == ["0.pdf", "1.pdf"]
    page = client.get(f"/prasymai/{draft.pk}/attachments/").content.decode()
    assert "Galima pridėti ne daugiau kaip 2 failus." in page
    assert 'type="file"' not in page


def test_continue_takes_the_chosen_file_along(attach, client, draft):
    review = f"/prasymai/{draft.pk}/review/"
    assert attach("a.pdf", PDF, **{"continue": "1"}).url == review
    assert kept(draft) == ["a.pdf"]
    assert client.post(f"/prasymai/{draft.pk}/attachments/", {"continue": "1"}).url == review
    assert attach("a.pdf", HTML, **{"continue": "1"}).status_code == 422


def test_no_file_chosen_is_said(client, applicant, draft):
    client.force_login(applicant)
    response = client.post(f"/prasymai/{draft.pk}/attachments/", {})
    assert response.context["form"].errors["file"] == ["Pasirinkite failą."]


def test_removing_twice_is_no_error_and_the_file_is_gone(
    attach, client, draft, applicant, django_capture_on_commit_callbacks
):
    attach("a.pdf", PDF)
    attachment = draft.attachments.get()
    url = f"/prasymai/{draft.pk}/attachments/{attachment.pk}/remove/"
    assert client.get(url).status_code == 302
    assert kept(draft) == ["a.pdf"]
    with django_capture_on_commit_callbacks(execute=True):
        statuses = [client.post(url).status_code for _time in range(2)]
    assert statuses == [302, 302]
    assert kept(draft) == []
    assert not attachment.file.storage.exists(attachment.file.name)


def test_nothing_is_attached_or_removed_once_the_application_has_moved_on(attach, client, draft):
    attach("a.pdf", PDF)
    attachment = draft.attachments.get()
    client.post(f"/prasymai/{draft.pk}/review/", {"consent": "on"})
    assert attach("b.pdf", PDF).url == f"/prasymai/{draft.pk}/"
    client.post(f"/prasymai/{draft.pk}/attachments/{attachment.pk}/remove/")
    assert kept(draft) == ["a.pdf"]


def test_anothers_attachments_are_not_found(attach, client, draft):
    attach("a.pdf", PDF)
    attachment = draft.attachments.get()
    client.force_login(factories.person())
    url = f"/prasymai/{draft.pk}/attachments/{attachment.pk}/"
    assert [client.get(url).status_code, client.post(f"{url}remove/").status_code] == [404, 404]
    assert kept(draft) == ["a.pdf"]


def test_a_download_is_never_a_page_and_a_lost_file_is_not_found(attach, client, draft):
    attach("ąžuolas.pdf", PDF)
    attachment = draft.attachments.get()
    url = f"/prasymai/{draft.pk}/attachments/{attachment.pk}/"
    response = client.get(url)
    assert b"".join(response.streaming_content) == PDF
    assert response["Content-Disposition"].startswith("inline;")
    assert "default-src 'none'" in response["Content-Security-Policy"]
    assert response["X-Content-Type-Options"] == "nosniff"
    attachment.file.storage.delete(attachment.file.name)
    assert client.get(url).status_code == 404
    assert Attachment.objects.count() == 1


def test_the_logo_shows_in_the_previews_and_is_published_on_admission(draft, desk, coordinator):
    drawing = b'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9"><rect width="9" height="9"/></svg>'
    save_section(draft, "organisation", {"logo": SimpleUploadedFile("ženklas.svg", drawing)})
    refused = save_section(draft, "organisation", {"logo": SimpleUploadedFile("a.pdf", PDF), "name": "Gama"})
    assert list(refused.context["form"].errors) == ["logo"]
    assert (draft.name, kept(draft)) == ("Gama", ["ženklas.png"])
    for name in ("review", "preview"):
        page = browser_of(draft.applicant).get(reverse(f"applications:{name}", args=[draft.pk]))
        assert f'class="logo" src="{draft.logo_file.get_absolute_url()}"' in page.text
    meetings.adopt()
    meetings.decide(joining.submit(draft, draft.applicant), coordinator)
    take(desk, draft, "admit")
    assert draft.member.logo
