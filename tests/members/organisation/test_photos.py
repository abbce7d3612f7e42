"""Tests of representatives and the coordinator adding, describing, ordering and removing a member's photographs."""

import re
from pathlib import Path

import pytest
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.urls import reverse
from PIL import ExifTags, Image

from cluster_portal.base.uploads.photos import resize_photo
from members.models import Member, MemberPhoto, MemberPhotoEvent
from members.organisation import photo_forms
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.markup import markup
from tests.support.processes import after
from tests.support.uploads import jpeg

pytestmark = pytest.mark.django_db
PAGE = "/mano-organizacija/alfa/nuotraukos/"
HEIC = b"\x00\x00\x00\x18ftypheic" + bytes(20)


@pytest.fixture
def editor(member):
    """Return a client in which the member's editor, Ona, is logged in."""
    ona = factories.person("ona@example.org", first_name="Ona")
    member.representatives.create(user=ona, role="editor")
    return browser_of(ona)


def desk_page(member) -> str:
    return reverse("admin:members_member_photos", args=[member.pk])


def stored(member, count: int) -> list[MemberPhoto]:
    """Give the member photographs without files, described as "0", "1" and so on."""
    return [
        member.photos.create(file=f"photos/{number}-90x60.webp", alt_lt=str(number), position=number)
        for number in range(count)
    ]


def opened(client, page=PAGE) -> dict:
    """Open the page, and return the POST data of its unchanged form."""
    rows = client.get(page).context["form"].rows
    return {"first": ""} | {field.html_name: field.value() for row in rows for field in row if field.value()}


def kept(answer) -> list[str]:
    return re.findall(r'name="new_photos-kept" value="([^"]+)"', answer.text)


def descriptions() -> list[str]:
    return list(MemberPhoto.objects.values_list("alt_lt", flat=True))


def test_a_phones_photograph_is_stored_upright_and_small_without_its_location(editor, member):
    exif = Image.Exif()
    exif[ExifTags.Base.Orientation] = 6
    exif[ExifTags.IFD.GPSInfo] = {ExifTags.GPS.GPSLatitudeRef: "N", ExifTags.GPS.GPSLatitude: (54.0, 33.0, 0.0)}
    assert editor.post(PAGE, {"new_photos": jpeg("green", (4000, 3000), exif=exif)}).url == PAGE
    photo = member.photos.get()
    with photo.file.open() as file, Image.open(file) as picture:
        assert (picture.size, dict(picture.getexif())) == ((1080, 1440), {})
    assert default_storage.exists(photo.small.name)


def test_new_photographs_come_last_and_a_double_press_adds_nothing_twice(editor, member):
    stored(member, 4)
    data = opened(editor)
    for _press in range(2):
        assert editor.post(PAGE, data | {"new_photos": [jpeg("green"), jpeg("red")]}).status_code == 302
    assert descriptions() == ["0", "1", "2", "3", "", ""]


def test_one_press_describes_reorders_and_removes_and_both_histories_say_who_did_it(editor, member, coordinator):
    first, second, third = stored(member, 3)
    data = opened(editor) | {f"photo-{first.pk}-remove": "on", f"photo-{second.pk}-alt_lt": "Rasa", "first": third.pk}
    assert [editor.post(PAGE, data).status_code for _press in range(2)] == [302, 302]
    assert descriptions() == ["2", "Rasa"]
    assert "Rasa" not in str(list(MemberPhotoEvent.objects.values()))
    history = markup(editor.get("/mano-organizacija/alfa/istorija/"))
    assert re.search(
        r"Ona\s*</dt>\s*<dd>Pakeistas nuotraukos aprašymas. Pakeista nuotraukų tvarka. Pašalinta nuotrauka.</dd>",
        history,
    )
    overview = browser_of(coordinator).get(reverse("admin:members_member_overview", args=[member.pk]))
    entries = overview.context["timeline"].entries
    assert ("Ona", "Pašalinta nuotrauka") in [(entry.who, entry.what) for entry in entries]
    assert desk_page(member) in overview.text


def test_only_a_change_marks_the_member_as_edited(editor, member):
    [photo] = stored(member, 1)
    editor.post(PAGE, opened(editor))
    assert Member.objects.values_list("updated_at", "edited_at").get() == (member.updated_at, None)
    editor.post(PAGE, opened(editor) | {f"photo-{photo.pk}-alt_en": "Lathe"})
    updated_at, edited_at = Member.objects.values_list("updated_at", "edited_at").get()
    assert member.updated_at < updated_at <= edited_at


def test_a_seventh_is_refused_but_kept_and_takes_the_place_of_one_that_is_removed(editor, member):
    photos = stored(member, 6)
    data = opened(editor)
    answer = editor.post(PAGE, data | {"new_photos": jpeg("green")})
    assert answer.context["form"].has_error("new_photos", "too_many")
    editor.post(PAGE, data | {"new_photos-kept": kept(answer), f"photo-{photos[0].pk}-remove": "on"})
    assert descriptions() == ["1", "2", "3", "4", "5", ""]


def test_no_more_files_are_read_than_a_page_can_show(editor, member, monkeypatch):
    monkeypatch.setattr(MemberPhoto, "PER_MEMBER", 1)
    answer = editor.post(PAGE, {"new_photos": [jpeg("green"), jpeg("red")]})
    [error] = answer.context["form"].errors["new_photos"]
    assert (error.endswith(": red.jpg."), len(kept(answer)), member.photos.count()) == (True, 1, 0)


def test_a_refused_file_is_named_and_the_other_file_the_text_and_the_choices_are_kept(editor, member):
    first, second = stored(member, 2)
    files = [SimpleUploadedFile("IMG_1.heic", HEIC), jpeg("green")]
    typed = {f"photo-{first.pk}-alt_lt": "Staklės", "first": second.pk}
    answer = editor.post(PAGE, opened(editor) | typed | {"new_photos": files})
    [error] = answer.context["form"].errors["new_photos"]
    assert re.match(r"IMG_1.heic: .*HEIC.*JPEG", error)
    assert [token.split("/")[1] for token in kept(answer)] == ["green.jpg"]
    assert 'value="Staklės"' in answer.text
    assert re.search(rf'name="first"\s+value="{second.pk}"\s+checked', answer.text)
    assert descriptions() == ["0", "1"]


def test_a_description_that_somebody_else_has_changed_is_not_overwritten_at_once(editor, member):
    _first, second = stored(member, 2)
    data = opened(editor) | {f"photo-{second.pk}-alt_lt": "Mano"}
    member.photos.filter(pk=second.pk).update(alt_lt="Kito")
    form = editor.post(PAGE, data).context["form"]
    assert re.match(r"2 nuotrauka: .*„Kito“", form.non_field_errors()[0])
    assert descriptions() == ["0", "Kito"]
    editor.post(PAGE, data | {f"photo-{second.pk}-seen": form.rows[1]["seen"].value()})
    assert descriptions() == ["0", "Mano"]


def test_an_old_page_keeps_what_others_have_added_moved_and_described_since(editor, member):
    first, second = stored(member, 2)
    data = opened(editor) | {f"photo-{first.pk}-alt_lt": "Mano"}
    member.photos.filter(pk=first.pk).update(position=2)
    member.photos.filter(pk=second.pk).update(alt_lt="Kito")
    member.photos.create(file="photos/new-90x60.webp", alt_lt="Nauja", position=3)
    assert editor.post(PAGE, data).status_code == 302
    assert descriptions() == ["Kito", "Mano", "Nauja"]


def test_another_members_photograph_cannot_be_changed(editor, member):
    [foreign] = stored(factories.member("Beta"), 1)
    editor.post(PAGE, {f"photo-{foreign.pk}-seen": "{}", f"photo-{foreign.pk}-remove": "on", "first": foreign.pk})
    assert descriptions() == ["0"]


@pytest.mark.parametrize(("status", "code", "saved"), [("suspended", 302, "Staklės"), ("former", 403, "0")])
def test_a_suspended_member_may_edit_and_a_former_one_gets_its_text_back(editor, member, status, code, saved):
    [photo] = stored(member, 1)
    data = opened(editor) | {f"photo-{photo.pk}-alt_lt": "Staklės"}
    Member.objects.update(status=status)
    assert editor.post(PAGE, data).status_code == code
    assert descriptions() == [saved]
    assert "Staklės" in editor.post(PAGE, data, follow=True).text


def test_the_coordinator_adds_and_removes_a_photograph_with_its_files(
    member, coordinator, django_capture_on_commit_callbacks
):
    desk = browser_of(coordinator)
    page = desk_page(member)
    assert desk.post(page, {"new_photos": jpeg("green", (900, 600))}).url == page
    photo = member.photos.get()
    files = [Path(photo.file.path), Path(photo.small.path)]
    assert [file.exists() for file in files] == [True, True]
    with django_capture_on_commit_callbacks(execute=True):
        desk.post(page, opened(desk, page) | {f"photo-{photo.pk}-remove": "on"})
    assert [file.exists() for file in files] == [False, False]
    assert Member.objects.get().edited_at is None


@pytest.mark.parametrize("at_the_desk", [False, True])
def test_nobody_waits_at_a_lock_while_a_photograph_is_resized(editor, member, coordinator, at_the_desk, monkeypatch):
    locks = []

    def resize(upload):
        with connection.cursor() as cursor:
            cursor.execute("SELECT 1 FROM pg_locks WHERE mode = 'ShareRowExclusiveLock' AND pid = pg_backend_pid()")
            locks.append(cursor.fetchall())
        return resize_photo(upload)

    monkeypatch.setattr(photo_forms, "resize_photo", resize)
    if at_the_desk:
        browser_of(coordinator).post(desk_page(member), {"new_photos": jpeg("green")})
    else:
        editor.post(PAGE, {"new_photos": jpeg("green")})
    assert (locks, member.photos.count()) == ([[]], 1)


@pytest.mark.django_db(transaction=True)
def test_of_two_who_add_the_sixth_photograph_at_once_the_second_is_refused(editor, member, coordinator):
    stored(member, 5)
    desk = browser_of(coordinator)
    answer = after(
        lambda: editor.post(PAGE, {"new_photos": jpeg("green")}),
        lambda: desk.post(desk_page(member), {"new_photos": jpeg("red")}),
    )
    assert (answer.status_code, member.photos.count()) == (200, 6)
