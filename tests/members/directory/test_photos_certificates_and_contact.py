"""Tests of a member's photographs, certificates and public contact person: where they show, and when they go."""

import json
import re
from uuid import uuid4

import pytest
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.test import Client
from django.urls import reverse

from cluster_portal.base.uploads.photos import small_copy_name
from cluster_portal.operations.backup.files import referenced_file_paths
from members.directory.gallery import arrange_photos_in_rows
from members.models import Member, MemberPhoto, Representative
from members.privacy import erasure
from tests.support import factories
from tests.support.markup import markup
from tests.support.members.privacy import downloaded
from tests.support.members.register import merged, remove
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db
SIZES = {"L": "1440x960", "P": "960x1440", "S": "900x900", "W": "1440x400"}
ONA = "Ona Smilgytė"


def add_photos(member: Member, count: int, **fields) -> list[MemberPhoto]:
    """Give the member landscape photographs. Their files exist, but are no pictures."""
    photos = []
    for position in range(count):
        name = f"{uuid4().hex[:16]}-1440x960.webp"
        files = {"file": ContentFile(b"large", name), "small": ContentFile(b"small", small_copy_name(name))}
        photos.append(member.photos.create(position=position, **files, **fields))
    return photos


def is_stored(photo: MemberPhoto) -> bool:
    return default_storage.exists(str(photo.file)) or default_storage.exists(str(photo.small))


# Where they show


@pytest.mark.parametrize(
    ("shapes", "expected"),
    [
        ("", []),
        ("P", ["1"]),
        ("LL", ["12"]),
        ("LLL", ["123 mosaic"]),
        ("LPS", ["123"]),
        ("LLLL", ["12", "34"]),
        ("LLLLL", ["123 mosaic", "45"]),
        ("LLLLLL", ["123 mosaic", "456"]),
        ("PLLLL", ["123 mosaic", "45"]),
        ("PLLL", ["12", "34"]),
        ("PPL", ["1", "23"]),
        ("SLLLL", ["12", "345"]),
        ("PLPLLL", ["12", "34", "56"]),
        ("LWP", ["13", "2"]),
        ("WLP", ["1", "23"]),
    ],
)
def test_photographs_are_arranged_by_their_number_and_shapes(shapes, expected):
    """The letters stand for landscape, portrait, square and a wide panorama."""
    found = []
    for row in arrange_photos_in_rows(MemberPhoto(file=f"photos/a-{SIZES[shape]}.webp") for shape in shapes):
        numbers = "".join(str(frame.number) for frame in row.frames)
        found.append(f"{numbers} mosaic" if row.is_mosaic else numbers)
    assert found == expected


def test_each_photograph_is_a_named_link_to_its_full_size_and_only_the_first_loads_at_once(client):
    first, second = add_photos(factories.member("Alfa"), 2)
    MemberPhoto.objects.filter(pk=first.pk).update(alt_lt="Lazeris")
    page = markup(client.get("/en/members/alfa/"))
    assert re.findall(r'href="([^"]+)"( lang="lt")?\s*><img [^>]*alt="([^"]*)" loading="(\w+)"', page) == [
        (first.url, ' lang="lt"', "Lazeris", "eager"),
        (second.url, "", "Photograph 2", "lazy"),
    ]


@pytest.mark.parametrize("name", ["ISO 9001", "ISO/IEC 17025", "LST EN 1090-2:2018+A1", "CE", "Cradle & Cradle®"])
def test_a_certificate_links_to_the_search_that_finds_its_holders(client, name):
    factories.member("Alfa", certifications=[name])
    factories.member("Beta", certifications=["FSC", name])
    factories.member("Gama", certifications=["ISO 14001"])
    [search] = re.findall(r'href="(/en/members/\?q=[^"]+)"', client.get("/en/members/alfa/").text)
    assert [card.member.name for card in client.get(search).context["cards"]] == ["Alfa", "Beta"]


def test_the_first_photograph_is_shared_and_is_in_the_linked_data(client, settings):
    member = factories.member("Alfa", certifications=["ISO 9001"])
    assert "/nariai/alfa/share.png" in client.get("/nariai/alfa/").text
    urls = [settings.SITE_URL + photo.url for photo in add_photos(member, 2)]
    page = markup(client.get("/nariai/alfa/"))
    assert re.findall(r'"og:image(?::width|:height)?" content="([^"]+)"', page) == [f"{urls[0]}.jpg", "1440", "960"]
    [block] = re.findall(r'<script type="application/ld\+json">(.*?)</script>', page)
    organisation = json.loads(block)["@graph"][0]
    assert (organisation["image"], organisation["hasCertification"][0]["name"]) == (urls, "ISO 9001")


def test_the_api_has_the_certificates_and_photographs_of_one_member(client, settings):
    [photo] = add_photos(factories.member("Alfa", certifications=["ISO 9001"]), 1, alt_lt="Lazeris", alt_en="A laser")
    answer = client.get("/api/v1/members/alfa?lang=en").json()
    assert answer["certifications"] == ["ISO 9001"]
    assert answer["photos"] == [{"url": settings.SITE_URL + photo.url, "width": 1440, "height": 960, "alt": "A laser"}]


def test_the_open_data_has_neither_the_public_contact_nor_the_private_one(client):
    member = factories.member("Alfa", public_contact=ONA, contact_name="Petras Slaptasis")
    data = ["/nariai/export.csv", "/nariai/export.json", "/api/v1/members", "/api/v1/members/alfa", "/nariai/"]
    texts = {path: client.get(path).getvalue().decode() for path in ["/nariai/alfa/", *data]}
    assert all("Alfa" in text for text in texts.values())
    assert {path: text.count("Smilgyt") for path, text in texts.items() if "Smilgyt" in text} == {"/nariai/alfa/": 1}
    assert not any("Slaptasis" in text for text in texts.values())
    assert client.get("/api/v1/members?q=Smilgytė").json()["count"] == 0
    assert "Smilgyt" not in str(list(member.events.values()))


def test_the_main_representative_downloads_them(client, applicant):
    member = factories.member("Alfa", public_contact=ONA, certifications=["ISO 9001"])
    add_photos(member, 1, alt_lt="Lazeris")
    Representative.objects.create(member=member, user=applicant, role="owner")
    client.force_login(applicant)
    [data] = downloaded(client)[0]["organisations"]
    [record] = data["record"]
    assert (record["public_contact"], record["certifications"]) == (ONA, ["ISO 9001"])
    assert [photo["alt_lt"] for photo in data["photos"]] == ["Lazeris"]


@pytest.mark.parametrize(
    ("status", "expected"),
    [
        ("active", {"visitor", "outsider", "editor", "staff"}),
        ("suspended", {"editor", "staff"}),
        ("former", {"staff"}),
    ],
)
def test_the_files_of_a_photograph_are_public_only_while_its_member_is_active(desk, status, expected):
    member = factories.member("Alfa", status=status)
    [photo] = add_photos(member, 1)
    clients = {"visitor": Client(), "staff": desk}
    for who, organisation in (("editor", member), ("outsider", factories.member("Beta"))):
        role = Representative.objects.create(member=organisation, user=factories.person(), role="editor")
        clients[who] = Client()
        clients[who].force_login(role.user)
    for url, content in ((photo.url, b"large"), (small_copy_name(photo.url), b"small")):
        assert {who for who, client in clients.items() if client.get(url).getvalue() == content} == expected


def test_backups_and_moves_take_both_files_of_a_photograph():
    [photo] = add_photos(factories.member("Alfa"), 1)
    assert referenced_file_paths() == {f"media/{photo.file}", f"media/{photo.small}"}


# When they go


def test_a_merge_keeps_the_photographs_that_have_room_and_says_what_is_lost(desk, django_capture_on_commit_callbacks):
    kept = factories.member("Alfa", certifications=["ISO 9001"])
    other = factories.member("Beta", certifications=["EN 1090"], public_contact=ONA)
    photos = add_photos(kept, 4) + add_photos(other, 3)
    question = markup(desk.get(reverse("admin:members_member_merge", args=[kept.pk]), {"other": other.pk}))
    assert "bus ištrinta 1 paskutinė nario „Beta“ nuotrauka" in question
    assert "Nuotraukos: 2" in question
    with django_capture_on_commit_callbacks(execute=True):
        merged(desk, kept, other)
    kept.refresh_from_db()
    other.refresh_from_db()
    assert list(kept.photos.all()) == photos[:6]
    assert [is_stored(photo) for photo in photos] == [True] * 6 + [False]
    assert (kept.certifications, kept.public_contact, other.public_contact) == (["ISO 9001", "EN 1090"], ONA, "")


def test_a_merge_deletes_no_photograph_that_its_preview_did_not_count(desk):
    kept = factories.member("Alfa")
    other = factories.member("Beta")
    address = f"{reverse('admin:members_member_merge', args=[kept.pk])}?other={other.pk}"
    add_photos(kept, 6)
    form = desk.get(address).context["step"]
    add_photos(other, 1)
    answer = desk.post(address, {name: form[name].value() for name in form.fields})
    assert (answer.status_code, other.photos.count()) == (200, 1)


def test_a_record_entered_by_mistake_keeps_no_photograph_and_no_name(desk, django_capture_on_commit_callbacks):
    member = factories.member("Alfa", public_contact=ONA)
    [photo] = add_photos(member, 1)
    with django_capture_on_commit_callbacks(execute=True):
        remove(desk, member)
    assert (Member.with_mistakes.get(pk=member.pk).public_contact, is_stored(photo)) == ("", False)


@pytest.mark.parametrize(("step", "name"), [("suspend", ONA), ("end", "")])
def test_the_name_ends_with_the_membership_and_the_photographs_wait_for_a_return(coordinator, step, name):
    member = factories.member("Alfa", public_contact=ONA)
    add_photos(member, 1)
    apply_step_by_kind(member, step, coordinator, reason="Paprašė")
    member.refresh_from_db()
    assert (member.public_contact, member.photos.count()) == (name, 1)


def test_an_erased_person_leaves_the_pages_of_their_own_members_and_namesakes_stay():
    ona = factories.person("ona@example.org", first_name="Ona", last_name="Smilgytė")
    represented = factories.member("Alfa", public_contact="SMILGYTE Ona, pardavimai")
    factories.member("Beta", public_contact=ONA, contact_email="ona@example.org")
    with_colleague = factories.member("Gama", public_contact="Ona Kitokia")
    factories.member("Zeta", public_contact=ONA)
    for member in (represented, with_colleague):
        Representative.objects.create(member=member, user=ona, role="editor")
    assert "Nario „Alfa“ puslapyje šis asmuo nebebus nurodytas kaip kontaktinis." in erasure.describe_erasure_effects(
        ona
    )
    erasure.anonymise(ona)
    assert list(Member.objects.values_list("public_contact", flat=True)) == ["", "", "Ona Kitokia", ONA]


def test_an_account_without_a_name_is_nobodys_public_contact():
    person = factories.person("ona@example.org", first_name="", last_name="")
    factories.member("Alfa", public_contact=ONA, contact_email="ona@example.org")
    erasure.anonymise(person)
    assert Member.objects.get().public_contact == ONA
