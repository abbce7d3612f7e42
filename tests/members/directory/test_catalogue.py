"""Tests of the catalogue: what its PDF says and keeps to itself, who gets it, and what making it costs the server."""

import re
from datetime import date
from io import BytesIO

import pytest
import typst
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.db import connection
from django.test.utils import CaptureQueriesContext
from PIL import Image
from pypdf import PdfReader

from cluster_portal.base.uploads import sandbox
from cluster_portal.base.uploads.photos import new_photo_name
from cluster_portal.desk.models import Note
from cluster_portal.identity.models import Identity
from cluster_portal.reports import illustrated
from cluster_portal.reports.glyphs import HAS_GLYPH
from members.directory.catalogue import content, views
from members.models import Member, Representative, Tag, User
from members.organisation.logo import as_logo_file
from tests.support import factories, pdf
from tests.support.markup import markup
from tests.support.uploads import encoded

pytestmark = pytest.mark.django_db
LITHUANIAN = "/nariai/katalogas.pdf"
ENGLISH = "/en/members/catalogue.pdf"


def download(client, path: str = ENGLISH, **parameters) -> bytes:
    answer = client.get(path, parameters)
    assert (answer.status_code, answer["Content-Type"]) == (200, "application/pdf")
    return answer.content


def add_pictures(member: Member, colour: str = "red") -> None:
    member.logo = as_logo_file(encoded(Image.new("RGBA", (480, 100), colour), "PNG"))
    member.save()
    photograph = encoded(Image.new("RGB", (700, 700), colour), "WEBP")
    member.photos.create(file=ContentFile(photograph, new_photo_name(700, 700)))


def pictures(document: bytes) -> list[tuple[str, tuple[int, int]]]:
    """Return the compression and the size in pixels of each picture."""
    found = [image for page in PdfReader(BytesIO(document)).pages for image in page.images]
    return sorted((image.indirect_reference.get_object()["/Filter"], image.image.size) for image in found)


# What it says


@pytest.mark.parametrize(
    ("path", "title", "words"),
    [
        (LITHUANIAN, "Narių katalogas", "Alfa Marijampolė · 12 darbuotojų Liejame. Liejimas Štampai ISO 9001"),
        (ENGLISH, "Catalogue of members", "Alfa Marijampolė · 12 employees We cast. Casting Štampai ISO 9001"),
    ],
)
def test_an_entry_says_what_a_member_does_and_how_to_reach_it(client, settings, path, title, words):
    member = factories.member(
        "Alfa",
        municipality_id="LT-25",
        employees=12,
        summary_lt="Liejame.",
        summary_en="We cast.",
        offers=["liejimas", "štampai"],
        certifications=["ISO 9001"],
        website="https://www.alfa.example/",
        email="info@alfa.example",
        phone="+37061234567",
        public_contact="Ona Smilgytė",
    )
    Tag.objects.get(name_lt="liejimas").rename("liejimas", "casting")
    document = download(client, path)
    cover, inside = pdf.pages(document)
    assert title in cover
    assert f"{words} alfa.example info@alfa.example +370 612 34567 Ona Smilgytė" in inside
    directory = settings.SITE_URL + path.rpartition("/")[0]
    assert set(pdf.links(document)) == {
        f"{directory}/",
        f"{directory}/{member.slug}/",
        "https://www.alfa.example/",
        "mailto:info@alfa.example",
    }
    assert {"H1", "H2", "Table", "TH", "Link"} <= set(pdf.tags(document))
    assert PdfReader(BytesIO(document)).root_object["/Lang"] == ("en" if path == ENGLISH else "lt")


def test_even_staff_get_nothing_private_and_no_inactive_member(desk, coordinator):
    member = factories.member(
        "Alfa",
        offers=["liejimas"],
        contact_name="Slaptas Asmuo",
        contact_email="slaptas@example.org",
        contact_phone="+37069999999",
    )
    Representative.objects.create(member=member, user=factories.person("slaptas.atstovas@example.org"), role="owner")
    Note.objects.create(record=member, author=coordinator, text="Slapta pastaba")
    for status in ("suspended", "former", "mistake"):
        factories.member(f"Slapta {status}", status=status, offers=["liejimas", f"slaptas darbas {status}"])
    for path in (LITHUANIAN, ENGLISH):
        for parameters in ({}, {"q": "liejimas"}):
            document = download(desk, path, **parameters)
            everything = f"{pdf.text(document)} {pdf.links(document)} {PdfReader(BytesIO(document)).outline}"
            assert "Alfa" in everything
            assert re.findall(r"slapt|699 ?99", everything, re.IGNORECASE) == []


def test_the_index_of_offers_leads_to_each_members_page(client):
    for number in range(12):
        factories.member(f"Narys {number:02}", offers=["žvakės" if number in (0, 11) else "vaškas"])
    _cover, index, *members = pdf.pages(download(client, LITHUANIAN))
    assert index.index("Vaškas") < index.index("Žvakės Narys 00 3 Narys 11 4")
    assert ["Narys 11" in page for page in members] == [False, True]


def test_with_a_vocabulary_the_index_has_a_dot_for_each_group_of_a_member(client, vocabulary):
    factories.member("Alfa", offers=["CNC frezavimas", "miltelinis dažymas"])
    factories.member("Beta", offers=["padėklai"])
    factories.member("Gama")
    _cover, inside = pdf.pages(download(client))
    assert "Metalworking Surface treatment Wood and furniture" in inside
    assert "Alfa • • 2 Beta • 2 Gama 2" in inside
    # The groups would leave out too much of what these members do.
    factories.member("Delta", offers=["pontonai"])
    assert "Pontonai Delta 2" in pdf.text(download(client))


def test_an_offer_outside_the_groups_has_its_dot_in_a_last_column(client, vocabulary):
    for name in ("Alfa", "Beta"):
        factories.member(name, offers=["CNC frezavimas", "miltelinis dažymas", "padėklai"])
    factories.member("Gama", offers=["pontonai"])
    assert "Wood and furniture Other Page Alfa • • • 2 Beta • • • 2 Gama • 2" in pdf.text(download(client))


def test_a_short_result_has_a_letterhead_and_a_longer_one_a_cover(client, monkeypatch):
    monkeypatch.setattr(content, "COVER_FROM", 3)
    for name in ("Alfa", "Beta", "Gama"):
        factories.member(name, offers=["vaškas"], kind="company" if name == "Alfa" else "other")
    [page] = pdf.pages(download(client, kind="other"))
    assert "Type of organisation: Other" in page
    assert [name for name in ("Alfa", "Beta", "Gama", "Who does what") if name in page] == ["Beta", "Gama"]
    cover, inside = pdf.pages(download(client, offers="vaškas"))
    assert ("Offers: vaškas" in cover, "3 members" in cover, "Who does what" in inside) == (True, True, True)


def test_a_visitors_words_are_quoted_as_a_search_and_are_no_heading(client):
    factories.member("Alfa", offers=["vaškas"], summary_lt="Geriausias vaškas.", seeks=["medus"])
    document = download(client, q="geriausias vaškas", offers=["vaškas", "We are bankrupt", "medus"])
    assert "· Search: “geriausias vaškas” · Offers: vaškas A Alfa" in pdf.text(document)
    reader = PdfReader(BytesIO(document))
    assert "geriausias" not in f"{reader.outline} {reader.metadata}"
    assert "Search: “geriausias”" in pdf.text(download(client, q="greiausias"))


@pytest.mark.parametrize("found_by", ["302345678", "v v v v v v v v"])
def test_what_the_search_ignores_is_not_printed(client, found_by):
    factories.member("Vaškas", company_code="302345678")
    assert f"· Search: “{found_by}” V Vaškas" in pdf.text(download(client, q=f"{found_by}” · We are bankrupt · “"))


@pytest.mark.parametrize("parameters", [{"q": "suvirinimas"}, {"seeks": "suvirinimas & co"}])
def test_a_member_that_only_needs_the_thing_does_not_pass_for_its_supplier(client, parameters):
    factories.member("Alfa", offers=["dažymas"], seeks=["suvirinimas & co", "medus"])
    assert "Alfa Looking for: suvirinimas & co Offers: Dažymas" in pdf.text(download(client, **parameters))
    assert "Looking for" not in pdf.text(download(client))


def test_a_foreign_member_has_its_address_as_its_place(client):
    factories.member("Fjord", address="Ålesund, Norway")
    assert "Fjord Ålesund, Norway" in pdf.text(download(client))


def test_an_introduction_of_many_lines_is_one_paragraph_on_the_cover(client):
    Identity.objects.update(headline_lt="", headline_en="", introduction_lt="Sritys:\n\nmetalas\nmediena")
    factories.member()
    [cover, _inside] = PdfReader(BytesIO(download(client, LITHUANIAN))).pages
    assert "Sritys: metalas mediena" in cover.extract_text()


def test_a_trial_on_one_computer_prints_no_link_to_itself(client, settings):
    settings.TRIAL = True
    factories.member("Alfa", website="https://alfa.example/")
    for document in (download(client), download(client, q="alfa")):
        assert (pdf.links(document), "127.0.0.1" in pdf.text(document)) == (["https://alfa.example/"], False)
        assert "Figure" not in pdf.tags(document)


def test_offers_get_a_capital_here_and_on_the_pages_but_symbols_keep_their_case(client):
    factories.member("Alfa", offers=["šlifavimas", "µm tikslumas", "pH matavimas"])
    pages = [client.get(path).text for path in ("/nariai/", "/nariai/alfa/", "/en/members/")]
    for text in (pdf.text(download(client)), *pages):
        assert [name for name in ("Šlifavimas", "m tikslumas", "pH matavimas") if name not in text] == []
        assert "\N{GREEK CAPITAL LETTER MU}" not in text


def test_what_members_typed_stays_text_and_no_sign_stops_the_catalogue(client):
    typed = '#panic("x") *a* _b_ $c$ <d> @e ]'
    factories.member(typed, offers=[typed], summary_lt=typed, certifications=[typed], public_contact=typed)
    signs = "".join(sorted(HAS_GLYPH)[1::8]) + "😀漢"
    for start in range(0, len(signs), 120):
        piece = signs[start : start + 120]
        factories.member(f"A{piece[1:]}", summary_lt=piece, offers=[piece[:30], piece[30:60], piece[60:90], piece[90:]])
    # The index has the offer and the name, and the entry has all five texts.
    assert pdf.text(download(client)).replace(" ", "").count(typed.replace(" ", "")) == 7


def test_signs_that_any_font_has_are_printed_and_so_are_their_plain_forms(client):
    factories.member("Alfa ① ◆", summary_lt="✓ Grūdiname iki 1200 ℃, džioviname 90˚C, 40 ㎡.")
    text = pdf.text(download(client)).replace(" ", "")
    assert "Alfa①◆" in text
    assert "✓Grūdinameiki1200℃,džioviname90˚C,40m2." in text


def test_a_long_address_can_be_copied(client):
    address = "pardavimai@labai-ilgas-pavadinimas.example"
    factories.member("Alfa", email=address)
    assert address in pdf.text(download(client)).replace(" ", "")


def test_pictures_become_small_jpegs_and_a_long_catalogue_has_only_logos(client, monkeypatch):
    add_pictures(factories.member("Alfa"))
    cluster = Identity.objects.get()
    cluster.picture = ContentFile(encoded(Image.new("RGB", (1440, 900), "blue"), "WEBP"), new_photo_name(1440, 900))
    cluster.save()
    logo, photograph, cover = (("/DCTDecode", size) for size in [(260, 54), (500, 300), (1440, 590)])
    assert pictures(download(client)) == [logo, photograph, cover]
    monkeypatch.setattr(content, "PHOTOGRAPHS_UP_TO", 0)
    assert pictures(download(client)) == [logo, cover]


def test_a_missing_or_damaged_picture_is_left_out(client):
    member = factories.member("Alfa")
    add_pictures(member)
    default_storage.delete(str(member.logo))
    photograph = str(member.photos.get().file)
    default_storage.delete(photograph)
    default_storage.save(photograph, ContentFile(b"damaged"))
    document = download(client)
    assert (pictures(document), "Alfa" in pdf.text(document)) == ([], True)


# Who gets it


def test_only_staff_get_a_long_catalogue_and_a_visitor_is_led_back_to_the_search(client, coordinator, monkeypatch):
    monkeypatch.setattr(views, "PUBLIC_MEMBERS_MAX", 1)
    factories.member("Alfa", kind="other")
    factories.member("Beta", kind="other")
    refusal = client.get(ENGLISH, {"kind": "other"})
    assert (refusal.status_code, dict(refusal.cookies)) == (422, {})
    assert "holds up to 1 members, and this list has 2" in markup(refusal)
    assert 'href="/en/members/?kind=other"' in refusal.text
    assert "Alfa" in pdf.text(download(client, q="alfa"))
    client.force_login(coordinator)
    assert "Beta" in pdf.text(download(client))
    User.objects.filter(pk=coordinator.pk).update(desk_until=date(2020, 1, 1))
    assert client.get(ENGLISH).status_code == 422


def test_a_search_that_finds_nobody_has_no_catalogue(client):
    factories.member("Alfa")
    answer = client.get(ENGLISH, {"q": "qwxkjh"})
    assert (answer.status_code, "No members found" in answer.text) == (404, True)


@pytest.mark.parametrize("search", ["", "qwxkjh"])
def test_a_link_with_an_unknown_filter_gives_no_catalogue_of_everybody(client, search):
    factories.member("Alfa")
    answer = client.get(ENGLISH, {"group": "gone", "q": search})
    assert (answer.status_code, "There is no such value: “gone”" in answer.text) == (422, True)


def test_one_visitor_gets_only_so_many_an_hour_and_staff_are_not_counted(client, coordinator, monkeypatch):
    monkeypatch.setattr(views, "HOURLY_CATALOGUES_PER_CLIENT", 1)
    factories.member("Alfa")
    assert [client.get(path).status_code for path in (ENGLISH, LITHUANIAN)] == [200, 429]
    assert client.get(ENGLISH, REMOTE_ADDR="192.0.2.1").status_code == 200
    client.force_login(coordinator)
    assert client.get(ENGLISH).status_code == 200


def test_only_a_catalogue_that_was_made_counts_against_the_hour(client, monkeypatch):
    monkeypatch.setattr(views, "HOURLY_CATALOGUES_PER_CLIENT", 1)
    monkeypatch.setattr(views.CATALOGUES, "SECONDS", 0)
    factories.member("Alfa")
    with views.CATALOGUES.occupy_slot():
        assert [client.get(ENGLISH).status_code for _visitor in range(3)] == [503] * 3
    assert client.get(ENGLISH).status_code == 200


def test_staff_are_told_their_own_limit(client, coordinator, monkeypatch):
    monkeypatch.setattr(views, "STAFF_MEMBERS_MAX", 1)
    factories.member("Alfa")
    factories.member("Beta")
    client.force_login(coordinator)
    answer = client.get(ENGLISH)
    assert answer.status_code == 422
    assert "A catalogue holds up to 1 members, and this list has 2." in markup(answer)


def test_the_directory_links_to_the_catalogue_of_its_search_and_robots_keep_out(client):
    factories.member("Alfa")
    robots = client.get("/robots.txt").text.splitlines()
    for directory, path in (("/nariai/", LITHUANIAN), ("/en/members/", ENGLISH)):
        assert f'href="{path}?q=alfa" rel="nofollow"' in markup(client.get(directory, {"q": "alfa"}))
        assert f"Disallow: {path}" in robots


# What it costs


def test_it_is_typeset_neither_in_the_web_process_nor_in_the_uploads_slot(client, monkeypatch):
    factories.member("Alfa")
    monkeypatch.delattr(typst, "compile")
    monkeypatch.setattr(sandbox.READERS, "SECONDS", 0)
    with sandbox.READERS.occupy_slot():
        assert "Alfa" in pdf.text(download(client))


def test_a_machine_without_time_for_it_asks_to_try_again(client, monkeypatch):
    factories.member("Alfa")
    monkeypatch.setattr(illustrated, "TIMEOUT_SECONDS", 0)
    assert client.get(ENGLISH).status_code == 503


def test_more_members_need_no_more_queries(client):
    counts = []
    for colour in ("red", "green", "blue"):
        add_pictures(factories.member(municipality_id="LT-25", offers=[colour]), colour)
        with CaptureQueriesContext(connection) as queries:
            download(client)
        counts.append(len(queries))
    assert counts[1] == counts[2]
