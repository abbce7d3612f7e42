"""Tests of changes to a member's record that a representative requests and the coordinator must approve."""

import io
import re

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import IntegrityError, transaction
from django.urls import reverse
from PIL import Image

from cluster_portal.mail.models import OutgoingMail
from members.desk.merging import describe_merge_obstacles
from members.models import Member, MemberAddress, RecordChange
from tests.support import factories
from tests.support.clients import log_in
from tests.support.markup import markup
from tests.support.members.record_changes import RECORD, opened

pytestmark = pytest.mark.django_db
SVG = (
    b'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 100 100"><rect x="10" y="40" width="80" height="20"/></svg>'
)


@pytest.fixture
def member():
    return factories.member("Alfa", company_code="121215434", kind="company")


def ask(client, person, **changes):
    return client.post(RECORD, opened(client, person) | changes)


def desk(member: Member) -> str:
    return reverse("admin:members_member_record_change", args=[member.pk])


def answer(client, coordinator, member, **typed):
    """Submit the coordinator's decision on the change that the desk currently shows."""
    form = log_in(client, coordinator).get(desk(member)).context["step"]
    return client.post(desk(member), {"seen": form["seen"].value(), **typed}, follow=True)


def drawing(name: str = "logo.svg", content: bytes = SVG) -> SimpleUploadedFile:
    return SimpleUploadedFile(name, content, "image/svg+xml")


@pytest.mark.parametrize(
    "file",
    [
        drawing("l.png", b"MZ not a picture"),
        drawing("l.png", b"\x89PNG\r\n\x1a\n" + b"0" * 50),
        drawing(content=b"<svg"),
    ],
    ids=["a program", "a broken picture", "a broken drawing"],
)
def test_a_logo_that_is_no_picture_is_refused_at_its_field(client, member, people, file):
    response = ask(client, people[0], logo=file)
    assert (response.status_code, list(response.context["form"].errors)) == (200, ["logo"])
    assert not RecordChange.objects.exists()


def test_a_new_name_waits_and_becomes_the_members_with_its_old_address_kept(client, member, people, coordinator):
    assert ask(client, people[1], name="Alfa Nova", kind="institution").url == RECORD
    change = RecordChange.objects.get()
    assert (change.asked_by, change.before, change.after) == (
        people[1],
        {"name": "Alfa", "kind": "company"},
        {"name": "Alfa Nova", "kind": "institution"},
    )
    assert Member.objects.get().name == "Alfa"
    assert "Alfa → Alfa Nova" in markup(log_in(client, people[0]).get("/mano-organizacija/alfa/"))
    asked = OutgoingMail.objects.get()
    assert (asked.to, asked.subject) == (coordinator.email, "Prašoma pakeisti nario duomenis: „Alfa“")
    assert "> dabar: Alfa\n> prašoma pakeisti į: Alfa Nova" in asked.text
    start = markup(log_in(client, coordinator).get(reverse("admin:index")))
    assert f'href="{desk(member)}"' in start

    OutgoingMail.objects.all().delete()
    page = markup(answer(client, coordinator, member, answer="Sveikiname"))
    assert "Nario duomenys pakeisti" in page
    changed = Member.objects.get()
    assert (changed.name, changed.kind, changed.slug) == ("Alfa Nova", "institution", "alfa-nova")
    assert MemberAddress.objects.get(slug="alfa").member == changed
    assert {mail.to for mail in OutgoingMail.objects.all()} == {"ona@example.org", "petras@example.org"}
    assert all("Sveikiname" in mail.text for mail in OutgoingMail.objects.all())
    assert all("> buvo: Alfa\n> dabar: Alfa Nova" in mail.text for mail in OutgoingMail.objects.all())
    assert log_in(client, people[0]).get(RECORD).status_code == 200  # The URL with the old slug still works.
    log = markup(log_in(client, coordinator).get(f"{reverse('admin:log')}?of=members.member:{member.pk}"))
    assert "Pavadinimas, Organizacijos tipas: pritarta – Sveikiname" in log


def test_a_refusal_needs_a_word_and_changes_nothing(client, member, people, coordinator):
    ask(client, people[0], name="Alfa Nova")
    OutgoingMail.objects.all().delete()
    assert "Parašykite, kodėl nepritariate" in markup(answer(client, coordinator, member, refuse="1"))
    answer(client, coordinator, member, refuse="1", answer="Tai prekės ženklas.")
    assert (Member.objects.get().name, RecordChange.objects.get().outcome) == ("Alfa", "refused")
    mail = OutgoingMail.objects.get()
    assert (mail.to, "Tai prekės ženklas." in mail.text) == ("ona@example.org", True)
    assert "> lieka: Alfa\n> nepritarta: Alfa Nova" in mail.text
    history = markup(log_in(client, people[0]).get("/mano-organizacija/alfa/istorija/"))
    assert "Pavadinimas: nepritarta – Tai prekės ženklas." in history


@pytest.mark.parametrize(
    ("asked", "others", "why"),
    [
        ({"name": "Beta"}, {"name": "BETA"}, "Narys tokiu pavadinimu jau yra"),
        ({"company_code": "110053842"}, {"company_code": "110053842"}, "Šį įmonės kodą turi"),
    ],
)
def test_what_has_become_another_members_meanwhile_is_refused_whole(
    client, member, people, coordinator, asked, others, why
):
    ask(client, people[0], vat_code="LT119511515", **asked)
    factories.member(**others)
    OutgoingMail.objects.all().delete()
    page = answer(client, coordinator, member, answer="Gerai")
    assert why in page.content.decode()
    assert 'value="Gerai"' in page.content.decode()
    kept = Member.objects.get(pk=member.pk)
    assert (kept.name, kept.company_code, kept.vat_code) == ("Alfa", "121215434", "")
    assert (RecordChange.objects.get().outcome, OutgoingMail.objects.count()) == ("waiting", 0)


def test_a_name_or_code_of_another_member_is_not_even_asked_for(client, member, people):
    factories.member("Beta", company_code="110053842")
    assert "Tokį pavadinimą jau turi kitas narys" in ask(client, people[0], name="beta").content.decode()
    assert ask(client, people[0], company_code="110053842").status_code == 200
    assert RecordChange.objects.count() == 0


def test_a_member_has_one_change_that_waits_and_the_second_person_is_told_of_the_first(client, member, people):
    petrass = opened(client, people[1])
    ask(client, people[0], name="Alfa Nova")
    page = log_in(client, people[1]).post(RECORD, petrass | {"vat_code": "LT119511515"})
    assert "šį puslapį pakeitė Ona" in page.content.decode()
    ask(client, people[1], vat_code="LT119511515")
    assert RecordChange.objects.get().after == {"name": "Alfa Nova", "vat_code": "LT119511515"}
    with pytest.raises(IntegrityError, match="one_waiting_recordchange"), transaction.atomic():
        RecordChange.objects.create(member=member, asked_by=people[0])


def test_the_coordinator_does_not_accept_what_the_page_did_not_show(client, member, people, coordinator):
    ask(client, people[0], name="Alfa Nova")
    seen = log_in(client, coordinator).get(desk(member)).context["step"]["seen"].value()
    ask(client, people[0], name="Alfa Nova Plius")
    page = log_in(client, coordinator).post(desk(member), {"seen": seen}).content.decode()
    assert "tuo tarpu pakeitė savo prašymą" in page
    assert Member.objects.get().name == "Alfa"
    assert answer(client, coordinator, member).status_code == 200
    assert Member.objects.get().name == "Alfa Nova Plius"


def test_what_waits_is_taken_back_by_a_button_or_by_the_old_values(client, member, people, coordinator):
    ask(client, people[0], name="Alfa Nova")
    assert client.post(f"{RECORD}atsaukti/").url == RECORD
    assert "Atsakyti nebereikia" in client.post(f"{RECORD}atsaukti/", follow=True).content.decode()
    ask(client, people[0], name="Alfa Nova")
    ask(client, people[0], name="Alfa")
    assert list(RecordChange.objects.values_list("outcome", flat=True)) == ["taken-back", "taken-back"]
    page = log_in(client, coordinator).get(desk(member), follow=True).content.decode()
    assert "į prašymą jau atsakyta" in page
    assert "į prašymą jau atsakyta" in client.post(desk(member)).content.decode()


def test_a_logo_from_svg_waits_is_seen_and_replaces_the_old_one_with_its_file(
    client, member, people, coordinator, tmp_path, django_capture_on_commit_callbacks
):
    def files() -> set[str]:
        return {f"logos/{file.name}" for file in (tmp_path / "media" / "logos").glob("*")}

    with django_capture_on_commit_callbacks(execute=True):
        ask(client, people[0], logo=drawing())
    first = RecordChange.objects.get().logo.name
    assert files() == {first}
    picture = Image.open(io.BytesIO((tmp_path / "media" / first).read_bytes()))
    assert (picture.size, picture.format) == ((480, 120), "PNG")  # The empty margins are cropped.
    page = client.get(RECORD).content.decode()
    assert page.count(f'src="/media/{first}"') == 3
    assert "Šį logotipą dar turi patvirtinti koordinatorius" in page
    with django_capture_on_commit_callbacks(execute=True):
        ask(client, people[0], logo=drawing())
    second = RecordChange.objects.get().logo.name
    assert files() == {second} != {first}
    assert f'src="/media/{second}"' in log_in(client, coordinator).get(desk(member)).content.decode()
    with django_capture_on_commit_callbacks(execute=True):
        answer(client, coordinator, member)
    assert (Member.objects.get().logo.name, files()) == (second, {second})
    page = log_in(client, people[0]).get(RECORD).content.decode()
    assert (page.count(f'src="/media/{second}"'), "Šį logotipą dar turi patvirtinti" in page) == (3, False)
    with django_capture_on_commit_callbacks(execute=True):
        ask(client, people[0], logo=drawing())
        answer(client, coordinator, member, refuse="1", answer="Neaiškus")
    assert (Member.objects.get().logo.name, files()) == (second, {second})
    with django_capture_on_commit_callbacks(execute=True):
        ask(client, people[0], **{"logo-clear": "on"})
        answer(client, coordinator, member)
    assert (Member.objects.get().logo.name, files()) == ("", set())


@pytest.mark.parametrize(
    ("content", "why"),
    [
        (b"<html><body>SVG</body></html>", "Tai ne SVG, PNG, JPEG, WebP ar AVIF"),
        (SVG.replace(b"<rect", b'<image href="file:///etc/hostname" width="9" height="9"/><rect'), "SVG piešinio"),
        (SVG.replace(b"<rect", b'<image href="requirements.txt" width="9" height="9"/><rect'), "SVG piešinio"),
        (SVG[:-20], "SVG piešinio"),
        (SVG.replace(b"</svg>", b"<g><text y='9'><tspan>Alfa</tspan></text></g></svg>"), "paverskite tekstą kreivėmis"),
        (
            SVG.replace(
                b"</svg>", b"<foreignObject><p xmlns='http://www.w3.org/1999/xhtml'>Alfa</p></foreignObject></svg>"
            ),
            "paverskite tekstą",
        ),
    ],
)
def test_a_drawing_that_is_none_or_reaches_for_other_files_is_refused_in_words(client, member, people, content, why):
    page = ask(client, people[0], logo=drawing(content=content), name="Alfa Nova").content.decode()
    assert why in page
    assert 'value="Alfa Nova"' in page
    assert RecordChange.objects.count() == 0


def test_a_chosen_logo_stays_where_another_field_is_refused(client, member, people):
    page = markup(ask(client, people[0], logo=drawing(), name=""))
    (kept,) = re.findall('name="logo-kept" value="([^"]+)"', page)
    # This value is not a valid image.
    assert ask(client, people[0], **{"logo-kept": "data:image/png;base64,ž"}).url == RECORD
    assert not RecordChange.objects.exists()
    assert ask(client, people[0], **{"logo-kept": kept}).url == RECORD
    with RecordChange.objects.get().logo.open() as logo:
        assert Image.open(logo).size == (480, 120)


def test_a_record_with_a_question_that_waits_is_not_merged_away(member, people):
    other = factories.member("Alfa plius")
    assert describe_merge_obstacles(other, member) == []
    RecordChange.objects.create(member=member, asked_by=people[0], after={"name": "A"})
    assert len(describe_merge_obstacles(other, member)) == 1
    assert describe_merge_obstacles(member, other) == []
